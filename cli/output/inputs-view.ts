/** The output of `greenwave inputs`: a live table for a terminal, lines of text, or JSON lines. */
import { styleText } from 'node:util';
import type { InputEvent } from '../../gateways/inputs/run-inputs.ts';
import {
  type ChannelWiring,
  describeAddress,
  type Wiring,
} from '../../gateways/inputs/wiring/wiring.ts';
import type { LoopLength } from '../../protocol/cabinet/sensor-readings.ts';
import { formatLength } from '../../protocol/district/length.ts';
import { formatList } from '../../protocol/list-text.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { createLivePrinter, Screen } from '../../runtime/io/live-output.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { pluralise } from '../../runtime/pluralise.ts';

const REDRAW_INTERVAL_MS = 100;
/** A pulse that has ended stays highlighted for this long, so that a short one is visible. */
const HIGHLIGHT_MS = 500;

export interface InputsView {
  show(event: InputEvent): void;
  close(): void;
}

const formatValue = ({ sensor }: ChannelWiring, value: number | null): string => {
  if (value === null) return 'unknown';
  if (sensor.kind === 'zone') return `${value}`;
  return value > 0 ? 'on' : 'off';
};

export const summariseWiring = ({ intersection, channels, undetected }: Wiring): string => {
  const count = pluralise(channels.length, 'channel');
  const recall = `; served without detection: ${undetected.join(', ')}`;
  return `${intersection.id}: ${count}${undetected.length > 0 ? recall : ''}`;
};

/** Begins a line for each stated length. */
export const formatLoopLengths = (lengths: readonly LoopLength[]): string =>
  [...Map.groupBy(lengths, ({ lengthM }) => formatLength(lengthM))]
    .map(([length, own]) => `\n  ${length} long: ${formatList(own.map(({ loop }) => loop))}`)
    .join('');

const formatText = (event: InputEvent): string => {
  const { t, wiring } = event;
  const prefix = `${new Date(t).toISOString()} ${wiring.name}`;
  if (event.kind === 'changed') return `${prefix}: ${formatValue(wiring, event.value)}`;
  if (event.kind !== 'failed') return `${prefix}: ${event.kind}`;
  return `${prefix}: failed: ${event.reason} (${describeAddress(wiring.address)})`;
};

const formatJson = ({ wiring, ...event }: InputEvent): string =>
  JSON.stringify({
    ...event,
    channel: wiring.name,
    sensor: wiring.sensor.name,
    address: describeAddress(wiring.address),
  });

export const createLineView = ({ isJson }: { isJson: boolean }): InputsView => {
  const formatNotice = (lines: string, reason: string) =>
    JSON.stringify({ t: Date.now(), kind: 'dropped', reason: `${lines} were dropped: ${reason}` });
  const print = isJson ? createLivePrinter(formatNotice) : createLivePrinter();
  return {
    show: (event) => print(isJson ? formatJson(event) : formatText(event)),
    close: () => {},
  };
};

interface Row {
  /** Undefined until the channel has reported. */
  value?: number;
  pulses: number;
  changedAtMs?: number;
  failure?: string | undefined;
}

/** The state of every channel, as far as the events tell it. */
export class ChannelTable {
  readonly #rows: ReadonlyMap<ChannelWiring, Row>;

  constructor({ channels }: Wiring) {
    this.#rows = new Map(channels.map((channel) => [channel, { pulses: 0 }]));
  }

  apply(event: InputEvent): void {
    const row = this.#rows.get(event.wiring);
    if (!row) return;
    row.value ??= 0;
    if (event.kind === 'changed') {
      row.pulses += Math.max(0, (event.value ?? 0) - row.value);
      row.value = event.value ?? 0;
      row.changedAtMs = event.t;
    } else row.failure = event.kind === 'failed' ? event.reason : undefined;
  }

  format(nowMs: number): string[] {
    const rows = [...this.#rows].map(([wiring, { value, pulses, changedAtMs, failure }]) => {
      const ageMs = nowMs - (changedAtMs ?? Number.NEGATIVE_INFINITY);
      const cells = [
        wiring.name,
        failure ? 'FAILED' : formatValue(wiring, value ?? null),
        `${pulses}`,
        changedAtMs === undefined ? 'never' : `${Math.floor(ageMs / 1000)} s ago`,
        `${describeAddress(wiring.address)}${failure ? `: ${failure}` : ''}`,
      ];
      const normal = value || ageMs < HIGHLIGHT_MS ? 'green' : [];
      const colour = failure ? 'red' : normal;
      return cells.map((cell) => styleText(colour, cell));
    });
    const head = ['Channel', 'State', 'Count', 'Changed', 'Source'].map((cell) =>
      styleText('bold', cell),
    );
    return formatTable(head, rows, { frameless: { gap: 2 } }).split('\n');
  }
}

export const createLiveView = async (wiring: Wiring): Promise<InputsView> => {
  const screen = new Screen();
  // With `showCursor`, the library does not write to the terminal itself, which could block.
  const draw = (await import('log-update')).createLogUpdate(screen, { showCursor: true });
  const table = new ChannelTable(wiring);
  const timer = setInterval(() => {
    if (screen.isReady)
      draw(layOutText([summariseWiring(wiring), ...table.format(Date.now())].join('\n')));
  }, REDRAW_INTERVAL_MS);
  return {
    show: (event) => table.apply(event),
    close: () => {
      clearInterval(timer);
      draw.done();
    },
  };
};
