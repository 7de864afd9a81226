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
import {
  apply,
  validateCommand,
} from '../../../machines/district/replicated-state/apply-command.ts';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import type { BusEvent, Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { AbstractLog, LogOffer, LogOutcome } from '../abstract-log.ts';
import type { NodeView } from '../node-model.ts';

interface Request {
  readonly node: string;
  readonly command: Command;
}

export interface OracleLog {
  readonly term: number;
  readonly leader: string;
  readonly entries: readonly { readonly term: number; readonly command: Command }[];
  /** The commands that are in flight to the leader, sorted by their serialised form. */
  readonly requests: readonly Request[];
}

/** The last log index, term and leader that a node knows of. */
export interface LogPosition {
  readonly index: number;
  readonly term: number;
  readonly leader: string | null;
}

type Events = FactOf<'election.elected' | 'replica.committed' | 'replica.restored'>;

/**
 * Stub that replaces the replica machine in a node. It emits no events and only tracks the node's
 * position in the log.
 */
export const logMachine = setup({
  types: {} as { context: LogPosition; events: Events },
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

export const logPositionOf = (view: NodeView): LogPosition | undefined =>
  view.contextOf('log') as LogPosition | undefined;

interface Options {
  readonly leader: string;
  /** The initial replicated state, before the first entry. */
  readonly base: State;
  readonly termMax: number;
  readonly entriesMax: number;
  /** Maximum number of commands in flight. */
  readonly requestsMax: number;
  /** The nodes that may be elected leader. */
  readonly candidates: readonly string[];
}

const FIRST_TERM = 1;
/** Returns true if only a leader may propose this command. */
const isLeaderCommand = ({ kind }: Command) =>
  kind === 'right.grant' || kind === 'right.rest' || kind === 'timescale.open';
/**
 * Returns true if a node sends this command about its own lamps: to register for right-of-way
 * leases, to release a lease early, or to report that it is ready to flash. The model may delay
 * these commands, whereas client commands are either appended immediately or not sent.
 */
const isLeaseholderCommand = ({ kind }: Command) =>
  kind === 'right.enter' || kind === 'right.release' || kind === 'order.ready';

export const createOracleLog = (options: Options): AbstractLog => ({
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
    const afterElection = events.reduce(
      (before, event) => applyElection(before, event, node),
      log as OracleLog,
    );
    const requests = events.filter((event) => event.type === 'replica.request');
    return computeOutcomes(
      afterElection,
      { node, commands: requests.map(({ command }) => command) },
      options,
    );
  },
  arrivals: (log) => computeArrivals(log as OracleLog, options),
  offers: (log, view) => computeOffers(log as OracleLog, view, options),
  positionOf: (view) => {
    const position = logPositionOf(view);
    return position ? `${position.index} ${position.term}` : 'down';
  },
});

const withoutFault = (log: OracleLog): LogOutcome => ({ log, fault: null });

const applyElection = (log: OracleLog, event: BusEvent, node: string): OracleLog =>
  event.type === 'election.elected' && event.leader === node && event.term > log.term
    ? { ...log, term: event.term, leader: node }
    : log;

/**
 * Returns the possible outcomes when a node proposes commands. There are at most three: all
 * commands are appended to the log; the leader's commands are lost; or the commands that concern a
 * node's own lamps are delayed.
 */
const computeOutcomes = (
  log: OracleLog,
  { node, commands }: { node: string; commands: readonly Command[] },
  options: Options,
): readonly LogOutcome[] => {
  const isFromCurrentLeader = (command: Command) =>
    log.leader === node && 'term' in command && command.term === log.term;
  const accepted = commands.filter(
    (command) => !isLeaderCommand(command) || isFromCurrentLeader(command),
  );
  const append = (some: readonly Command[]): OracleLog =>
    some.reduce((before, command) => withEntry(before, command, options), log);
  const withAllCommands = append(accepted);
  const outcomes: LogOutcome[] = [withoutFault(withAllCommands)];
  const withoutLeaderCommands = append(accepted.filter((command) => !isLeaderCommand(command)));
  if (withoutLeaderCommands !== withAllCommands)
    outcomes.push({ log: withoutLeaderCommands, fault: 'drops' });
  const delayed = accepted.filter(isLeaseholderCommand).map((command) => ({ node, command }));
  if (delayed.length > 0 && log.requests.length + delayed.length <= options.requestsMax) {
    const rest = append(accepted.filter((command) => !isLeaseholderCommand(command)));
    outcomes.push(withoutFault(withRequests(rest, [...log.requests, ...delayed])));
  }
  return outcomes;
};

const withRequests = (log: OracleLog, requests: readonly Request[]): OracleLog => {
  const texts = new Map(requests.map((request) => [canonicalText(request), request]));
  const sorted = [...texts.keys()].sort().map((text) => texts.get(text) as Request);
  return { ...log, requests: sorted };
};

/**
 * Appends a command to the log, unless the log is full or the command is invalid or has no effect.
 */
const withEntry = (log: OracleLog, command: Command, { base, entriesMax }: Options): OracleLog => {
  const { term, entries } = log;
  if (entries.length >= entriesMax) return log;
  const state = replayEntries(base, entries, entries.length);
  const isNoOp =
    validateCommand(state, command).length > 0 ||
    canonicalText(apply(state, command)) === canonicalText(state);
  return isNoOp ? log : { ...log, entries: [...entries, { term, command }] };
};

const replayEntries = (base: State, entries: OracleLog['entries'], index: number): State =>
  entries.slice(0, index).reduce((state, { command }) => apply(state, command), base);

const computeArrivals = (log: OracleLog, options: Options): readonly LogOutcome[] =>
  log.requests.flatMap(({ command }, k): LogOutcome[] => {
    const next = withEntry(log, command, options);
    const rest = log.requests.filter((_, other) => other !== k);
    return [withoutFault(withRequests(next, rest)), { log: next, fault: 'duplicates' }];
  });

const computeOffers = (log: OracleLog, view: NodeView, options: Options): readonly LogOffer[] => {
  const position = logPositionOf(view);
  const { node } = view.local;
  if (!position) return [];
  const electedEvent = (leader: string, term: number): Emitted => ({
    type: 'election.elected',
    leader,
    term,
  });
  const offers: LogOffer[] = [];
  const entry = log.entries[position.index];
  if (entry) {
    const event: Emitted = { type: 'replica.committed', index: position.index + 1, ...entry };
    offers.push({ event, fault: null });
  }
  if (position.term < log.term && log.leader !== node) {
    offers.push({ event: electedEvent(log.leader, log.term), fault: null });
  }
  if (log.term < options.termMax && options.candidates.includes(node)) {
    offers.push({ event: electedEvent(node, log.term + 1), fault: 'timeouts' });
  }
  return offers;
};
