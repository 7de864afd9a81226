/**
 * Draws a path through a state space as a message diagram: a column for each node, a row for each
 * move, and time running down. It is plain text without colours, so that counterexamples can be
 * stored, compared and mailed.
 *
 *     ○──poll t2──▶   a message arrives      ○══poll t2══▶   and stays in flight too
 *     ○──poll t2──✗   it is lost             T X S W ?       a timeout, a crash, a start, a completed
 *                                                            write, a request
 */

import type { Heard } from '../../protocol/cluster/event.ts';
import type { Move, StateSpace } from './cluster-state-space.ts';
import type { Transition } from './model.ts';
import type { NodeView, Stimulus } from './node-model.ts';

const COLUMN_MIN = 14;
/** Where notes start, to the right of the last node. */
const NOTE_AFTER = 4;
const [SENDER, TO_RIGHT, TO_LEFT, LOST] = ['○', '▶', '◀', '✗'];
const [NODE_UP, NODE_DOWN] = ['│', '┊'];

/** One row: an arrow between two nodes, or a mark on one node. */
interface Row {
  /** Positions of the nodes. They are equal for what a node does by itself. */
  readonly from: number;
  readonly to: number;
  /** On the arrow. */
  readonly label: string;
  /** The head of the arrow, or the mark on the node. */
  readonly mark: string;
  readonly shaft: string;
  /** To the right of the columns. */
  readonly note: string;
  readonly isUp: readonly boolean[];
  /** What the clock of each node gains in a tick. */
  readonly clocks?: readonly string[];
}

/** Draws the moves from the initial state on, and the violation at their end. */
export const diagramOf = (space: StateSpace, moves: readonly number[], wrong = ''): string => {
  const { nodes } = space.model.setup;
  const rows = rowsOf(space, moves);
  const width = widthOf(rows);
  const lines = rows.map((row, k) => `${String(k + 1).padStart(4)}  ${drawn(row, width)}`);
  const head = `      ${nodes.map((node) => node.padEnd(width)).join('')}`;
  const last = wrong === '' ? [] : ['', `wrong: ${wrong}`];
  return [head, ...lines, ...last, ''].map((line) => line.trimEnd()).join('\n');
};

const rowsOf = (space: StateSpace, moves: readonly number[]): Row[] => {
  const sent = new Map<string, number>();
  let state = space.initial;
  return moves.map((move, k) => {
    const { details, next } = space.describe(state, move);
    const isUp = space.views(next).map(({ local }) => local.isUp);
    state = next;
    if (details.kind === 'tick') return timeRow(details.advances, isUp);
    if (details.kind === 'arrive') return plainRow('what was asked for arrives', isUp);
    const transition = space.transitions.transitionOf(details.result);
    // Of equal envelopes, the last one is meant.
    const row = rowOf(space, { transition, kind: details.kind, sent });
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
  return { ...plainRow('time passes', isUp), mark: '', clocks };
};

interface DrawnMove {
  readonly transition: Transition;
  readonly kind: Exclude<Move['kind'], 'tick' | 'arrive'>;
  /** The row in which each envelope was sent. */
  readonly sent: ReadonlyMap<string, number>;
}

/** What happens to an envelope, or to a request to the abstract log. */
const outcomeTexts: Readonly<Partial<Record<Move['kind'], string>>> = {
  keep: ', and once more on its way',
  drop: ', lost',
  second: ', otherwise',
  third: ', otherwise again',
  keepSecond: ', and once more on its way, otherwise',
  keepThird: ', and once more on its way, otherwise again',
};

const rowOf = (space: StateSpace, { transition, kind, sent }: DrawnMove): Omit<Row, 'isUp'> => {
  const { nodes } = space.model.setup;
  const { stimulus, before } = transition;
  const to = nodes.indexOf(before.local.node);
  const changes = kind === 'drop' ? '' : changesOf(space, transition);
  if (stimulus.kind !== 'receive') {
    const { mark, text } = markOf(stimulus, before);
    const note = `${before.local.node} ${text}${outcomeTexts[kind] ?? ''}${changes}`;
    return { from: to, to, label: '', mark, shaft: '', note };
  }
  const { from, message, text } = stimulus.envelope;
  const isRight = nodes.indexOf(from) < to;
  const row = sent.get(text);
  const origin = row === undefined ? 'sent before' : `sent in ${row}`;
  const what = outcomeTexts[kind] ?? '';
  return {
    from: nodes.indexOf(from),
    to,
    label: textOfFields(message),
    mark: kind === 'drop' ? (LOST as string) : ((isRight ? TO_RIGHT : TO_LEFT) as string),
    shaft: kind.startsWith('keep') ? '═' : '─',
    note: `${origin}${what}${changes === '' ? '' : `; ${before.local.node}${changes}`}`,
  };
};

const markOf = (stimulus: Stimulus, { local }: NodeView): { mark: string; text: string } => {
  switch (stimulus.kind) {
    case 'fire':
      return { mark: 'T', text: `timeout ${nameOf(stimulus.timer.id)}` };
    case 'ring':
      return { mark: 'T', text: `alarm ${stimulus.alarm}` };
    case 'write': {
      const { owner, puts } = local.writes[0] ?? { owner: 'nothing', puts: [] };
      const keys = puts.map(({ key }) => key.replace(/\/0*/, ' ')).join(', ');
      return { mark: 'W', text: `has written ${keys === '' ? `for ${owner}` : keys}` };
    }
    case 'crash': {
      const { durable } = stimulus;
      const lost = local.writes.length - durable;
      const writes = [
        ...(durable > 0 ? [`${durable} more written`] : []),
        ...(lost > 0 ? [`${lost} not written`] : []),
      ];
      return { mark: 'X', text: ['crashes', ...writes].join(', ') };
    }
    case 'start':
      return { mark: 'S', text: 'starts again' };
    case 'inject': {
      const { event } = stimulus;
      const what = event.type === 'replica.request' ? event.command.kind : event.type;
      return { mark: '?', text: `is asked for ${what}` };
    }
    case 'tick':
    case 'receive':
      throw new Error('what is heard is an arrow, and time passes for all');
  }
};

/** `xstate.after.place.election.follower.leaderless` is the delay `place`. */
const nameOf = (timer: string): string => /^xstate\.after\.(\w+)\./.exec(timer)?.[1] ?? timer;

/** The machines' states that changed, with the term of the election: ` → candidate.writing t2`. */
const changesOf = (space: StateSpace, { before, after }: Transition): string => {
  if (!after.local.isUp) return '';
  const changed = Object.keys(space.model.setup.concerns).flatMap((concern) => {
    const [was, is] = [before, after].map((view) => standing(view, concern));
    return was === is || is === undefined ? [] : [is];
  });
  return changed.length === 0 ? '' : ` → ${changed.join(', ')}`;
};

const standing = (view: NodeView, concern: string): string => {
  const { term, commit } = (view.contextOf(concern) ?? {}) as { term?: number; commit?: number };
  const state = view.stateOf(concern);
  if (concern === 'election') return `${state} t${term}`;
  return concern === 'replica' ? `${state} commit ${commit}` : state;
};

/** As narrow as the labels allow. An arrow over several columns has more room. */
const widthOf = (rows: readonly Row[]): number =>
  rows.reduce((width, { from, to, label }) => {
    const span = Math.abs(to - from);
    return span === 0 ? width : Math.max(width, Math.ceil((label.length + 6) / span));
  }, COLUMN_MIN);

const drawn = (row: Row, width: number): string => {
  const { from, to, label, mark, shaft, note, isUp, clocks } = row;
  const cells = isUp.flatMap((up) => [up ? NODE_UP : NODE_DOWN, ...Array(width - 1).fill(' ')]);
  // No arrow needs room to the right of the last node.
  cells.length -= width - NOTE_AFTER;
  if (clocks) {
    clocks.forEach((gain, node) => {
      [...gain].forEach((sign, k) => {
        cells[node * width + k] = sign;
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
    [...label].forEach((envelope, k) => {
      cells[start + k] = envelope;
    });
  }
  return `${cells.join('')}${note}`;
};

type FieldText = (value: unknown, all: Readonly<Record<string, unknown>>) => string;

/** The text of each field, in this order. Other fields are left out. */
const fieldTexts: Readonly<Record<string, FieldText>> = {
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

/** A granted `election.vote` of term 2 becomes `vote t2 granted log 1@1`. */
const textOfFields = (message: Heard): string => {
  const fields = message as unknown as Readonly<Record<string, unknown>>;
  const texts = Object.entries(fieldTexts).map(([key, textOf]) =>
    fields[key] === undefined ? '' : textOf(fields[key], fields),
  );
  return [message.type.split('.')[1], ...texts].filter((word) => word !== '').join(' ');
};
