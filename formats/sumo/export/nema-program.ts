/**
 * Converts the timing of an actuated controller to a SUMO program of type NEMA
 * (https://sumo.dlr.de/docs/Simulation/NEMA.html), which reproduces the controller's gap-out
 * behaviour.
 */

import { roundToMs } from '../../../protocol/arithmetic.ts';
import { buildSignalGroups } from '../../synchro/import/signal-groups.ts';
import type { ActuatedController, ActuatedPhase } from '../../synchro/utdf/actuation.ts';
import type { FittedLight } from '../match/fit-district.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import type { SumoPhase, SumoProgram } from '../programs/signal-programs.ts';
import type { StatedCrossing } from '../programs/stated-times.ts';
import {
  type BarrierGroup,
  buildBarrierGroups,
  RING_PHASES_MAX,
  type UnsupportedController,
} from './nema-rings.ts';
import { computePhaseStates } from './phase-states.ts';

/** Values of the UTDF `Recall` field; 0 means no recall. */
const RECALL = { minimum: 1, pedestrian: 2, maximum: 3, restInWalk: 4 };

export interface NemaProgram {
  readonly program: Omit<SumoProgram, 'id'>;
  /** Warnings about differences between the exported SUMO program and the original controller. */
  readonly remarks: readonly string[];
}

/**
 * Returns the NEMA program for a traffic light, or the reason why SUMO cannot simulate that traffic
 * light's controller.
 */
export const buildNemaProgram = (
  fitted: FittedLight,
  controller: ActuatedController,
  network: Pick<SumoNetwork, 'edges' | 'connections'>,
): NemaProgram | UnsupportedController => {
  const { isPretimed, isCoordinated, phases, nodes } = controller;
  if (isPretimed) return { reason: 'the controller is pretimed' };
  if (nodes.length > 1) return { reason: 'the controller also operates another traffic light' };
  const sides = buildBarrierGroups(controller);
  if ('reason' in sides) return sides;
  const lamps = buildSignalGroups(controller);
  const isKnown = (id: string) => lamps.some(({ group }) => group.id === id);
  const unknownHead = [...fitted.heads.values()].find((head) => head && !isKnown(head.group));
  if (unknownHead) return { reason: `the UTDF file has no signal group ${unknownHead.group}` };
  const redS = computeRedClearances(sides);
  const greenS = (phase: ActuatedPhase) =>
    roundToMs(phase.splitS - phase.amberS - (redS.get(phase.number) ?? 0));
  const phaseWithoutGap = phases.find(({ gapS }) => gapS === undefined);
  if (phaseWithoutGap)
    return { reason: `phase ${phaseWithoutGap.number} has no VehExt in the UTDF file` };
  const shortPhase = phases.find((phase) => greenS(phase) < phase.minGreenS);
  if (shortPhase)
    return { reason: `the minimum green of phase ${shortPhase.number} exceeds its split` };
  const { states, unseen } = computePhaseStates(fitted, phases, lamps, network.connections);
  const findCrossing = ({ number }: ActuatedPhase) =>
    lamps.find(({ group }) => group.kind === 'pedestrian' && group.number === number)?.group;
  const isOnCall = (phase: ActuatedPhase) => !findCrossing(phase) || findCrossing(phase)?.onCall;
  const crossings = phases.flatMap((phase, k) =>
    describeCrossing(phase, k, findCrossing(phase)?.id).map((one) =>
      isOnCall(phase) ? { ...one, isOnCall: true as const } : one,
    ),
  );
  // SUMO's controller has no pedestrian intervals, so a crossing on recall is a minimum green.
  const recalledS = (phase: ActuatedPhase) =>
    isOnCall(phase) ? 0 : roundToMs(phase.walkS + phase.flashingDontWalkS);
  const program = {
    light: fitted.light.id,
    type: 'NEMA',
    offsetS: isCoordinated ? computeOffset(sides[0], controller) : 0,
    params: new Map([
      ...buildRingParams(sides, controller),
      ...buildRecallParams(controller, unseen),
      ...buildDetectorParams(fitted, controller, network),
    ]),
    ...(crossings.length > 0 && { stated: { crossings } }),
    phases: phases.map((phase): SumoPhase => {
      const { number, gapS = 0, amberS: yellowS, minGreenS } = phase;
      const [state, maxS] = [states.get(number) ?? '', greenS(phase)];
      return {
        durationS: maxS,
        state,
        maxS,
        // Give a phase without detectors a fixed duration, because SUMO otherwise prints a warning.
        minS: state.includes('G') ? Math.max(minGreenS, Math.min(recalledS(phase), maxS)) : maxS,
        nema: { name: `${number}`, yellowS, redS: redS.get(number) ?? 0, gapS },
      };
    }),
  };
  return { program, remarks: describeDifferences(phases, redS) };
};

const describeCrossing = (
  phase: ActuatedPhase,
  index: number,
  id = `ped${phase.number}`,
): StatedCrossing[] => {
  const { walkS, flashingDontWalkS: clearanceS } = phase;
  const neededS = roundToMs(walkS + clearanceS);
  return walkS > 0 ? [{ id, walkS, clearanceS, neededS, phases: [index] }] : [];
};

const describeDifferences = (
  phases: readonly ActuatedPhase[],
  redS: ReadonlyMap<number, number>,
): string[] => {
  const longer = phases.flatMap(({ number, redClearanceS }) => {
    const extraRedS = roundToMs((redS.get(number) ?? 0) - redClearanceS);
    if (extraRedS <= 0) return [];
    return `phase ${number} turns red ${extraRedS} s earlier, to cross the barrier together with the other ring`;
  });
  const gapReducedPhases = phases.filter((phase) => phase.isGapReduced).map(({ number }) => number);
  const gaps = `gap reduction is not exported for phases ${gapReducedPhases.join(', ')}`;
  return [...longer, ...(gapReducedPhases.length > 0 ? [gaps] : [])];
};

/**
 * Returns the red clearance of each phase. Phases that end at the same barrier get equal change
 * intervals, because SUMO 1.15 otherwise never crosses the barrier
 * (https://github.com/eclipse-sumo/sumo/issues/12989).
 */
const computeRedClearances = (sides: readonly BarrierGroup[]): Map<number, number> => {
  const reds = new Map(
    sides.flat(2).map(({ number, redClearanceS }) => [number, redClearanceS] as const),
  );
  for (const side of sides) {
    const ending = side.flatMap((ring) => ring.at(-1) ?? []);
    const changeS = Math.max(...ending.map((one) => one.amberS + one.redClearanceS));
    for (const { number, amberS } of ending) reds.set(number, roundToMs(changeS - amberS));
  }
  return reds;
};

type Params = readonly (readonly [key: string, value: string])[];

const buildRingParams = (
  [first, second]: readonly [BarrierGroup, BarrierGroup],
  { isCoordinated, cycleS }: ActuatedController,
): Params => {
  const ring = (ringIndex: 0 | 1) =>
    formatPhaseNumbers([...padRing(first[ringIndex]), ...padRing(second[ringIndex])]);
  const ending = (side: BarrierGroup) =>
    formatPhaseNumbers(side.flatMap((phases) => phases.at(-1)?.number ?? []));
  return [
    ['ring1', ring(0)],
    ['ring2', ring(1)],
    ['barrierPhases', ending(second)],
    ['barrier2Phases', ending(first)],
    ['coordinate-mode', `${isCoordinated}`],
    ['total-cycle-length', `${cycleS}`],
    ['controllerType', 'TS2'],
  ];
};

/** Pads a ring's phase list with 0, because SUMO locates the barrier by position in the ring. */
const padRing = (ring: BarrierGroup[0]): number[] => {
  const numbers = ring.map(({ number }) => number);
  return numbers.length < RING_PHASES_MAX ? [0, ...numbers] : numbers;
};

/**
 * Returns the recall parameters. A phase that serves a lane without vehicle detection gets minimum
 * recall, so that it is served in every cycle.
 */
const buildRecallParams = (
  { phases, referencePhases }: ActuatedController,
  unseen: readonly number[],
): Params => {
  const phasesWithRecall = (...recalls: readonly number[]) =>
    phases.filter(({ recall }) => recalls.includes(recall)).map(({ number }) => number);
  const minRecall = new Set([
    ...phasesWithRecall(RECALL.minimum, RECALL.pedestrian, RECALL.restInWalk),
    ...unseen,
  ]);
  const others = phases.filter(({ number }) => !referencePhases.includes(number));
  return [
    ['minRecall', formatPhaseNumbers([...minRecall].sort((a, b) => a - b))],
    ['maxRecall', formatPhaseNumbers(phasesWithRecall(RECALL.maximum))],
    // SUMO's force-off mode (fixed or floating) applies to the whole controller and cannot be set
    // per phase.
    ['fixForceOff', `${others.every((phase) => phase.isForcedOffByClock)}`],
  ];
};

/**
 * Returns the detector lengths, limited to the shortest lane. SUMO exits with an error if a
 * detector is longer than its lane.
 */
const buildDetectorParams = (
  { light }: FittedLight,
  { sensorsM }: ActuatedController,
  { edges }: Pick<SumoNetwork, 'edges'>,
): Params => {
  const lengthsM = light.signals.flatMap(({ movements }) =>
    movements.flatMap(({ from, fromLane }) => edges.get(from)?.lanes[fromLane]?.lengthM ?? []),
  );
  const formatLength = (requestedM: number) =>
    `${Math.min(requestedM, Math.floor(Math.min(...lengthsM)))}`;
  return [
    ['detector-length', formatLength(sensorsM.other)],
    ['detector-length-leftTurnLane', formatLength(sensorsM.left)],
  ];
};

/**
 * Computes the program offset. SUMO's cycle starts at the beginning of the first coordinated phase.
 */
const computeOffset = (side: BarrierGroup, { offsetS, cycleS }: ActuatedController): number => {
  const begins = side.flatMap((ring) => {
    const phase = ring.at(-1);
    const afterS = ring.slice(0, -1).reduce((sum, { splitS }) => sum + splitS, 0);
    return phase ? [{ afterS, startS: phase.startS }] : [];
  });
  const first = begins.reduce((a, b) => (b.afterS < a.afterS ? b : a));
  return roundToMs((first.startS + offsetS) % cycleS);
};

const formatPhaseNumbers = (numbers: readonly number[]): string => numbers.join(',');
