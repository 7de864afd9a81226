/**
 * Lays out the live panel of `greenwave up` for the size of the terminal. The addresses appear
 * until the run ends; the table gives up columns and nodes to fit.
 */
import { stripVTControlCharacters, styleText } from 'node:util';
import widthOf from 'string-width';
import { LAMP_NAMES, type Lamp } from '../../protocol/cabinet/lamp.ts';
import { nameRole } from '../../protocol/cluster/raft-names.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';
import { breakLine, wrapLines } from '../../runtime/io/fitted-text.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { describeControl, type NodeView, roleOf } from '../../visualizer/model/district-view.ts';
import { countRows, type Size } from './live-panel.ts';
import { isRunning, type TerminalState } from './terminal-state.ts';

const ALARM_ROWS_MAX = 2;
const NAME_CHARS_MAX = 24;
const GAP = '  ';
/** The heading, one node, and the number of the others. */
const TABLE_ROWS_MIN = 3;

/** Symbol for each lamp state. The shapes differ as well as the colours, for colour-blind users. */
const LAMP_SYMBOLS: Record<Lamp, string> = {
  red: styleText('red', '■'),
  redAmber: styleText('yellow', '◪'),
  green: styleText('green', '●'),
  flashingGreen: styleText('green', '◐'),
  greenPermissive: styleText('green', '○'),
  amber: styleText('yellow', '▲'),
  flashingAmber: styleText('yellow', '△'),
  flashingRed: styleText('red', '□'),
  dark: styleText('dim', '·'),
};

const truncate = (text: string, columns: number): string =>
  widthOf(text) <= columns ? text : `${breakLine(stripVTControlCharacters(text), columns - 1)[0]}…`;

const formatRole = (node: NodeView): string => {
  const role = isRunning(node) ? roleOf(node) : '';
  const isLearner = node.voters?.includes(node.node) === false;
  return role === 'leader' ? styleText('cyan', role) : nameRole(role, { isLearner });
};

/** Returns nothing for a node that has not been started yet. */
const formatProcess = (node: NodeView): string => {
  if (isRunning(node)) return `${node.pid}`;
  if (node.standing !== 'down') return '';
  return node.hasStopped ? 'stopped' : styleText('red', 'down');
};

const COLUMNS = {
  node: ({ node }) => node,
  process: formatProcess,
  intersection: ({ intersection = '' }) => truncate(intersection, NAME_CHARS_MAX),
  role: formatRole,
  term: (node) => (isRunning(node) ? `${node.term}` : ''),
  commit: (node) => (isRunning(node) ? `${node.commit}` : ''),
  view: (node) => (isRunning(node) ? `${node.view.size + 1}` : ''),
  plan: ({ plan = '' }) => plan,
  stage: (node) => (node.stage ? `${node.stage} (${describeControl(node)?.mode})` : ''),
  lamps: ({ intersection = '' }, state) =>
    state
      .lampsOf(intersection)
      .map((lamp) => LAMP_SYMBOLS[lamp])
      .join(' '),
} satisfies Record<string, (node: NodeView, state: TerminalState) => string>;
type Column = keyof typeof COLUMNS;

const ALL_COLUMNS = Object.keys(COLUMNS) as Column[];
/** The columns that a narrow terminal omits, in this order. */
const OPTIONAL_COLUMNS: readonly Column[] = [
  'plan',
  'view',
  'commit',
  'term',
  'stage',
  'intersection',
];

/** Returns at most `count` nodes in their order, preferring the leader, then those that are down or stopped. */
const selectNodes = (nodes: readonly NodeView[], count: number): readonly NodeView[] => {
  const rank = (node: NodeView) => ['retired', 'stopped', 'down', 'leader'].indexOf(roleOf(node));
  const selected = nodes.toSorted((a, b) => rank(b) - rank(a)).slice(0, count);
  return nodes.filter((node) => selected.includes(node));
};

export const formatTraffic = ({ traffic }: TerminalState): string => {
  if (!traffic) return '';
  const { perHour, inside, queue, outside, delayS } = traffic;
  const delayText = delayS === undefined ? '' : `, ${Math.round(delayS)} s mean delay`;
  const outsideText = outside > 0 ? `, ${outside} waiting to enter` : '';
  return styleText(
    'dim',
    `${pluralise(inside, 'vehicle')}, ${queue} queued${outsideText}${delayText} (${perHour} per hour)`,
  );
};

export class DistrictPanel {
  readonly #state: TerminalState;
  #addresses: string[] = [];
  /** Columns only grow and the legend keeps its symbols, so that the layout does not flicker. */
  readonly #widths = new Map<Column, number>();
  readonly #seenLamps = new Set<string>();

  constructor(state: TerminalState) {
    this.#state = state;
  }

  /** Adds text that stays visible at the bottom. */
  pin(text: string): void {
    this.#addresses.push(text);
  }

  /** Removes the addresses, which lead nowhere once the run has ended. */
  unpinAll(): void {
    this.#addresses = [];
  }

  render({ columns, rows }: Size): string[] {
    const state = this.#state;
    const addresses = wrapLines(this.#addresses.join('\n'), columns).filter(Boolean);
    let freeRows = rows - countRows(addresses, columns) - TABLE_ROWS_MIN;
    const reserve = (lines: readonly string[]) => {
      const kept = lines.slice(0, Math.max(0, freeRows));
      freeRows -= kept.length;
      return kept;
    };
    const wait = state.describeWait();
    const waiting = reserve(
      wait === undefined ? [] : wrapLines(styleText('yellow', wait), columns),
    );
    const alarms = reserve(this.#formatAlarms());
    const title = reserve([`${styleText('bold', state.district.name)}  ${formatTraffic(state)}`]);
    const legend = reserve(this.#formatLegend(columns));
    const table = this.#formatTable({ columns, rows: TABLE_ROWS_MIN + freeRows });
    const lines = [...title, ...table, ...legend, ...alarms, ...waiting];
    return [...lines.map((line) => truncate(line, columns)), ...addresses];
  }

  #formatAlarms(): string[] {
    const texts = this.#state.listAlarms().map(({ text }) => `Alarm: ${text}`);
    const omitted = texts.length - ALARM_ROWS_MAX;
    const rest = omitted > 0 ? [`and ${omitted} more; see "greenwave status"`] : [];
    return [...texts.slice(0, ALARM_ROWS_MAX), ...rest].map((text) => styleText('yellow', text));
  }

  #formatLegend(columns: number): string[] {
    for (const { id } of this.#state.district.intersections)
      for (const lamp of this.#state.lampsOf(id)) this.#seenLamps.add(lamp);
    const lines: string[] = [];
    for (const [lamp, symbol] of Object.entries(LAMP_SYMBOLS) as [Lamp, string][]) {
      if (!this.#seenLamps.has(lamp)) continue;
      const item = `${symbol} ${styleText('dim', LAMP_NAMES[lamp])}`;
      const last = lines.at(-1);
      if (last === undefined || widthOf(last + GAP + item) > columns) lines.push(item);
      else lines[lines.length - 1] = last + GAP + item;
    }
    return lines;
  }

  #formatTable({ columns, rows }: Size): string[] {
    const nodes = this.#state.displayedNodes;
    const shown = nodes.length < rows ? nodes : selectNodes(nodes, Math.max(0, rows - 2));
    const formatCell = (node: NodeView, column: Column) => COLUMNS[column](node, this.#state);
    const widthOfColumn = (column: Column) => this.#widths.get(column) ?? 0;
    for (const column of ALL_COLUMNS) {
      const widths = shown.map((node) => widthOf(formatCell(node, column)));
      this.#widths.set(column, Math.max(widthOfColumn(column), column.length, ...widths));
    }
    let kept = ALL_COLUMNS;
    for (const optional of OPTIONAL_COLUMNS) {
      const width = kept.reduce((sum, one) => sum + widthOfColumn(one) + GAP.length, -GAP.length);
      if (width > columns) kept = kept.filter((column) => column !== optional);
    }
    const lines = formatTable(
      kept.map((column) => styleText('bold', column)),
      shown.map((node) => kept.map((column) => formatCell(node, column))),
      {
        // A node must take one row, so the panel omits columns and cuts lines instead of wrapping.
        widthMax: Number.POSITIVE_INFINITY,
        frameless: { gap: GAP.length },
        reservedWidths: kept.map(widthOfColumn),
      },
    ).split('\n');
    const omitted = nodes.length - shown.length;
    const rest = omitted > 0 ? [styleText('dim', `and ${pluralise(omitted, 'more node')}`)] : [];
    return [...lines, ...rest].slice(0, Math.max(0, rows));
  }
}
