/**
 * A handover is the part of a node's replicated state that must survive when the node moves to
 * another cluster: the roster, and everything that operators committed. It consists of *items*,
 * such as one order or one description, which are identified by their digests.
 */
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { HandoverVersion, Merges, Receipt } from '../../protocol/cluster/merge-record.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { hasCorridorPlan, isAutomaticPlan } from '../coordination/plan-selection.ts';
import { withSuspended } from '../orders/countdowns.ts';
import { intersectionsOf } from '../replicated-state/apply-command.ts';
import { mergesOf } from '../replicated-state/merges.ts';
import type { Snapshot } from '../replicated-state/snapshot.ts';

export interface Handover {
  readonly version: HandoverVersion;
  readonly state: State;
}

/** The plan that an operator selected. A control centre renews a corridor plan by itself. */
export const operatorPlanOf = (state: State): Plan | undefined =>
  state.plan && !isAutomaticPlan(state.plan) && !hasCorridorPlan(state) ? state.plan : undefined;

/** The timing that an operator set, even if it is not yet in effect. */
export const operatorTimingOf = ({ contract }: State): Timing | undefined =>
  contract?.next?.timing ?? contract?.timing;

/** Identifies an order, whatever remains of its duration and whatever it suspends. */
export const digestOrder = ({ forMs: _, suspended: __, ready: ___, ...order }: Order): string =>
  digestOf(order);

/** Returns the digests of the operator commands that are in force. */
const listCommandItems = (state: State): string[] => [
  ...(state.orders ?? []).flatMap(withSuspended).map(digestOrder),
  ...(state.retired ?? []).map(digestOf),
  ...(state.preemptions ?? []).filter(({ isLocal }) => !isLocal).map(digestOf),
  ...[operatorPlanOf(state), state.timetable, operatorTimingOf(state)]
    .filter(Boolean)
    .map(digestOf),
];

const listItems = (state: State): string[] => [
  ...intersectionsOf(state).map(digestOf),
  ...mergesOf(state).disputes.map(digestOf),
  ...mergesOf(state).conflicts.map(digestOf),
  ...listCommandItems(state),
];

export const hasOperatorData = (state: State): boolean =>
  state.history !== undefined || listCommandItems(state).length > 0;

/** Measures how established a cluster is: by its roster, then by whether operators have used it. */
export const computeWeight = (state: State): number =>
  2 * state.members.length + (hasOperatorData(state) ? 1 : 0);

export const buildHandover = ({ index, term, state }: Snapshot): Handover => {
  const { timescales: _, entered: __, rights: ___, plan: ____, ...rest } = state;
  const plan = operatorPlanOf(state);
  // With the number of records, a node that takes over a handover invalidates its own.
  const digest = digestOf([listItems(state), state.history?.at(-1), mergesOf(state).records]);
  return {
    version: { digest, term, index },
    state: { ...rest, voters: [], ...(plan && { plan }) },
  };
};

export const buildReceipt = (group: string, { version, state }: Handover): Receipt => ({
  group,
  digest: version.digest,
  term: version.term,
  index: version.index,
  items: listItems(state),
});

/**
 * True if the handover `taken` makes `own` unnecessary: it has the same content, or comes from a log
 * that is at least as up to date (Raft, section 5.4.1).
 */
export const covers = (taken: HandoverVersion, own: HandoverVersion): boolean =>
  taken.digest === own.digest || (taken.term - own.term || taken.index - own.index) >= 0;

/** Returns the version of the latest handover that a cluster has taken over from `group`. */
export const takenVersionOf = (
  { receipts }: Merges,
  group: string,
): HandoverVersion | undefined => {
  const receipt = receipts.find((one) => one.group === group);
  return receipt && { digest: receipt.digest, term: receipt.term, index: receipt.index };
};

export const hasReceipt = (merges: Merges, group: string, version: HandoverVersion): boolean => {
  const taken = takenVersionOf(merges, group);
  return taken !== undefined && covers(taken, version);
};

/** Returns the disputes in which a node of `group` must be listed before it moves. */
export const findOwnDisputes = (
  { disputes }: Pick<Merges, 'disputes'>,
  { from, group }: { readonly from: string; readonly group: string },
) =>
  disputes.filter(
    (one) =>
      one.group === group && nodesOf(one.description).includes(from) && !one.nodes.includes(from),
  );

/** Maximum size of a handover and of a merge record. Each must fit in one TCP frame. */
const HANDOVER_BYTES_MAX = 250_000;
export const DISCARD_REMEDY =
  'give up one of the two clusters, as docs/operate/networks.md describes';
export const TOO_LARGE = 'the state is too large to hand over';

export const isTooLarge = (value: unknown, bytesMax = HANDOVER_BYTES_MAX): boolean =>
  new TextEncoder().encode(JSON.stringify(value)).length > bytesMax;
