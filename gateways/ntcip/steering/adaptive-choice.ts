/**
 * Chooses the stage under adaptive control. The rules and the planner of a Greenwave node decide,
 * starting from the phases that the controller reports.
 *
 * Most cabinets have only presence detectors at the stop line. These show neither the length of a
 * queue nor whether it moves, so a phase without advance detectors stays green until its queue has
 * cleared. The planner then chooses what follows. A held phase ignores the controller's maximum green,
 * so that is timed here.
 */

import { createGreenTimes } from '../../../machines/signals/intersection-model/green-times.ts';
import { decideStage } from '../../../machines/signals/signal-control/adaptive/green-rules.ts';
import { planNextStage } from '../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import { listBlockedGroups } from '../../../machines/signals/signal-control/planner/congestion-policy.ts';
import type { TrafficView } from '../../../machines/signals/signal-control/planner/planner-input.ts';
import type { TrafficEstimate } from '../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { statedMaxGreenS } from '../../../protocol/district/signal-rules.ts';
import { areConflicting, type MappedStage } from '../controller/phase-map.ts';
import type { Numbers } from '../controller/status.ts';
import { callsAtOnce, isCountOnly } from './detector-filter.ts';
import {
  elapsedGreenMs,
  findBestStage,
  findFirstStep,
  includesAll,
  isTimingWalk,
  listCalls,
  listCommittedPhases,
  listSafeStages,
  type Situation,
  scoreStage,
} from './situation.ts';

/** A stop-line detector that has been free for this long shows that its queue has cleared. */
const QUEUE_GAP_S = 1.5;
/** A queue extends a green that has not maxed out to the signal group's maximum, or to this duration. */
const QUEUE_GREEN_S = 40;
/** A permissive turn has this long to find a gap before a detour to its protected phase begins. */
const DETOUR_AFTER_MS = 20_000;

/** Returns the stage to request. The planner runs only if `hasNewEstimate` is set. */
export const chooseAdaptiveStage = (
  situation: Situation,
  { hasNewEstimate }: { readonly hasNewEstimate: boolean },
): MappedStage | undefined => {
  const { map, status, target, expected } = situation;
  const committed = listCommittedPhases(situation);
  if (!target || !includesAll(target.stage, committed)) {
    // The controller serves pedestrians by itself, so it may have chosen other phases.
    return findBestStage(listSafeStages(map, status.greens), scoreStage(situation));
  }
  const current = target.stage;
  const isGreen = current.phases.every((phase) => status.greens.includes(phase));
  if (!isGreen || !hasNewEstimate || !expected) return current;
  const expired = current.phases.filter((phase) => isMaxedOut(situation, phase));
  const staying = current.phases.filter(
    (phase) =>
      [committed, status.pedClears].some((some) => some.includes(phase)) ||
      isTimingWalk(situation, phase) ||
      isOnMaximumRecall(situation, phase) ||
      (!expired.includes(phase) && isDischarging(situation, expected, phase)),
  );
  if (staying.length === current.phases.length) return current;
  const safe = listSafeStages(map, current.phases);
  const ending = expired.filter((phase) => !staying.includes(phase));
  const forced = ending.length > 0 ? listForcedStages(situation, safe, ending) : [];
  const next =
    runPlanner(situation, expected, { current, safe, forced }) ??
    findBestStage(forced, scoreStage(situation));
  if (!next) return (staying.length === 0 && findDetour(situation, safe)) || current;
  // The rings change separately: those phases start that do not have to wait for a staying one.
  const starting = next.phases.filter((a) => staying.every((b) => !areConflicting(map, a, b)));
  const wanted = [...staying, ...starting];
  if (starting.every((phase) => current.phases.includes(phase)) && staying.length > 0)
    return current;
  return [next, ...safe].find((stage) => includesAll(stage, wanted)) ?? current;
};

const listConflictingCalls = (situation: Situation, phase: number) =>
  listCalls(situation).filter((call) => areConflicting(situation.map, phase, call.phase));

/**
 * True once the controller's maximum 1 has run from the first conflicting call (NTCIP 1202,
 * `phaseMaximum1`), unless the district file allows the phase a longer green.
 */
const isMaxedOut = (situation: Situation, phase: number): boolean => {
  const { intersection, map, status } = situation;
  const maxGreenS = map.phases.find(({ number }) => number === phase)?.maxGreenS;
  const [call] = listConflictingCalls(situation, phase);
  if (!maxGreenS || !call) return false;
  const own = listVehicleGroups(situation, phase);
  const isLimited = intersection.groups.some(
    (group) => own.includes(group.id) && statedMaxGreenS(group) !== undefined,
  );
  const timedMs = Math.min(elapsedGreenMs(situation, phase), status.atMs - call.sinceMs);
  return isLimited && timedMs >= maxGreenS * 1000;
};

/** Lists the stages that end the phases that have maxed out, and serve a call that waits for them. */
const listForcedStages = (situation: Situation, safe: readonly MappedStage[], ending: Numbers) => {
  const calls = ending.flatMap((phase) => listConflictingCalls(situation, phase));
  return safe.filter(
    ({ phases }) =>
      !ending.some((phase) => phases.includes(phase)) &&
      calls.some(({ phase }) => phases.includes(phase)),
  );
};

/** The planner sees only the stages that can follow directly, so it never serves the others. */
const findDetour = (situation: Situation, safe: readonly MappedStage[]) => {
  const unreachable = listCalls(situation).find(
    ({ phase, sinceMs }) =>
      situation.status.atMs - sinceMs > DETOUR_AFTER_MS &&
      !safe.some(({ phases }) => phases.includes(phase)),
  );
  return unreachable && findFirstStep(situation, unreachable.phase);
};

const listVehicleGroups = ({ map }: Situation, phase: number): string[] =>
  map.groups
    .filter(({ isPedestrian, protectedBy }) => !isPedestrian && protectedBy.includes(phase))
    .map(({ id }) => id);

const isOnMaximumRecall = (situation: Situation, phase: number): boolean =>
  situation.map.phases.some(
    ({ number, recall, maxGreenS = 0 }) =>
      number === phase &&
      recall === 'maximum' &&
      elapsedGreenMs(situation, phase) < maxGreenS * 1000,
  );

const isDischarging = (situation: Situation, { gaps = [] }: TrafficEstimate, phase: number) => {
  const own = listVehicleGroups(situation, phase);
  const maximaS = situation.intersection.groups.flatMap(({ id, maxGreenS }) =>
    own.includes(id) ? [maxGreenS] : [],
  );
  const greenS = elapsedGreenMs(situation, phase) / 1000;
  const ownGaps = gaps.filter(({ groups }) => groups.some((id) => own.includes(id)));
  if (ownGaps.length === 0 && isUndetected(situation, phase)) return greenS < Math.max(...maximaS);
  return (
    greenS < Math.max(QUEUE_GREEN_S, ...maximaS) && ownGaps.some(({ gapS }) => gapS < QUEUE_GAP_S)
  );
};

/**
 * True if a phase without a working stop-line detector must run to its maximum, as it would on the
 * controller: it has no advance detector either, and is on maximum recall or has failed detectors.
 */
const isUndetected = (situation: Situation, phase: number): boolean => {
  const { map, advanceGroups } = situation;
  if (listVehicleGroups(situation, phase).some((id) => advanceGroups.includes(id))) return false;
  return (
    map.detectors.some((detector) => detector.phase === phase && !isCountOnly(detector)) ||
    map.phases.some(({ number, recall }) => number === phase && recall === 'maximum')
  );
};

/** The planner caches its tables by intersection, so each restriction is built only once. */
const restrictions = new WeakMap<MappedStage, Intersection>();

interface Choices {
  readonly current: MappedStage;
  readonly safe: readonly MappedStage[];
  /** If there are any, one of these must follow now. */
  readonly forced: readonly MappedStage[];
}

const runPlanner = (
  situation: Situation,
  estimate: TrafficEstimate,
  { current, safe, forced }: Choices,
): MappedStage | undefined => {
  const { stages, adaptiveStages = [] } = situation.intersection;
  const intersection = restrictions.getOrInsertComputed(current, () => ({
    ...situation.intersection,
    stages: [...stages, ...adaptiveStages].filter(({ id }) => safe.some((one) => one.id === id)),
    adaptiveStages: [],
  }));
  const stage = intersection.stages.find(({ id }) => id === current.id);
  if (!stage) return undefined;
  const isWaiting = (phases: Numbers) =>
    phases.some((n) => situation.pedCallSinceMs[n] !== undefined && !current.phases.includes(n));
  const walks = situation.map.groups
    .filter(({ isPedestrian, protectedBy }) => isPedestrian && isWaiting(protectedBy))
    .map(({ id }) => id);
  const hasPresenceOnly = (id: string) => estimate.gaps?.some(({ groups }) => groups.includes(id));
  const uncalled = listUncalledGroups(situation);
  const lanes = estimate.lanes.map((lane) => ({
    ...lane,
    vehicles: lane.vehicles.filter(({ groups }) => !groups.every((id) => uncalled.includes(id))),
  }));
  // A crossing of the green stage is red for as long as nobody calls it.
  const canBeDue = (id: string) => !stage.green.includes(id) && !uncalled.includes(id);
  const expected = {
    ...estimate,
    lanes: [...lanes, ...listUnseenCalls(situation, estimate)],
    // A moving queue keeps a presence detector occupied, just as a blocked one does.
    stuck: listBlockedGroups(estimate).filter((id) => !hasPresenceOnly(id)),
    spillback: [],
    overdue: estimate.overdue.filter(canBeDue),
    due: estimate.due?.filter(({ group }) => canBeDue(group)) ?? [],
  };
  const mainStreet = intersection.mainStreetPriority ? situation.plan?.coordinated : undefined;
  const view = { intersection, stage, expected, walks, mainStreet };
  const following = intersection.stages.filter(({ id }) => forced.some((one) => one.id === id));
  const next =
    forced.length > 0
      ? planNextStage({ ...view, limits: { holdS: 0, next: following } })
      : askRules(situation, view);
  return (forced.length > 0 ? forced : safe).find(({ id }) => id === next?.id);
};

/**
 * The planner gets no limits, because the phases end separately and a yellow trap may need a detour
 * from the stage order. The file's maximum therefore only ends gated service. That rule needs the time
 * for which a vehicle has waited, which only advance detectors give.
 */
const askRules = (situation: Situation, view: TrafficView): Stage | null => {
  const { map, status, greenSinceMs, advanceGroups } = situation;
  const { intersection, stage, expected } = view;
  const greens = Object.entries(createGreenTimes(intersection, stage)).map(([id, [green]]) => {
    const phases = map.groups.find((group) => group.id === id)?.protectedBy ?? [];
    const fromMs = Math.min(status.atMs, ...phases.flatMap((phase) => greenSinceMs[phase] ?? []));
    return [id, green ? [{ ...green, fromMs, sinceMs: fromMs }] : []] as const;
  });
  const history = { times: Object.fromEntries(greens), atMs: status.atMs };
  const lanes = expected.lanes.map((lane) =>
    lane.vehicles[0]?.groups.some((id) => advanceGroups.includes(id))
      ? lane
      : { ...lane, isDischarging: false },
  );
  return decideStage({ ...view, expected: { ...expected, lanes }, history }, () =>
    planNextStage(view),
  ).stage;
};

/**
 * The estimate presumes traffic where a detector is silent. Where the controller's settings silence
 * one, only a call counts.
 */
const listUncalledGroups = (situation: Situation): string[] => {
  const { map, status, callSinceMs, advanceGroups } = situation;
  const restricted = map.detectors.filter((one) => !callsAtOnce(one)).map(({ phase }) => phase);
  const wanted = [...status.greens, ...Object.keys(callSinceMs).map(Number)];
  const groupsOf = (phases: Numbers) => phases.flatMap((n) => listVehicleGroups(situation, n));
  const exempt = [...advanceGroups, ...groupsOf(wanted)];
  return groupsOf(restricted).filter((id) => !exempt.includes(id));
};

/** Adds a vehicle for each call that no detector explains, such as a recall or a locked call. */
const listUnseenCalls = (situation: Situation, { lanes }: TrafficEstimate) =>
  Object.entries(situation.callSinceMs).flatMap(([phase, sinceMs]) => {
    const own = listVehicleGroups(situation, Number(phase));
    const isSeen = lanes.some(({ vehicles }) =>
      vehicles.some(({ groups }) => groups.some((id) => own.includes(id))),
    );
    const waitedS = (situation.status.atMs - sinceMs) / 1000;
    const vehicle = { groups: own.slice(0, 1), etaS: 0, waitedS };
    return isSeen || own.length === 0 ? [] : [{ lane: `call ${phase}`, vehicles: [vehicle] }];
  });
