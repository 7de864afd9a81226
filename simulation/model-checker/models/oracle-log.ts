/**
 * Replaces the replica and election machines in models that omit them. It provides an abstract log
 * outside the nodes (`abstract-log.ts`) and a sequence of leaders.
 *
 * A node can be elected at any time, and the other nodes learn of the election after an arbitrary
 * delay. A leader's command is either appended immediately or lost, and it is appended only if no
 * later leader has been elected. This matches Raft, where an entry is either in the later leader's
 * log or never committed. Commands from other nodes can also arrive late, twice or never. Each node
 * learns the committed entries in order, after an arbitrary delay, and learns them again after a
 * restart.
 */
import { assign, setup } from 'xstate';
import { apply, problemsOf } from '../../../machines/replicated-state/apply-command.ts';
import type { BusEvent, Emitted, FactAs } from '../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import { canonicalText } from '../../canonical-text.ts';
import type { AbstractLog, Offer, Outcome } from '../abstract-log.ts';
import type { NodeView } from '../node-model.ts';

interface Request {
  readonly node: string;
  readonly command: Command;
}

export interface OracleLog {
  readonly term: number;
  readonly leader: string;
  readonly entries: readonly { readonly term: number; readonly command: Command }[];
  /** Commands in flight to the leader, sorted by canonical text. */
  readonly requests: readonly Request[];
}

/** A node's position in the log: the last index, term and leader that it has learned. */
export interface Known {
  readonly index: number;
  readonly term: number;
  readonly leader: string | null;
}

type Events = FactAs<'election.elected' | 'replica.committed' | 'replica.restored'>;

/**
 * Stub that replaces the replica machine in a node. It emits no events and only tracks the node's
 * position in the log.
 */
export const logMachine = setup({
  types: {} as { context: Known; events: Events },
}).createMachine({
  id: 'log',
  context: { index: 0, term: 0, leader: null },
  on: {
    'election.elected': {
      actions: assign(({ event: { term, leader } }) => ({ term, leader })),
    },
    'replica.committed': {
      actions: assign(({ context, event }) => ({ index: Math.max(context.index, event.index) })),
    },
    'replica.restored': { actions: assign(({ event: { index } }) => ({ index })) },
  },
});

export const knownOf = (view: NodeView): Known | undefined =>
  view.contextOf('log') as Known | undefined;

interface Options {
  readonly leader: string;
  /** The initial replicated state, before the first entry. */
  readonly base: State;
  readonly termMax: number;
  readonly entriesMax: number;
  /** Maximum number of commands in flight. */
  readonly requestsMax: number;
  /** Nodes that may be elected. */
  readonly standing: readonly string[];
}

const FIRST_TERM = 1;
/** Returns true for commands that only the leader of a term proposes. */
const isOfLeader = ({ kind }: Command) =>
  kind === 'right.grant' || kind === 'right.rest' || kind === 'timescale.open';
/**
 * Returns true for commands from the holder of a right of way, which can also arrive late. Client
 * commands are either appended immediately or not sent.
 */
const isOfHolder = ({ kind }: Command) =>
  kind === 'right.enter' || kind === 'right.release' || kind === 'order.ready';

export const oracleLog = (options: Options): AbstractLog => ({
  initial: {
    term: FIRST_TERM,
    leader: options.leader,
    entries: [],
    requests: [],
  } satisfies OracleLog,
  isRelevant: (event, node) =>
    event.type === 'replica.request' ||
    (event.type === 'election.elected' && event.leader === node),
  outcomes: (log, { events, after }) => {
    const { node } = after.local;
    const elected = events.reduce(
      (before, event) => electedIn(before, event, node),
      log as OracleLog,
    );
    const asks = events.filter((event) => event.type === 'replica.request');
    return outcomesOf(elected, { node, commands: asks.map(({ command }) => command) }, options);
  },
  arrivals: (log) => arrivalsOf(log as OracleLog, options),
  offers: (log, view) => offersOf(log as OracleLog, view, options),
  positionOf: (view) => {
    const known = knownOf(view);
    return known ? `${known.index} ${known.term}` : 'down';
  },
});

const withoutFault = (log: OracleLog): Outcome => ({ log, fault: null });

const electedIn = (log: OracleLog, event: BusEvent, node: string): OracleLog =>
  event.type === 'election.elected' && event.leader === node && event.term > log.term
    ? { ...log, term: event.term, leader: node }
    : log;

/**
 * Returns up to three outcomes: all commands are appended, the leader's commands are lost, or the
 * commands of right-of-way holders are delayed.
 */
const outcomesOf = (
  log: OracleLog,
  { node, commands }: { node: string; commands: readonly Command[] },
  options: Options,
): readonly Outcome[] => {
  const isOffice = (command: Command) =>
    log.leader === node && 'term' in command && command.term === log.term;
  const heeded = commands.filter((command) => !isOfLeader(command) || isOffice(command));
  const append = (some: readonly Command[]): OracleLog =>
    some.reduce((before, command) => withEntry(before, command, options), log);
  const well = append(heeded);
  const outcomes: Outcome[] = [withoutFault(well)];
  const withoutLeaders = append(heeded.filter((command) => !isOfLeader(command)));
  if (withoutLeaders !== well) outcomes.push({ log: withoutLeaders, fault: 'drops' });
  const late = heeded.filter(isOfHolder).map((command) => ({ node, command }));
  if (late.length > 0 && log.requests.length + late.length <= options.requestsMax) {
    const rest = append(heeded.filter((command) => !isOfHolder(command)));
    outcomes.push(withoutFault(withRequests(rest, [...log.requests, ...late])));
  }
  return outcomes;
};

const withRequests = (log: OracleLog, asked: readonly Request[]): OracleLog => {
  const texts = new Map(asked.map((one) => [canonicalText(one), one]));
  const sorted = [...texts.keys()].sort().map((text) => texts.get(text) as Request);
  return { ...log, requests: sorted };
};

/**
 * Appends a command to the log, unless the log is full or the command is invalid or has no effect.
 */
const withEntry = (log: OracleLog, command: Command, { base, entriesMax }: Options): OracleLog => {
  const { term, entries } = log;
  if (entries.length >= entriesMax) return log;
  const state = stateOf(base, entries, entries.length);
  const isVain =
    problemsOf(state, command).length > 0 ||
    canonicalText(apply(state, command)) === canonicalText(state);
  return isVain ? log : { ...log, entries: [...entries, { term, command }] };
};

const stateOf = (base: State, entries: OracleLog['entries'], index: number): State =>
  entries.slice(0, index).reduce((state, { command }) => apply(state, command), base);

const arrivalsOf = (log: OracleLog, options: Options): readonly Outcome[] =>
  log.requests.flatMap(({ command }, k): Outcome[] => {
    const next = withEntry(log, command, options);
    const rest = log.requests.filter((_, other) => other !== k);
    return [withoutFault(withRequests(next, rest)), { log: next, fault: 'duplicates' }];
  });

const offersOf = (log: OracleLog, view: NodeView, options: Options): readonly Offer[] => {
  const known = knownOf(view);
  const { node } = view.local;
  if (!known) return [];
  const elected = (leader: string, term: number): Emitted => ({
    type: 'election.elected',
    leader,
    term,
  });
  const offers: Offer[] = [];
  const entry = log.entries[known.index];
  if (entry) {
    const event: Emitted = { type: 'replica.committed', index: known.index + 1, ...entry };
    offers.push({ event, fault: null });
  }
  if (known.term < log.term && log.leader !== node) {
    offers.push({ event: elected(log.leader, log.term), fault: null });
  }
  if (log.term < options.termMax && options.standing.includes(node)) {
    offers.push({ event: elected(node, log.term + 1), fault: 'timeouts' });
  }
  return offers;
};
