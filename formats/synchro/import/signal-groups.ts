/**
 * Builds the signal groups of a controller: one for the movements of an approach that always show
 * the same indication, one for each crossing, and one for each dummy phase that holds all traffic.
 */

import { changeOf, selectPhases } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { RED_S_MIN } from '../../../protocol/district/cycle-greens.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { DEFAULT_MIN_RED_S } from '../../../protocol/district/signal-rules.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { numberDuplicates } from '../../import/group-names.ts';
import type { Controller } from '../utdf/controller.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import { defaultExitOf, HEADINGS, isLeftTurn, type Movement } from '../utdf/movements.ts';
import { areConcurrent, mayRingIdle, type Phase, RECALL } from '../utdf/phases.ts';
import { groupMovements, type MovementSet } from './movement-sets.ts';
import { buildTimeline, findRuns, type GroupPhases, type Timeline } from './timeline.ts';

type NumberedGroup = NumberedIntersection['groups'][number];

/** A signal group with its phases. Crossings and dummy phases have no movements. */
export interface PhasedGroup extends MovementSet {
  readonly group: NumberedGroup;
}

/** Minimum steady don't walk before conflicting traffic starts (MUTCD 2009, figure 4E-2). */
const BUFFER_MIN_S = 3;
/** Minimum green and amber of a dummy phase. A district file does not allow 0 s. */
const DUMMY_TIME_MIN_S = 0.5;

/** Returns the phases that time a signal group: the protected ones, if it has any. */
export const timingPhasesOf = ({ protectedBy, permittedBy }: GroupPhases): readonly number[] =>
  protectedBy.length > 0 ? protectedBy : permittedBy;

/** Names the approach of a movement, such as `1.W-10` for the west leg of node 1, from node 10. */
export const approachNameOf = ({ node, heading, from }: Movement): string =>
  `${node}.${HEADINGS[heading]}-${from}`;

export const buildSignalGroups = memoise((controller: Controller): readonly PhasedGroup[] => {
  const timeline = buildTimeline(controller);
  const sets = groupMovements(controller);
  const walks = controller.phases.filter(({ walkS }) => walkS > 0);
  const names = numberDuplicates([
    ...sets.map(({ movements }) => vehicleGroupName(movements, controller)),
    ...walks.map((phase) => pedestrianGroupName(phase, controller)),
  ]);
  const numbers = assignPhaseNumbers(sets);
  const vehicles = sets.map((set, k): PhasedGroup => {
    const number = numbers.get(set);
    const label = { id: names[k] ?? '', kind: 'vehicle' as const, ...(number && { number }) };
    return { ...set, group: { ...label, ...describeVehicleGroup(set, controller, timeline) } };
  });
  const crossings = walks.map((phase, k) =>
    withPhase(phase, buildPedestrianGroup(names[sets.length + k] ?? '', phase, controller)),
  );
  const served = [...vehicles, ...crossings];
  if (served.length === 0) return [];
  const dummies = findHoldPhases(timeline, served);
  return [...served, ...dummies.map((phase) => withPhase(phase, buildDummyGroup(phase)))];
});

const withPhase = ({ number }: Phase, group: NumberedGroup): PhasedGroup => ({
  group,
  movements: [],
  protectedBy: [number],
  permittedBy: [],
});

/**
 * Gives each phase number to one signal group. Groups with a single phase take precedence over
 * overlaps, and through movements over turns.
 */
const assignPhaseNumbers = (sets: readonly MovementSet[]): Map<MovementSet, number> => {
  const rank = ({ protectedBy, movements }: MovementSet) =>
    2 * protectedBy.length + (movements.some(({ turn }) => turn === 's') ? 0 : 1);
  const numbers = new Map<MovementSet, number>();
  for (const set of sets.toSorted((a, b) => rank(a) - rank(b))) {
    const number = set.protectedBy.find((phase) => ![...numbers.values()].includes(phase));
    if (number !== undefined) numbers.set(set, number);
  }
  return numbers;
};

/**
 * True if a phase never gets more than its split. A coordinated phase, and one with `InhibitMax`,
 * also get the time that others leave. A pretimed phase has no maximum.
 */
export const limitsGreen = ({ control, referencePhases }: Controller, phase: Phase): boolean =>
  control === 'actuated' ||
  (control === 'coordinated' &&
    !referencePhases.includes(phase.number) &&
    !phase.isForcedOffByClock);

/** A signal group with several phases gets the longest of their times. */
const describeVehicleGroup = (set: MovementSet, controller: Controller, timeline: Timeline) => {
  const numbers = timingPhasesOf(set);
  const own = selectPhases(controller.phases, numbers);
  const longest = (getValue: (phase: Phase) => number) => Math.max(...own.map(getValue));
  const minGreenS = longest((phase) => phase.minGreenS);
  const amberS = longest((phase) => phase.amberS);
  const redClearanceS = longest((phase) => phase.redClearanceS);
  const greensS = findRuns(timeline, { protectedBy: numbers, permittedBy: [] }).map((run) =>
    roundToMs(sumSplits(run.protectedIntervals) - amberS - redClearanceS),
  );
  // A protected turn is red only for its red clearance before its permissive green starts.
  const returnsAtOnce = set.protectedBy.length > 0 && set.permittedBy.length > 0;
  const redS = returnsAtOnce ? Math.max(RED_S_MIN, redClearanceS) : DEFAULT_MIN_RED_S;
  const passagesS = own.flatMap(({ gapS }) => gapS ?? []);
  const permissiveAmberS = Math.max(
    ...selectPhases(controller.phases, set.permittedBy).map((phase) => phase.amberS),
  );
  const hasArrows = returnsAtOnce && set.movements.every(({ turn }) => turn !== 's');
  const maxGreenS = Math.max(minGreenS, ...greensS);
  // An overlap has no maximum of its own. That of a protected-permitted left turn limits its arrow.
  const isPhase = own.length === 1 && (!returnsAtOnce || set.movements.every(isLeftTurn));
  const isStated = isPhase && own.every((phase) => limitsGreen(controller, phase));
  return {
    ...(hasArrows && { head: 'fiveSection' as const }),
    minGreenS,
    maxGreenS,
    ...(!isStated && { assumedMaxGreenS: maxGreenS }),
    amberS,
    ...(permissiveAmberS > amberS && { permissiveAmberS }),
    redClearanceS,
    minRedS: Math.min(DEFAULT_MIN_RED_S, redS),
    ...(passagesS.length > 0 && { passageS: Math.max(...passagesS) }),
    ...(set.protectedBy.length > 0 && describeRecall(own)),
    ...(own.every((phase) => needsSingleEntry(set, phase, controller)) && { singleEntry: true }),
    movements: set.movements.map((movement) => ({
      link: controller.movements.indexOf(movement),
      from: approachNameOf(movement),
      to: `${movement.node}.${defaultExitOf(movement)}-${movement.to}`,
      direction: movement.turn,
    })),
  };
};

/** A turn needs no mark if its ring has a phase with dual entry, because that one is preferred anyway. */
const needsSingleEntry = ({ movements }: MovementSet, phase: Phase, { phases }: Controller) =>
  phase.isSingleEntry &&
  phases.some((other) => other !== phase && areConcurrent(phase, other)) &&
  (movements.some(({ turn }) => turn === 's') || mayRingIdle(phases, phase));

/**
 * An overlap is on maximum recall only if all its phases are, because it would otherwise extend its
 * actuated phases too. Pedestrian recall also calls the vehicle phase.
 */
const describeRecall = (phases: readonly Phase[]): Pick<NumberedGroup, 'recall'> => {
  if (phases.every(({ recall }) => recall === RECALL.maximum)) return { recall: 'maximum' };
  return phases.some(({ recall }) => recall !== RECALL.none) ? { recall: 'minimum' } : {};
};

/**
 * Builds a crossing. It is served in every cycle on pedestrian recall. It also is if it fits
 * into a phase that is pretimed, or on maximum recall without a push button, and if its phase is on
 * recall and serves no vehicles. Any other crossing runs on call.
 */
const buildPedestrianGroup = (
  id: string,
  phase: Phase,
  { control, movements }: Controller,
): NumberedGroup => {
  const { number, recall, walkS, flashingDontWalkS } = phase;
  const bufferS = Math.max(BUFFER_MIN_S, roundToMs(changeOf(phase)));
  const longestWalkS = roundToMs(phase.splitS - flashingDontWalkS - bufferS);
  const walksWithPhase = control === 'fixed' || (recall === RECALL.maximum && !phase.hasPushButton);
  const isExclusive = movements.every(
    ({ protectedBy, permittedBy }) => ![...protectedBy, ...permittedBy].includes(number),
  );
  const isRecalled =
    recall === RECALL.pedestrian ||
    recall === RECALL.restInWalk ||
    (walksWithPhase && longestWalkS >= walkS) ||
    (isExclusive && recall !== RECALL.none);
  return {
    id,
    kind: 'pedestrian',
    number,
    head: 'flashingDontWalk',
    minGreenS: walkS,
    maxGreenS: Math.max(walkS, longestWalkS),
    amberS: flashingDontWalkS,
    redClearanceS: bufferS,
    minRedS: DEFAULT_MIN_RED_S,
    ...(isRecalled ? { recall: 'minimum' } : { onCall: true }),
    ...(recall === RECALL.restInWalk && { restInWalk: true }),
  };
};

/** Returns the phases during which no signal group is green, such as a hold for a tram. */
const findHoldPhases = (timeline: Timeline, served: readonly GroupPhases[]): Phase[] => {
  const used = new Set(served.flatMap((one) => [...one.protectedBy, ...one.permittedBy]));
  const holds = timeline.filter(({ phases }) => phases.every(({ number }) => !used.has(number)));
  return [...new Set(holds.flatMap(({ phases }) => phases))];
};

/**
 * Builds a signal group without movements for a dummy phase, as in a NEMA controller. Longer
 * intergreens would hold all traffic too, but at every change, and even if the phase is not called.
 * The minimum green protects nobody, so it is limited to the split.
 */
const buildDummyGroup = (phase: Phase): NumberedGroup => {
  const { number, redClearanceS, gapS } = phase;
  const amberS = Math.max(DUMMY_TIME_MIN_S, phase.amberS);
  const greenS = Math.max(DUMMY_TIME_MIN_S, roundToMs(phase.splitS - amberS - redClearanceS));
  return {
    id: `phase${number}`,
    kind: 'vehicle',
    number,
    minGreenS: Math.max(DUMMY_TIME_MIN_S, Math.min(phase.minGreenS, greenS)),
    maxGreenS: greenS,
    amberS,
    redClearanceS,
    ...(gapS !== undefined && { passageS: gapS }),
    ...(phase.recall === RECALL.none ? { skipWhenEmpty: true } : describeRecall([phase])),
  };
};

/**
 * Names a vehicle signal group, such as `S-sr` for straight and right from the south. The node id
 * is prefixed if it differs from the controller id.
 */
const vehicleGroupName = (movements: readonly Movement[], { id }: Controller): string => {
  const [first] = movements;
  if (!first) return '';
  const turns = [...'srlt'].filter((turnCode) => movements.some(({ turn }) => turn === turnCode));
  const name = `${HEADINGS[first.heading]}-${turns.join('')}`;
  return first.node === id ? name : `${first.node}.${name}`;
};

/**
 * Names a pedestrian signal group after the parallel through movements that have the same phase.
 */
const pedestrianGroupName = ({ number }: Phase, { movements }: Controller): string => {
  const parallel = movements
    .filter(({ turn, protectedBy }) => turn === 's' && protectedBy.includes(number))
    .map(({ heading }) => HEADINGS[heading]);
  return parallel.length > 0 ? `${[...new Set(parallel)].sort().join('')}-ped` : `ped${number}`;
};
