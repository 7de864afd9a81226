/**
 * Changes the cluster configuration (`contract`). `machines/cluster/consensus/contract.ts` describes
 * the phases of a change.
 */

import { formatProblemPath } from '../../../protocol/assert.ts';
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
import type { Decoded } from '../../../protocol/district/log/decoded-command.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { RegisterDefinition } from '../registers/register-definition.ts';
import type { CommandHandlers } from './command-handler.ts';

type Prepare = Decoded<'contract.prepare'>;
type Ready = Decoded<'contract.ready'>;
type Switch = Decoded<'contract.switch'>;

const validatePrepare = ({ contract }: State, { from, to }: Prepare): string[] => {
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
const applyPrepare = (state: State, { from, to }: Prepare): State => {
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

const validatePendingChange = ({ contract }: State, next: string): string[] =>
  contract?.next && digestOf(contract.next.timing) === next
    ? []
    : ['no such configuration change is in progress'];

const validateReady = (state: State, { next, node, store }: Ready): string[] => {
  const isMember = state.members.some((member) => member.node === node && member.store === store);
  const membershipProblems = isMember ? [] : [`${node} with store ${store} is not a member`];
  return [...validatePendingChange(state, next), ...membershipProblems];
};

const applyReady = (state: State, { node, store }: Ready): State => {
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
const validateSwitch = (state: State, { next, absent }: Switch): string[] => {
  const problems = validatePendingChange(state, next);
  if (problems.length > 0) return problems;
  const unlisted = findUnreadyMembers(state).filter((node) => !absent.includes(node));
  return unlisted.map((node) => `${node} has not reported that it is ready`);
};

const applySwitch = (state: State): State => {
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

const applyWithdraw = (state: State): State => {
  const { contract } = state;
  if (!contract) return state;
  const { next: _, ...rest } = contract;
  return { ...state, contract: { ...rest, version: rest.version + 1 } };
};

export const contractHandlers: CommandHandlers<
  'contract.prepare' | 'contract.ready' | 'contract.switch' | 'contract.withdraw'
> = {
  'contract.prepare': {
    validate: validatePrepare,
    apply: applyPrepare,
    writes: { listTargets: () => [['timing']], contentOf: ({ to }) => to },
  },
  'contract.ready': { validate: validateReady, apply: applyReady, writes: null },
  'contract.switch': { validate: validateSwitch, apply: applySwitch, writes: null },
  'contract.withdraw': {
    validate: (state, { next }) => validatePendingChange(state, next),
    apply: applyWithdraw,
    writes: { listTargets: () => [['timing']], contentOf: () => undefined },
  },
};

export const timingRegister: RegisterDefinition = {
  // Starts the usual change in two phases, from the timing that is in effect here.
  putInForce: (state, { command, timing }) => {
    if (!timing) return state;
    if (command?.kind === 'contract.withdraw')
      return validatePendingChange(state, command.next).length === 0 ? applyWithdraw(state) : state;
    if (command?.kind !== 'contract.prepare') return state;
    const change = { ...command, from: state.contract?.timing ?? timing };
    if (isSameTiming(change.from, change.to)) return state;
    return validatePrepare(state, change).length === 0 ? applyPrepare(state, change) : state;
  },
  retire: null,
};
