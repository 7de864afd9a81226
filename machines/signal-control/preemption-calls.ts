/**
 * Maintains the calls for green at an intersection that a single node controls. Pure helper
 * functions for `phases.ts`.
 *
 * District preemptions come from the log (see `active-calls.ts` for their timing). Cabinet inputs
 * (rail, fire) take precedence over them and stay active as long as the cabinet reports them, with
 * or without a cluster. The lamp driver holds the state of these inputs and reports it again
 * whenever a node connects, so an input survives a node restart. A transit call adjusts a green
 * once and does not preempt.
 */

import type { FactAs } from '../../protocol/cluster/event.ts';
import type { Command, Preemption } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { firstStanding, type StandingCall, spanOf } from '../intersection-model/standing-calls.ts';

/** Maximum number of district and transit calls. Beyond this limit, the oldest call is dropped. */
const CALLS_MAX = 64;

export interface Call extends StandingCall {
  /**
   * Source of the call. `manual` is a stage ordered by an operator, which has lower priority than
   * any preemption.
   */
  readonly kind: 'local' | 'district' | 'transit' | 'manual';
  /** Id of the ordered stage, for a `manual` call. */
  readonly stage?: string;
  /** Start time of the green that has already been adjusted for this transit call, or null. */
  readonly adjustedGreenStartMs: number | null;
}

export type CallEvent = FactAs<
  'lamps.input' | 'lamps.lost' | 'replica.committed' | 'replica.restored' | 'orders.changed'
>;

/** Applies an event to the calls. Returns the same array if the event changes nothing. */
export const callsAfter = (
  calls: readonly Call[],
  event: CallEvent,
  intersection: Intersection,
): readonly Call[] => {
  switch (event.type) {
    case 'lamps.input':
      return event.input === 'preempt' ? withInput(calls, event, intersection) : calls;
    case 'lamps.lost':
      return without(calls, ({ kind }) => kind === 'local');
    case 'orders.changed':
      return afterOrders(calls, event, intersection);
    case 'replica.restored':
      return afterSnapshot(calls, event.state.preemptions ?? [], { intersection, at: event.at });
    case 'replica.committed':
      return afterCommand(calls, event.command, { intersection, at: event.at });
  }
};

interface Here {
  readonly intersection: Intersection;
  readonly at: number;
}

const without = (calls: readonly Call[], is: (call: Call) => boolean): readonly Call[] =>
  calls.some(is) ? calls.filter((call) => !is(call)) : calls;

const isHere = (
  { intersection, group }: { readonly intersection: string; readonly group: string },
  here: Intersection,
): boolean => intersection === here.id && here.groups.some(({ id }) => id === group);

const withInput = (
  calls: readonly Call[],
  { group, active, at }: FactAs<'lamps.input'>,
  intersection: Intersection,
): readonly Call[] => {
  const id = `local:${group}`;
  const isStanding = calls.some((call) => call.id === id && call.kind === 'local');
  if (isStanding === active || !isHere({ intersection: intersection.id, group }, intersection)) {
    return calls;
  }
  if (!active) return without(calls, (call) => call.id === id && call.kind === 'local');
  const call: Call = {
    id,
    kind: 'local',
    group,
    fromMs: at,
    untilMs: null,
    adjustedGreenStartMs: null,
  };
  return inServiceOrder([...calls, call]);
};

const afterCommand = (calls: readonly Call[], command: Command, here: Here): readonly Call[] => {
  switch (command.kind) {
    case 'preempt.call': {
      if (!isHere(command, here.intersection)) return calls;
      const others = without(calls, isDistrictCall(command.id));
      return inServiceOrder([...others, districtCall(command, here.at)]);
    }
    case 'preempt.clear':
      return without(calls, isDistrictCall(command.id));
    case 'priority.call': {
      if (!isHere(command, here.intersection)) return calls;
      const { id, group, forS } = command;
      const others = without(calls, (call) => call.kind === 'transit' && call.group === group);
      const [fromMs, untilMs] = [here.at, here.at + forS * 1000];
      return inServiceOrder([
        ...others,
        { id, kind: 'transit', group, fromMs, untilMs, adjustedGreenStartMs: null },
      ]);
    }
    default:
      return calls;
  }
};

/**
 * Replaces the call for the previously ordered stage with a call for the new one. `orders.ts`
 * handles the expiry of the order.
 */
const afterOrders = (
  calls: readonly Call[],
  { orders, at }: FactAs<'orders.changed'>,
  { stages }: Intersection,
): readonly Call[] => {
  const { of } = orders.find(({ order }) => order === 'stage') ?? {};
  const stage = stages.find(({ id }) => id === of);
  if (calls.some((call) => call.kind === 'manual' && call.stage === stage?.id)) return calls;
  const others = without(calls, ({ kind }) => kind === 'manual');
  if (!stage) return others;
  const id = `manual:${stage.id}`;
  const group = stage.green[0] ?? stage.permissive?.[0] ?? '';
  const times = { fromMs: at, untilMs: null, adjustedGreenStartMs: null };
  return inServiceOrder([...others, { id, kind: 'manual', group, stage: stage.id, ...times }]);
};

const isDistrictCall =
  (id: string) =>
  (call: Call): boolean =>
    call.kind === 'district' && call.id === id;

const districtCall = (preemption: Preemption, at: number): Call => {
  const { id, group } = preemption;
  return { id, kind: 'district', group, ...spanOf(preemption, at), adjustedGreenStartMs: null };
};

/**
 * Replaces the district calls with the preemptions in a snapshot. Known calls keep their times. The
 * snapshot may restore a call that has already expired on this node, and the node then clears that
 * call again.
 */
const afterSnapshot = (
  calls: readonly Call[],
  preemptions: readonly Preemption[],
  { intersection, at }: Here,
): readonly Call[] => {
  const standing = preemptions.filter((call) => isHere(call, intersection));
  const known = (id: string) => calls.find(isDistrictCall(id));
  const others = without(calls, ({ kind }) => kind === 'district');
  if (standing.length === 0) return others;
  return inServiceOrder([
    ...others,
    ...standing.map((call) => known(call.id) ?? districtCall(call, at)),
  ]);
};

/**
 * Sorts calls into service order and keeps at most `CALLS_MAX`, not counting cabinet inputs and an
 * ordered stage.
 */
const inServiceOrder = (calls: readonly Call[]): Call[] => {
  const of = (kind: Call['kind']) => calls.filter((call) => call.kind === kind);
  const others = calls.filter(({ kind }) => kind === 'district' || kind === 'transit');
  return [...of('local'), ...others.slice(-CALLS_MAX), ...of('manual')];
};

/** Returns the active preemption with the highest priority. */
export const standingPreemption = (calls: readonly Call[], at: number): Call | undefined =>
  firstStanding(
    calls.filter(({ kind }) => kind !== 'transit'),
    at,
  );

/** Returns the first active transit priority call. */
export const standingPriority = (calls: readonly Call[], at: number): Call | undefined =>
  firstStanding(
    calls.filter(({ kind }) => kind === 'transit'),
    at,
  );
