/** Lists the periods about which an event log says nothing, or only a part, with their causes. */
import * as codes from '../../../formats/event-log/event-codes.ts';
import { GAP_ALARMS, GAP_PERIOD_MS } from '../../../formats/event-log/log-gaps.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { LoggedSignal } from './logged-signal.ts';

/** What each kind of outage makes unknown, and how it is explained. */
export const OUTAGES = {
  silence: { hidesLamps: true, hidesCalls: true, text: 'the log has no events' },
  start: { hidesLamps: true, hidesCalls: false, text: 'the log has no signal change yet' },
  power: { hidesLamps: true, hidesCalls: true, text: 'the power was off' },
  signals: { hidesLamps: true, hidesCalls: false, text: 'the lamps were not recorded' },
  driver: { hidesLamps: true, hidesCalls: false, text: 'the node had lost its lamp driver' },
  flash: { hidesLamps: true, hidesCalls: false, text: 'the signals flashed or were dark' },
  node: { hidesLamps: false, hidesCalls: true, text: 'detectors and calls were not recorded' },
  fallback: { hidesLamps: false, hidesCalls: true, text: 'the fallback cycle ran' },
} as const;

export interface Outage extends TimeRange {
  readonly kind: keyof typeof OUTAGES;
}

const LAMP_CODES: readonly number[] = [codes.GREEN, codes.YELLOW, codes.RED];
const LAMP_DRIVER_ALARM = 1;
const ALARM_KINDS = new Map<number, Outage['kind']>([
  [GAP_ALARMS.signals, 'signals'],
  [GAP_ALARMS.node, 'node'],
  [GAP_ALARMS.fallback, 'fallback'],
  [LAMP_DRIVER_ALARM, 'driver'],
]);
/** The value of NTCIP 1202 `unitFlashStatus` for signals that cycle. */
const NOT_FLASH = 2;

export const listOutages = ({
  events,
  range,
}: Pick<LoggedSignal, 'events' | 'range'>): Outage[] => {
  const outages: Outage[] = [];
  const open = new Map<Outage['kind'], number>();
  let lastAt = range?.fromMs ?? events[0]?.at ?? 0;
  const set = (kind: Outage['kind'], isOn: boolean, at: number) => {
    const fromMs = open.get(kind);
    if (isOn) open.set(kind, fromMs ?? at);
    else if (fromMs !== undefined && open.delete(kind)) outages.push({ kind, fromMs, toMs: at });
  };
  const advance = (at: number) => {
    const isSilent = Math.floor(at / GAP_PERIOD_MS) - Math.floor(lastAt / GAP_PERIOD_MS) > 1;
    if (isSilent) outages.push({ kind: 'silence', fromMs: lastAt, toMs: at });
    lastAt = Math.max(lastAt, at);
  };
  for (const { at, code, parameter } of events) {
    if (code > codes.STANDARD_CODE_MAX) continue;
    if (code === codes.POWER_RESTORED) set('power', true, Math.min(lastAt, at));
    advance(at);
    const kind = ALARM_KINDS.get(parameter);
    if (code === codes.POWER_FAILURE || code === codes.POWER_RESTORED)
      set('power', code === codes.POWER_FAILURE, at);
    else if (code === codes.FLASH_CHANGE) set('flash', parameter !== NOT_FLASH, at);
    else if (kind && (code === codes.ALARM_ON || code === codes.ALARM_OFF)) {
      set(kind, code === codes.ALARM_ON, at);
      // A process that has restarted does not end the alarms of its predecessor.
      if (code === codes.ALARM_OFF && kind === 'signals') set('fallback', false, at);
    } else if (code === codes.GREEN) set('driver', false, at);
  }
  advance(range?.toMs ?? lastAt);
  for (const kind of open.keys()) set(kind, false, range?.toMs ?? lastAt);
  if (range) outages.push(...findStart(events, range, outages));
  const startMs = range?.fromMs ?? Number.NEGATIVE_INFINITY;
  return outages.filter(({ toMs }) => toMs >= startMs).sort(byStart);
};

const byStart = (a: TimeRange, b: TimeRange): number => a.fromMs - b.fromMs;

/** Returns the time before the first signal change, as far as no other outage explains it. */
const findStart = (
  events: LoggedSignal['events'],
  range: TimeRange,
  outages: readonly Outage[],
): Outage[] => {
  const first = events.find(({ code }) => LAMP_CODES.includes(code));
  const endMs = Math.min(first?.at ?? range.toMs, range.toMs);
  const explained = outages.filter(({ kind }) => OUTAGES[kind].hidesLamps).sort(byStart);
  const found: Outage[] = [];
  let { fromMs } = range;
  for (const next of [...explained, { fromMs: endMs, toMs: endMs }]) {
    const toMs = Math.min(next.fromMs, endMs);
    if (fromMs < toMs) found.push({ kind: 'start', fromMs, toMs });
    fromMs = Math.max(fromMs, next.toMs);
  }
  return found;
};
