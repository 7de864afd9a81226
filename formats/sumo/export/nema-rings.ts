/**
 * Maps a controller's ring-and-barrier structure to SUMO's NEMA model, which has two rings with up
 * to two phases each on either side of the barrier. SUMO's coordinated phases are the last phases
 * before a barrier.
 */
import type { ActuatedController, ActuatedPhase } from '../../synchro/utdf/actuation.ts';

type Ring = readonly ActuatedPhase[];
/**
 * The phases of both rings between two barriers. A ring that has no phases between these barriers
 * is given a copy of the other ring's phases.
 */
export type BarrierGroup = readonly [Ring, Ring];

/** The reason why SUMO cannot run a controller. */
export interface UnsupportedController {
  readonly reason: string;
}

const PHASE_NUMBER_MAX = 9;
export const RING_PHASES_MAX = 2;

/** Returns the two barrier groups, starting with the one that contains the coordinated phases. */
export const buildBarrierGroups = (
  controller: ActuatedController,
): readonly [BarrierGroup, BarrierGroup] | UnsupportedController => {
  const { phases, isCoordinated, referencePhases } = controller;
  const isReference = ({ number }: ActuatedPhase) => referencePhases.includes(number);
  const rings = distinct(phases.map(({ ring }) => ring));
  const phasesByBarrier = distinct(phases.map(({ barrier }) => barrier)).map((barrier) =>
    rings.map((ring) =>
      phases
        .filter((phase) => phase.barrier === barrier && phase.ring === ring)
        .sort((a, b) => a.position - b.position),
    ),
  );
  const barrierGroups =
    rings.length === 1
      ? splitSingleRing(phasesByBarrier.flat(2), isReference)
      : phasesByBarrier.map(fillEmptyRing);
  const [one, other] = barrierGroups;
  const highPhase = phases.find(({ number }) => number > PHASE_NUMBER_MAX);
  if (highPhase)
    return {
      reason: `SUMO supports only single-digit phase numbers, but the controller has phase ${highPhase.number}`,
    };
  if (rings.length > 2)
    return { reason: `SUMO supports two rings, but the controller has ${rings.length}` };
  if (barrierGroups.length > 2)
    return { reason: `SUMO supports two barriers, but the controller has ${barrierGroups.length}` };
  if (!one || !other)
    return { reason: 'the controller has phases on only one side of the barrier' };
  if ([one, other].flat().some(({ length }) => length > RING_PHASES_MAX)) {
    return {
      reason: 'SUMO supports two phases per ring between barriers, but the controller has more',
    };
  }
  if (!isCoordinated) return [one, other];
  const [first, second] = other.flat().some(isReference) ? [other, one] : [one, other];
  const [follower] = first.flatMap((ring) => {
    const index = ring.findIndex(isReference);
    return index < 0 ? [] : ring.slice(index + 1);
  });
  return follower
    ? {
        reason:
          'SUMO requires coordinated phases to end at a barrier, ' +
          `but phase ${follower.number} follows a coordinated phase`,
      }
    : [first, second];
};

/**
 * Splits a single ring into two barrier groups. A single ring has no concurrent phases, so the
 * barrier can be placed anywhere.
 */
const splitSingleRing = (
  ring: Ring,
  isReference: (phase: ActuatedPhase) => boolean,
): BarrierGroup[] => {
  const from = Math.max(0, ring.findIndex(isReference));
  const [first, ...others] = [...ring.slice(from), ...ring.slice(0, from)];
  if (!first || others.length === 0) return [];
  return [
    [[first], [first]],
    [others, others],
  ];
};

const fillEmptyRing = ([one = [], other = []]: readonly Ring[]): BarrierGroup => [
  one.length > 0 ? one : other,
  other.length > 0 ? other : one,
];

const distinct = (numbers: readonly number[]): number[] =>
  [...new Set(numbers)].sort((a, b) => a - b);
