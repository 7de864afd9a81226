/**
 * Validates and applies the commands that change the cluster configuration (`contract`). Pure
 * helper functions for `apply-command.ts`. `machines/cluster/consensus/contract.ts` describes the phases of
 * a change.
 */
import { formatProblemPath } from '../assert.ts';
import { digestOf } from '../digest.ts';
import type { Timing } from '../district/timing.ts';
import type { Command, State } from './log-commands.ts';
import {
  type ContractState,
  checkTimingChange,
  FORMER_CONTRACTS_MAX,
  listTimingChanges,
  maxLeaseBound,
} from './timing-change.ts';

type ContractCommand = Prepare | Ready | Switch | Withdraw;
type Prepare = Extract<Command, { kind: 'contract.prepare' }>;
type Ready = Extract<Command, { kind: 'contract.ready' }>;
type Switch = Extract<Command, { kind: 'contract.switch' }>;
type Withdraw = Extract<Command, { kind: 'contract.withdraw' }>;

/**
 * Returns the reasons why a configuration command cannot be applied to `state`, or an empty list if
 * it is valid.
 */
export const validateContractCommand = (state: State, command: ContractCommand): string[] => {
  switch (command.kind) {
    case 'contract.prepare':
      return validatePrepare(state, command);
    case 'contract.ready':
      return validateReady(state, command);
    case 'contract.switch':
      return validateSwitch(state, command);
    case 'contract.withdraw':
      return validatePendingChange(state, command.next);
  }
};

/** Returns the state after applying a valid configuration command. */
export const applyContractCommand = (state: State, command: ContractCommand): State => {
  switch (command.kind) {
    case 'contract.prepare':
      return applyPrepare(state, command);
    case 'contract.ready':
      return applyReady(state, command);
    case 'contract.switch':
      return applySwitch(state);
    case 'contract.withdraw':
      return applyWithdraw(state);
  }
};

const isSameTiming = (a: Timing, b: Timing): boolean => digestOf(a) === digestOf(b);

/**
 * Checks that `from` is the active cluster configuration. Returns an error that lists the
 * differences, or an empty list.
 */
export const validateActiveContract = (active: Timing, from: Timing): string[] =>
  isSameTiming(active, from)
    ? []
    : [
        `the district uses a different cluster configuration: ${listTimingChanges(from, active).join(', ')}`,
      ];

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

/**
 * Returns the members that have not reported that they are ready for the pending configuration. A
 * report counts only if it carries the member's current store id.
 */
export const findUnreadyMembers = ({ members, contract }: State): string[] =>
  members
    .filter(
      ({ node, store }) =>
        !contract?.next?.ready.some((one) => one.node === node && one.store === store),
    )
    .map(({ node }) => node);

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
