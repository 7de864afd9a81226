/**
 * Renders a trace as a message sequence chart, with one column per node, one row per transition,
 * and time running downwards. The output is plain text without colours, so that counterexamples can
 * be stored, diffed and sent by email.
 *
 *     ○──poll t2──▶   message delivered
 *     ○══poll t2══▶   message delivered, and a duplicate stays in flight
 *     ○──poll t2──✗   message lost
 *     T X S W ?       timeout, crash, start, completed write, request
 */

import type { InboundMessage } from '../../protocol/district/events/event.ts';
import type { Move, StateSpace } from './cluster-state-space.ts';
import type { NodeView, Stimulus, Transition } from './node-model.ts';

const COLUMN_WIDTH_MIN = 14;
/** Distance in characters between the last node's column and the annotations to its right. */
const NOTE_OFFSET = 4;
const [SENDER, TO_RIGHT, TO_LEFT, LOST] = ['○', '▶', '◀', '✗'];
const [NODE_UP, NODE_DOWN] = ['│', '┊'];

/** One row of the chart: an arrow between two nodes, or a marker on one node. */
interface Row {
  /** Column indices of the sender and the receiver. They are equal for a local step. */
  readonly from: number;
  readonly to: number;
  /** Text drawn on the arrow. */
  readonly label: string;
  /** The character to draw: an arrowhead for a message, or a marker for a local step. */
  readonly mark: string;
  readonly shaft: string;
  /** Text printed to the right of the node columns. */
  readonly note: string;
  readonly isUp: readonly boolean[];
  /** For a tick, the amount by which each node's clock advances. */
  readonly clocks?: readonly string[];
}

/** Renders a trace from the initial state, followed by the violation, if any. */
export const renderTrace = (
  space: StateSpace,
  moves: readonly number[],
  violation = '',
): string => {
  const { nodes } = space.model.setup;
  const rows = buildRows(space, moves);
  const width = computeColumnWidth(rows);
  const lines = rows.map((row, k) => `${String(k + 1).padStart(4)}  ${renderRow(row, width)}`);
  const head = `      ${nodes.map((node) => node.padEnd(width)).join('')}`;
  const last = violation === '' ? [] : ['', `violation: ${violation}`];
  return [head, ...lines, ...last, ''].map((line) => line.trimEnd()).join('\n');
};

const buildRows = (space: StateSpace, moves: readonly number[]): Row[] => {
  const sent = new Map<string, number>();
  let state = space.initial;
  return moves.map((move, k) => {
    const { details, next } = space.describe(state, move);
    const isUp = space.views(next).map(({ local }) => local.isUp);
    state = next;
    if (details.kind === 'tick') return timeRow(details.advances, isUp);
    if (details.kind === 'arrive') return plainRow('a request reaches the log', isUp);
    const transition = space.transitions.transitionOf(details.result);
    // If an identical message was sent several times, the diagram attributes its delivery to the
    // most recent send.
    const row = buildRow(space, { transition, kind: details.kind, sent });
    for (const { text } of transition.envelopes) if (details.kind !== 'drop') sent.set(text, k + 1);
    return { ...row, isUp };
  });
};

const plainRow = (note: string, isUp: readonly boolean[]): Row => ({
  from: 0,
  to: 0,
  label: '',
  mark: '│',
  shaft: '',
  note,
  isUp,
});

const timeRow = (advances: readonly number[], isUp: readonly boolean[]): Row => {
  const clocks = advances.map((by) => (by > 0 ? `+${by}` : ''));
  return { ...plainRow('clocks advance', isUp), mark: '', clocks };
};

interface DrawnMove {
  readonly transition: Transition;
  readonly kind: Exclude<Move['kind'], 'tick' | 'arrive'>;
  /** The number of the row in which each message was sent. */
  readonly sent: ReadonlyMap<string, number>;
}

/**
 * Suffixes for the annotation of a diagram row. They show that a message was duplicated or lost, or
 * that a request to the log had an outcome other than the default.
 */
const outcomeTexts: Readonly<Partial<Record<Move['kind'], string>>> = {
  keep: ', duplicated',
  drop: ', lost',
  second: ', log outcome 2',
  third: ', log outcome 3',
  keepSecond: ', duplicated, log outcome 2',
  keepThird: ', duplicated, log outcome 3',
};

const buildRow = (space: StateSpace, { transition, kind, sent }: DrawnMove): Omit<Row, 'isUp'> => {
  const { nodes } = space.model.setup;
  const { stimulus, before } = transition;
  const to = nodes.indexOf(before.local.node);
  const changes = kind === 'drop' ? '' : formatStateChanges(space, transition);
  if (stimulus.kind !== 'receive') {
    const { mark, text } = describeLocalStep(stimulus, before);
    const note = `${before.local.node} ${text}${outcomeTexts[kind] ?? ''}${changes}`;
    return { from: to, to, label: '', mark, shaft: '', note };
  }
  const { from, message, text } = stimulus.envelope;
  const isRight = nodes.indexOf(from) < to;
  const row = sent.get(text);
  const origin = row === undefined ? 'sent before step 1' : `sent in step ${row}`;
  const suffix = outcomeTexts[kind] ?? '';
  return {
    from: nodes.indexOf(from),
    to,
    label: formatMessage(message),
    mark: kind === 'drop' ? (LOST as string) : ((isRight ? TO_RIGHT : TO_LEFT) as string),
    shaft: kind.startsWith('keep') ? '═' : '─',
    note: `${origin}${suffix}${changes === '' ? '' : `; ${before.local.node}${changes}`}`,
  };
};

const describeLocalStep = (
  stimulus: Stimulus,
  { local }: NodeView,
): { mark: string; text: string } => {
  switch (stimulus.kind) {
    case 'fire':
      return { mark: 'T', text: `timeout ${parseDelayName(stimulus.timer.id)}` };
    case 'ring':
      return { mark: 'T', text: `timer ${stimulus.timerId} fires` };
    case 'write': {
      const { owner, puts } = local.writes[0] ?? { owner: 'nothing', puts: [] };
      const keys = puts.map(({ key }) => key.replace(/\/0*/, ' ')).join(', ');
      return { mark: 'W', text: `completes write ${keys === '' ? `for ${owner}` : `of ${keys}`}` };
    }
    case 'crash': {
      const { durable } = stimulus;
      const lost = local.writes.length - durable;
      const writes = [
        ...(durable > 0 ? [`pending writes persisted: ${durable}`] : []),
        ...(lost > 0 ? [`pending writes lost: ${lost}`] : []),
      ];
      return { mark: 'X', text: ['crashes', ...writes].join(', ') };
    }
    case 'start':
      return { mark: 'S', text: 'restarts' };
    case 'inject': {
      const { event } = stimulus;
      const input = event.type === 'replica.request' ? event.command.kind : event.type;
      return { mark: '?', text: `receives input ${input}` };
    }
    case 'tick':
    case 'receive':
      throw new Error('a receive or tick step has no node marker');
  }
};

/**
 * Extracts the name of an `after` delay from an XState timer id of the form
 * `xstate.after.DELAY.STATE_ID`.
 */
const parseDelayName = (timer: string): string =>
  /^xstate\.after\.(\w+)\./.exec(timer)?.[1] ?? timer;

/**
 * Formats the new states of the machines that a transition changed, followed by the election term,
 * for example ` → candidate.writing t2`.
 */
const formatStateChanges = (space: StateSpace, { before, after }: Transition): string => {
  if (!after.local.isUp) return '';
  const changed = Object.keys(space.model.setup.machines).flatMap((machineId) => {
    const [previous, current] = [before, after].map((view) => formatMachineState(view, machineId));
    return previous === current || current === undefined ? [] : [current];
  });
  return changed.length === 0 ? '' : ` → ${changed.join(', ')}`;
};

const formatMachineState = (view: NodeView, machineId: string): string => {
  const { term, commit } = (view.contextOf(machineId) ?? {}) as { term?: number; commit?: number };
  const state = view.stateOf(machineId);
  if (machineId === 'election') return `${state} t${term}`;
  return machineId === 'replica' ? `${state} commit ${commit}` : state;
};

/**
 * Returns the smallest column width that fits all labels. An arrow that spans several columns has
 * more room.
 */
const computeColumnWidth = (rows: readonly Row[]): number =>
  rows.reduce((width, { from, to, label }) => {
    const span = Math.abs(to - from);
    return span === 0 ? width : Math.max(width, Math.ceil((label.length + 6) / span));
  }, COLUMN_WIDTH_MIN);

const renderRow = (row: Row, width: number): string => {
  const { from, to, label, mark, shaft, note, isUp, clocks } = row;
  const cells = isUp.flatMap((up) => [up ? NODE_UP : NODE_DOWN, ...Array(width - 1).fill(' ')]);
  // Shorten the last column, because no arrow extends to the right of the last node.
  cells.length -= width - NOTE_OFFSET;
  if (clocks) {
    clocks.forEach((increment, node) => {
      [...increment].forEach((character, k) => {
        cells[node * width + k] = character;
      });
    });
  } else if (from === to) cells[to * width] = mark;
  else {
    const step = to > from ? 1 : -1;
    const [first, last] = [from * width, to * width];
    cells[first] = SENDER;
    for (let at = first + step; at !== last; at += step) cells[at] = shaft;
    cells[last - step] = mark;
    const [low, high] = [Math.min(first, last), Math.max(first, last)];
    const start = low + Math.floor((high - low - label.length) / 2) + 1;
    [...label].forEach((character, k) => {
      cells[start + k] = character;
    });
  }
  return `${cells.join('')}${note}`;
};

type FieldFormatter = (value: unknown, all: Readonly<Record<string, unknown>>) => string;

/** Formatters for message fields, in display order. Other fields are omitted. */
const fieldFormatters: Readonly<Record<string, FieldFormatter>> = {
  term: (term) => `t${term}`,
  round: (round) => `round ${round}`,
  granted: (granted) => (granted === true ? 'granted' : 'refused'),
  lastIndex: (index, { lastTerm }) => `log ${index}@${lastTerm}`,
  prevIndex: (index, { prevTerm }) => `after ${index}@${prevTerm}`,
  entries: (entries) => `+${(entries as readonly unknown[]).length}`,
  index: (index) => `#${index}`,
  commit: (commit) => `commit ${commit}`,
  leader: (leader) => (leader === null ? 'no leader' : `leader ${leader}`),
  transfer: (transfer) => (transfer === true ? 'transfer' : ''),
};

/**
 * Formats a message as an arrow label. For example, a vote granted in term 2 by a node whose log
 * ends at index 1 in term 1 becomes `vote t2 granted log 1@1`.
 */
const formatMessage = (message: InboundMessage): string => {
  const fields = message as unknown as Readonly<Record<string, unknown>>;
  const texts = Object.entries(fieldFormatters).map(([key, format]) =>
    fields[key] === undefined ? '' : format(fields[key], fields),
  );
  return [message.type.split('.')[1], ...texts].filter((part) => part !== '').join(' ');
};
