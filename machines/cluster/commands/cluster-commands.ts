/** Applies the commands of the cluster itself: those for its voters, roster, contract and merges. */

import type { FactOf } from '../../../protocol/cluster/event.ts';
import {
  CLUSTERS_MAX,
  type ClusterCommand,
  type Command,
  type Direction,
  type State,
  VOTERS_MAX,
  type Voter,
} from '../../../protocol/cluster/log-commands.ts';
import { ROSTER_DIFFERS } from '../../../protocol/cluster/refusal-codes.ts';
import { byNode, isRetired } from '../../../protocol/cluster/roster.ts';
import { createLruCache } from '../../collections/lru-cache.ts';
import { applyEntry, type Refusal } from '../state-machine.ts';
import {
  applyPrepare,
  applyReady,
  applySwitch,
  applyWithdraw,
  validatePendingChange,
  validatePrepare,
  validateReady,
  validateSwitch,
} from './contract.ts';
import { admitMember, applyDismissal, validateAdmission, validateDismissal } from './roster.ts';

/** Maximum number of cached initial states, which the nodes of one process share. */
const INITIAL_STATES_MAX = 16;
const initialStateCache = createLruCache<State>(INITIAL_STATES_MAX);

/**
 * Returns the replicated state before any log entry is applied. Equal voter lists yield the same
 * object, so that simulated nodes can share it.
 */
export const createInitialState = <S extends State = State>(voters: readonly Voter[]): S =>
  // The fields that a state machine adds are optional.
  initialStateCache(JSON.stringify(voters), () => ({ voters: [...voters], members: [] })) as S;

const validateVoterChange = ({ voters, members }: State, next: readonly Voter[]): string[] => {
  const key = ({ node, store }: Voter) => `${node} ${store}`;
  const before = new Set(voters.map(key));
  const after = new Set(next.map(key));
  const added = next.filter((voter) => !before.has(key(voter)));
  const removed = voters.filter((voter) => !after.has(key(voter)));
  const problems: string[] = [];
  if (added.length + removed.length !== 1)
    problems.push('exactly one voter must be added or removed');
  if (next.length === 0) problems.push('at least one voter is required');
  if (after.size < next.length) problems.push('a voter is listed twice');
  if (next.length > VOTERS_MAX + 1) problems.push(`at most ${VOTERS_MAX} voters are allowed`);
  for (const voter of added) {
    if (!members.some(({ node, store }) => node === voter.node && store === voter.store)) {
      problems.push(`${voter.node} with store ${voter.store} is not a member`);
    }
  }
  return problems;
};

/** The wire format requires the last three lists, which only a district fills. */
export const NO_MERGES = { records: 0, directions: [], receipts: [], disputes: [], conflicts: [] };

/** Counts a merge record. Only the first decision about another cluster holds. */
export const recordDirection = (
  { records, directions }: NonNullable<State['merges']>,
  direction: Direction | undefined,
) => {
  const isFirst = direction && !directions.some(({ group }) => group === direction.group);
  return {
    records: records + 1,
    directions: [...directions, ...(isFirst ? [direction] : [])].slice(-CLUSTERS_MAX),
  };
};

interface Handler<C> {
  /** Returns the reasons why the command is invalid. */
  readonly validate: (state: State, command: C) => string[];
  /** Returns the state after a valid command, with all fields of the state machine. */
  readonly apply: <S extends State>(state: S, command: C) => S;
}

type Kind = ClusterCommand['kind'];
type CommandByKind = { [K in Kind]: Extract<ClusterCommand, { kind: K }> };

export const clusterHandlers: { readonly [K in Kind]: Handler<CommandByKind[K]> } = {
  'term.open': { validate: () => [], apply: (state) => state },
  'voters.change': {
    validate: (state, { voters }) => validateVoterChange(state, voters),
    apply: (state, { voters }) => ({ ...state, voters: [...voters].sort(byNode) }),
  },
  'district.admit': { validate: validateAdmission, apply: admitMember },
  'district.dismiss': { validate: validateDismissal, apply: applyDismissal },
  'contract.prepare': { validate: validatePrepare, apply: applyPrepare },
  'contract.ready': { validate: validateReady, apply: applyReady },
  'contract.switch': { validate: validateSwitch, apply: applySwitch },
  'contract.withdraw': {
    validate: (state, { next }) => validatePendingChange(state, next),
    apply: applyWithdraw,
  },
  'merge.record': {
    validate: () => [],
    apply: (state, { direction }) => {
      const { merges = NO_MERGES } = state;
      return { ...state, merges: { ...merges, ...recordDirection(merges, direction) } };
    },
  },
};

const isClusterCommand = (command: Command): command is ClusterCommand =>
  Object.hasOwn(clusterHandlers, command.kind);

const handlerOf = <K extends Kind>(kind: K): Handler<CommandByKind[K]> => clusterHandlers[kind];

/** Applies a command of the cluster. Any other command leaves the state unchanged. */
export const applyClusterCommand = <S extends State>(state: S, command: Command): S | Refusal => {
  if (!isClusterCommand(command)) return state;
  const { validate, apply } = handlerOf(command.kind);
  const problems = validate(state, command);
  if (problems.length === 0) return apply(state, command);
  const isRetiredNode = command.kind === 'district.admit' && isRetired(state, command);
  return { problems, ...(isRetiredNode && { code: ROSTER_DIFFERS }) };
};

/** Returns the state after an event of the replica. Without its `state`, only the cluster's part is known. */
export const readState = (
  before: State,
  event: FactOf<'replica.committed' | 'replica.restored'>,
): State =>
  event.type === 'replica.restored'
    ? event.state
    : (event.state ?? applyEntry({ apply: applyClusterCommand }, before, event.command));
