/**
 * Validates and applies the commands that change the cluster configuration (`contract`). Pure
 * helper functions for `apply-command.ts`. `machines/consensus/contract.ts` describes the phases of
 * a change.
 */
import { pathText } from '../../protocol/assert.ts';
import type { Command, State } from '../../protocol/cluster/log-commands.ts';
import {
  type ContractState,
  changeProblems,
  changesBetween,
  FORMER_MAX,
  longer,
} from '../../protocol/cluster/timing-change.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Timing } from '../../protocol/district/timing.ts';

type Contractual = Prepare | Ready | Switch | Withdraw;
type Prepare = Extract<Command, { kind: 'contract.prepare' }>;
type Ready = Extract<Command, { kind: 'contract.ready' }>;
type Switch = Extract<Command, { kind: 'contract.switch' }>;
type Withdraw = Extract<Command, { kind: 'contract.withdraw' }>;

/**
 * Returns the reasons why a configuration command cannot be applied to `state`, or an empty list if
 * it is valid.
 */
export const contractProblems = (state: State, command: Contractual): string[] => {
  switch (command.kind) {
    case 'contract.prepare':
      return prepareProblems(state, command);
    case 'contract.ready':
      return readyProblems(state, command);
    case 'contract.switch':
      return switchProblems(state, command);
    case 'contract.withdraw':
      return nextProblems(state, command.next);
  }
};

/** Returns the state after applying a valid configuration command. */
export const changeContract = (state: State, command: Contractual): State => {
  switch (command.kind) {
    case 'contract.prepare':
      return prepare(state, command);
    case 'contract.ready':
      return ready(state, command);
    case 'contract.switch':
      return switchOver(state);
    case 'contract.withdraw':
      return withdraw(state);
  }
};

const isSame = (a: Timing, b: Timing): boolean => digestOf(a) === digestOf(b);

/**
 * Checks that `from` is the active cluster configuration. Returns an error that lists the
 * differences, or an empty list.
 */
export const notInForce = (inForce: Timing, from: Timing): string[] =>
  isSame(inForce, from)
    ? []
    : [
        `the district uses a different cluster configuration: ${changesBetween(from, inForce).join(', ')}`,
      ];

const prepareProblems = ({ contract }: State, { from, to }: Prepare): string[] => {
  const problems = changeProblems(from, to).map(
    ({ path, message }) => `${pathText(path)}: ${message}`,
  );
  if (!contract) return problems;
  const { timing, next } = contract;
  problems.push(...notInForce(timing, from));
  if (next && !isSame(next.timing, to)) {
    const changes = changesBetween(timing, next.timing).join(', ');
    problems.push(`another configuration change is in progress: ${changes}`);
  }
  return problems;
};

/**
 * Starts a configuration change. A duplicate command has no effect, so members that are already
 * ready stay ready.
 */
const prepare = (state: State, { from, to }: Prepare): State => {
  const { version = 0, former = [], longest = from, next } = state.contract ?? {};
  if (next) return state;
  const contract: ContractState = {
    version: version + 1,
    timing: from,
    former,
    longest: longer(longer(longest, from), to),
    next: { timing: to, ready: [] },
  };
  return { ...state, contract };
};

const nextProblems = ({ contract }: State, next: string): string[] =>
  contract?.next && digestOf(contract.next.timing) === next
    ? []
    : ['no such configuration change is in progress'];

/**
 * Returns the members that have not reported readiness for the pending configuration with their
 * current store.
 */
export const unreadyOf = ({ members, contract }: State): string[] =>
  members
    .filter(
      ({ node, store }) =>
        !contract?.next?.ready.some((one) => one.node === node && one.store === store),
    )
    .map(({ node }) => node);

const readyProblems = (state: State, { next, node, store }: Ready): string[] => {
  const isMember = state.members.some((member) => member.node === node && member.store === store);
  const strange = isMember ? [] : [`${node} with store ${store} is not a member`];
  return [...nextProblems(state, next), ...strange];
};

const ready = (state: State, { node, store }: Ready): State => {
  const { contract } = state;
  if (!contract?.next) return state;
  const others = contract.next.ready.filter((one) => one.node !== node);
  const all = [...others, { node, store }].sort((a, b) => (a.node < b.node ? -1 : 1));
  return { ...state, contract: { ...contract, next: { ...contract.next, ready: all } } };
};

/** Validates a configuration switch. Every member that is not ready must be listed as absent. */
const switchProblems = (state: State, { next, absent }: Switch): string[] => {
  const problems = nextProblems(state, next);
  if (problems.length > 0) return problems;
  const passedOver = unreadyOf(state).filter((node) => !absent.includes(node));
  return passedOver.map((node) => `${node} has not reported that it is ready`);
};

const switchOver = (state: State): State => {
  const { contract } = state;
  if (!contract?.next) return state;
  const { version, timing, former, longest, next } = contract;
  const before = [...former, timing].filter((known) => !isSame(known, next.timing));
  return {
    ...state,
    contract: {
      version: version + 1,
      timing: next.timing,
      former: before.slice(-FORMER_MAX),
      longest,
    },
  };
};

const withdraw = (state: State): State => {
  const { contract } = state;
  if (!contract) return state;
  const { next: _, ...kept } = contract;
  return { ...state, contract: { ...kept, version: kept.version + 1 } };
};
