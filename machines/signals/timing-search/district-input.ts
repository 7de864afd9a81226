/**
 * Describes the intersections of a district, their timings and their flows to the search, and converts
 * its result into timings of a plan. Sensors count by signal group, so the shares of the movements within
 * a group are assumed.
 */

import { roundToMs, sumOf } from '../../../protocol/arithmetic.ts';
import { checkPlan, stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Link } from '../../../protocol/district/district.ts';
import { listPermittedTurns } from '../../../protocol/district/permitted-turns.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { findCommonCycleS } from '../coordination/own-cycle.ts';
import { fastMovementsOf } from '../intersection-model/fast-movements.ts';
import { computeCapacities, type Flows } from '../intersection-model/lane-groups.ts';
import {
  assemblePlan,
  existingTimingOf,
  isStretchable,
  type SignalTiming,
  wrapOffsetS,
} from '../signal-control/plans/existing-timing.ts';
import { computeSplitCutsS } from '../signal-control/plans/stretched-program.ts';
import { layOutPhases, type PhaseLayout } from './district-phases.ts';
import type { LaneGroup, LinkInput, SignalInput, Timing } from './model/search-input.ts';
import { followsRings, readRings } from './search/rings.ts';

/** An intersection that keeps a cycle. It is actuated if its timing has `coordinated` groups. */
export interface DistrictSignal {
  readonly intersection: Intersection;
  /** The configured timing. Its risks are the limits of the search. */
  readonly timing: SignalTiming;
  /** Undefined if the traffic is unknown. */
  readonly flows: Flows | undefined;
  readonly mayChange: SignalInput['mayChange'];
}

export interface DistrictInput {
  readonly signals: readonly SignalInput[];
  /** Converts the timings that the search has found. */
  readTimings(timings: ReadonlyMap<string, Timing>): SignalTiming[];
  /** Converts timings with the stages of the configured ones, so that the search can judge them. */
  writeTimings(timings: readonly SignalTiming[]): Map<string, Timing>;
}

/** The assumed flow of a movement relative to a turn of the same signal group, by SUMO's direction. */
const THROUGH_WEIGHT = 3;
const MOVEMENT_WEIGHTS: Readonly<Record<string, number>> = { s: THROUGH_WEIGHT, t: 0.1 };
/** A split exceeds its minimum by this much, so that the controller can correct its offset. */
const SLACK_S = 1;

type Movement = NonNullable<Group['movements']>[number];

const isStraight = ({ direction = 's' }: Movement) => direction === 's';
const isLeft = ({ direction = '' }: Movement) => /^[lLt]$/.test(direction);

const weigh = (movements: readonly Movement[]): number =>
  sumOf(movements.map(({ direction = 's' }) => MOVEMENT_WEIGHTS[direction] ?? 1));

/** A turn bay beside through lanes carries only its turns, and so adds less than a lane of capacity. */
const countLanes = (movements: readonly Movement[]) => {
  const all = [...Map.groupBy(movements, ({ from }) => from).values()];
  const through = all.filter((own) => own.some(isStraight));
  if (through.length === 0)
    return { lanes: all.length || 1, effectiveLanes: all.length || 1, usedShare: 1 };
  const effectiveLanes = through.length + (all.length - through.length) / THROUGH_WEIGHT;
  return { lanes: through.length, effectiveLanes, usedShare: effectiveLanes / all.length };
};

/** Lanes with their signal groups. */
interface Lanes {
  readonly input: LaneGroup;
  readonly groups: readonly Group[];
  /** Returns the share of the flow that the selected movements have. */
  shareOf(selects: (movement: Movement, group: Group) => boolean): number;
}

const describeLanes = (signal: DistrictSignal, { stages, findPhases }: PhaseLayout): Lanes[] => {
  const { intersection, timing, flows } = signal;
  const capacities = computeCapacities(intersection, stages);
  const turns = listPermittedTurns(intersection);
  const fast = new Set(fastMovementsOf(intersection).map(({ group }) => group));
  return capacities.map(({ groups: ids, saturationFlowVph }) => {
    const groups = intersection.groups.filter(({ id }) => ids.includes(id));
    const flowOf = ({ id }: Group) => flows?.get(id)?.perHour ?? 0;
    const flowVph = sumOf(groups.map(flowOf));
    const shareOf: Lanes['shareOf'] = (selects) =>
      sumOf(
        groups.map((group) => {
          const { movements = [{ link: 0, from: '', to: '' }] } = group;
          const share = weigh(movements.filter((one) => selects(one, group))) / weigh(movements);
          return (share || 0) * (flowVph > 0 ? flowOf(group) / flowVph : 1 / groups.length);
        }),
      );
    const movements = groups.flatMap((group) => group.movements ?? []);
    const isThrough = movements.length === 0 || movements.some(isStraight);
    const { lanes, effectiveLanes, usedShare } = countLanes(movements);
    const own = turns.filter(({ turn }) => ids.includes(turn));
    const opposing = capacities.flatMap(({ groups: others }) =>
      own.some(({ oncoming }) => others.includes(oncoming)) ? others.slice(0, 1) : [],
    );
    const [id = '', leading = id] = [ids[0], own[0]?.turn];
    const yields = opposing.length > 0;
    // Utilisation shows lanes that discharge slowly. It also counts the wait for a gap, which the
    // search models itself, and free-flowing vehicles, which extend no actuated green as a queue does.
    const used = Math.max(...ids.map((one) => flows?.get(one)?.used ?? 0));
    const isMeasured = !timing.coordinated && !yields && used > 0 && flowVph > 0;
    const input: LaneGroup = {
      id,
      turn: isThrough ? 'through' : yields || movements.some(isLeft) ? 'left' : 'right',
      flowVph,
      saturationVph: Math.min(
        usedShare * saturationFlowVph,
        isMeasured ? flowVph / used : Infinity,
      ),
      lanes,
      effectiveLanes,
      ...findPhases(id),
      fastVph: flowVph * shareOf((one, group) => isStraight(one) && fast.has(group.id)),
      leftTurn: yields
        ? {
            share: isThrough ? shareOf(isLeft) : 1,
            protectedBy: own[0]?.isCircular ? [] : findPhases(leading).protectedBy,
            opposing,
          }
        : undefined,
    };
    return { input, groups, shareOf };
  });
};

const describeLink = (link: Link, upstream: readonly Lanes[]): LinkInput => {
  const { from, lengthM, speedMps, fromGroups = [] } = link;
  const groups = upstream.flatMap((one) => one.groups).filter(({ id }) => fromGroups.includes(id));
  const weighInto = (street: string, { movements = [] }: Group) =>
    weigh(movements.filter(({ to }) => streetOf(to) === street));
  const weighAll = (street: string) => sumOf(groups.map((group) => weighInto(street, group)));
  // A link does not name its street, but all of its signal groups lead there.
  const [street] = (groups[0]?.movements ?? [])
    .map(({ to }) => streetOf(to))
    .filter((one) => groups.every((group) => weighInto(one, group) > 0))
    .sort((a, b) => weighAll(b) - weighAll(a));
  const enters = ({ to }: Movement, group: Group) =>
    groups.includes(group) && (street === undefined || streetOf(to) === street);
  const sources = upstream.map(({ input, shareOf }) => ({
    group: input.id,
    share: shareOf(enters),
  }));
  return { from, lengthM, travelS: lengthM / speedMps, sources };
};

/**
 * Returns the shortest split of each stage, or undefined for one whose green intervals cannot be
 * stretched. A split that relies on its neighbours for its minimum greens is never shortened.
 */
const listFloorsS = ({ intersection, timing }: DistrictSignal, { stages }: PhaseLayout) => {
  const cutsS = isStretchable(intersection, timing) && computeSplitCutsS(intersection, SLACK_S);
  return stages.map((stage, k) => {
    const cutS = cutsS ? cutsS.get(stage.id) : Infinity;
    if (cutS === undefined) return undefined;
    const stretchedS = (existingTimingOf(intersection)?.splits[k]?.splitS ?? 0) - cutS;
    const neededS = Math.max(stretchedS, stageSecondsMin(intersection, stage) + SLACK_S);
    return Math.min(timing.splits[k]?.splitS ?? 0, neededS);
  });
};

/** The search knows no longest split, so a stage that cannot grow passes its gain to an earlier one. */
const restoreRigidSplits = (
  found: SignalTiming,
  planned: SignalTiming,
  floorsS: readonly (number | undefined)[],
): SignalTiming => {
  const splits = found.splits.map((split) => ({ ...split }));
  const flexible = splits.filter((_, k) => floorsS[k] !== undefined);
  splits.forEach((split, k) => {
    const taker = flexible.findLast((one) => splits.indexOf(one) <= k) ?? flexible.at(-1);
    const plannedS = planned.splits[k]?.splitS ?? 0;
    if (!taker || taker === split) return;
    taker.splitS = roundToMs(taker.splitS + split.splitS - plannedS);
    split.splitS = plannedS;
  });
  return { ...found, splits };
};

const checkTiming = ({ intersection, timing }: DistrictSignal, found: SignalTiming) => {
  // An intergreen that spans a whole stage can forbid a cut that the minimum greens allow.
  if (isStretchable(intersection, timing) && !isStretchable(intersection, found))
    return 'its green intervals cannot be stretched';
  return checkPlan(assemblePlan(found.id, [found]), [intersection])[0]?.message;
};

/** Links from or to other intersections are ignored, so traffic from those arrives at random. */
export const describeDistrict = (
  signals: readonly DistrictSignal[],
  links: readonly Link[],
): DistrictInput => {
  const described = new Map(
    signals.map((signal) => {
      const layout = layOutPhases(signal.intersection, signal.timing);
      return [signal.intersection.id, { signal, layout, lanes: describeLanes(signal, layout) }];
    }),
  );
  const inner = links.filter(({ from, to }) => described.has(from) && described.has(to));
  const inputs = [...described].map(([id, { signal, layout, lanes }]): SignalInput => {
    const { coordinated, cycleS } = signal.timing;
    const { timing, findPhases, readTiming } = layout;
    const findApproach = ({ groups: [group] }: Lanes): Link | string | undefined => {
      const lane = group?.movements?.[0]?.from;
      const link = inner.find((one) => one.to === id && one.toGroups?.includes(group?.id ?? ''));
      return link ?? (lane === undefined ? group?.id : streetOf(lane));
    };
    const approaches = [...Map.groupBy(lanes, findApproach)].map(([link, own]) => ({
      groups: own.map(({ input }) => input),
      link:
        typeof link === 'object'
          ? describeLink(link, described.get(link.from)?.lanes ?? [])
          : undefined,
    }));
    const neighbours = inner.flatMap(({ from, to }) => (from === id ? to : to === id ? from : []));
    const partners = [...new Set(neighbours)]
      .flatMap((other) => described.get(other)?.signal.timing ?? [])
      .filter((other) => findCommonCycleS(cycleS, other.cycleS))
      .map((other) => ({ id: other.id, cycleS: other.cycleS }));
    const floorsS = coordinated ? undefined : listFloorsS(signal, layout);
    const isRigid = floorsS
      ? floorsS.every((floorS) => floorS === undefined)
      : !followsRings(readRings(timing.phases), cycleS);
    const normalise = (found: Timing): Timing => {
      const offsetS = wrapOffsetS(Math.round(10 * found.offsetS) / 10, found.cycleS);
      if (!floorsS) return { ...found, offsetS };
      const restored = restoreRigidSplits(
        readTiming({ ...found, offsetS }),
        signal.timing,
        floorsS,
      );
      return layOutPhases(signal.intersection, restored).timing;
    };
    return {
      id,
      control: coordinated ? 'coordinated' : 'fixed',
      timing,
      referencePhases: (coordinated ?? []).flatMap((one) => Object.values(findPhases(one)).flat()),
      approaches,
      mayChange: isRigid && signal.mayChange !== 'nothing' ? 'offset' : signal.mayChange,
      hasCounts: signal.flows !== undefined,
      ...(floorsS && { floorsS: timing.phases.map(({ splitS }, k) => floorsS[k] ?? splitS) }),
      partners,
      rules: {
        check: () => undefined,
        checkResult: (found) => checkTiming(signal, readTiming(found)),
        normalise,
      },
    };
  });
  return {
    signals: inputs,
    readTimings: (timings) =>
      [...timings].flatMap(([id, timing]) => described.get(id)?.layout.readTiming(timing) ?? []),
    writeTimings: (timings) =>
      new Map(
        timings.flatMap((timing) => {
          const intersection = described.get(timing.id)?.signal.intersection;
          return intersection ? [[timing.id, layOutPhases(intersection, timing).timing]] : [];
        }),
      ),
  };
};
