/** Changes the cluster configuration (`contract`). `consensus/contract.ts` describes the phases. */

import { formatProblemPath } from '../../../protocol/assert.ts';
import type { ClusterCommand, State } from '../../../protocol/cluster/log-commands.ts';
import { findUnreadyMembers } from '../../../protocol/cluster/roster.ts';
import {
  type ContractState,
  checkTimingChange,
  FORMER_CONTRACTS_MAX,
  isSameTiming,
  listTimingChanges,
  maxLeaseBound,
  validateActiveContract,
} from '../../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../../protocol/digest.ts';

type Prepare = Extract<ClusterCommand, { kind: 'contract.prepare' }>;
type Ready = Extract<ClusterCommand, { kind: 'contract.ready' }>;
type Switch = Extract<ClusterCommand, { kind: 'contract.switch' }>;

export const validatePrepare = ({ contract }: State, { from, to }: Prepare): string[] => {
  const problems = checkTimingChange(from, to).map(
    ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
  );
  if (!contract) return problems;
  const { timing, next } = contract;
  problems.push(...validateActiveContract(timing, from));
  if (next && !isSameTiming(next.timing, to)) {
    const changes = listTimingChanges(timing, next.timing).join(', ');
    problems.push(`another configuration change is in progress: ${changes}`);
  }
  return problems;
};

/**
 * Starts a configuration change. A duplicate command has no effect, so members that are already
 * ready stay ready.
 */
export const applyPrepare = <S extends State>(state: S, { from, to }: Prepare): S => {
  const { version = 0, former = [], longest = from, next } = state.contract ?? {};
  if (next) return state;
  const contract: ContractState = {
    version: version + 1,
    timing: from,
    former,
    longest: maxLeaseBound(maxLeaseBound(longest, from), to),
    next: { timing: to, ready: [] },
  };
  return { ...state, contract };
};

export const validatePendingChange = ({ contract }: State, next: string): string[] =>
  contract?.next && digestOf(contract.next.timing) === next
    ? []
    : ['no such configuration change is in progress'];

export const validateReady = (state: State, { next, node, store }: Ready): string[] => {
  const isMember = state.members.some((member) => member.node === node && member.store === store);
  const membershipProblems = isMember ? [] : [`${node} with store ${store} is not a member`];
  return [...validatePendingChange(state, next), ...membershipProblems];
};

export const applyReady = <S extends State>(state: S, { node, store }: Ready): S => {
  const { contract } = state;
  if (!contract?.next) return state;
  const others = contract.next.ready.filter((one) => one.node !== node);
  const all = [...others, { node, store }].sort((a, b) => (a.node < b.node ? -1 : 1));
  return { ...state, contract: { ...contract, next: { ...contract.next, ready: all } } };
};

/**
 * Validates the command that activates a new cluster configuration. The command must list as absent
 * every member that has not reported that it is ready.
 */
export const validateSwitch = (state: State, { next, absent }: Switch): string[] => {
  const problems = validatePendingChange(state, next);
  if (problems.length > 0) return problems;
  const unlisted = findUnreadyMembers(state).filter((node) => !absent.includes(node));
  return unlisted.map((node) => `${node} has not reported that it is ready`);
};

export const applySwitch = <S extends State>(state: S): S => {
  const { contract } = state;
  if (!contract?.next) return state;
  const { version, timing, former, longest, next } = contract;
  const before = [...former, timing].filter((known) => !isSameTiming(known, next.timing));
  return {
    ...state,
    contract: {
      version: version + 1,
      timing: next.timing,
      former: before.slice(-FORMER_CONTRACTS_MAX),
      longest,
    },
  };
};

export const applyWithdraw = <S extends State>(state: S): S => {
  const { contract } = state;
  if (!contract) return state;
  const { next: _, ...rest } = contract;
  return { ...state, contract: { ...rest, version: rest.version + 1 } };
};
