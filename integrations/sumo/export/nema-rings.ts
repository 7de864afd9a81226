/**
 * Fits the rings and barriers of a controller into those of SUMO, which has two rings, and in each two
 * phases on either side of one barrier. Its coordinated phases are the last ones before it.
 */
import type { ActuatedController, ActuatedPhase } from '../../synchro/actuation.ts';

type Ring = readonly ActuatedPhase[];
/** The phases of both rings between two barriers. Where one ring has none, both have the same. */
export type Side = readonly [Ring, Ring];

/** Why a controller has no counterpart in SUMO. */
export interface Misfit {
  readonly reason: string;
}

const NUMBER_MAX = 9;
export const IN_SIDE_MAX = 2;

/** The side of the coordinated phases first. */
export const sidesOf = (controller: ActuatedController): readonly [Side, Side] | Misfit => {
  const { phases, isCoordinated, referencePhases } = controller;
  const isReference = ({ number }: ActuatedPhase) => referencePhases.includes(number);
  const rings = distinct(phases.map(({ ring }) => ring));
  const filed = distinct(phases.map(({ barrier }) => barrier)).map((barrier) =>
    rings.map((ring) =>
      phases
        .filter((phase) => phase.barrier === barrier && phase.ring === ring)
        .sort((a, b) => a.position - b.position),
    ),
  );
  const sides = rings.length === 1 ? parted(filed.flat(2), isReference) : filed.map(withBothRings);
  const [one, other] = sides;
  const high = phases.find(({ number }) => number > NUMBER_MAX);
  if (high) return { reason: `SUMO’s phases have one digit, and it has a phase ${high.number}` };
  if (rings.length > 2) return { reason: `SUMO has two rings, and it has ${rings.length}` };
  if (sides.length > 2) return { reason: `SUMO has two barriers, and it has ${sides.length}` };
  if (!one || !other) return { reason: 'it has phases on one side of a barrier alone' };
  if ([one, other].flat().some(({ length }) => length > IN_SIDE_MAX)) {
    return { reason: 'SUMO has two phases of a ring between barriers, and it has more' };
  }
  if (!isCoordinated) return [one, other];
  const [first, second] = other.flat().some(isReference) ? [other, one] : [one, other];
  const [follower] = first.flatMap((ring) => {
    const place = ring.findIndex(isReference);
    return place < 0 ? [] : ring.slice(place + 1);
  });
  return follower
    ? {
        reason: `SUMO coordinates the last phases before a barrier, and phase ${follower.number} follows one`,
      }
    : [first, second];
};

/** Nothing runs beside a single ring, so its barriers may stand anywhere. */
const parted = (ring: Ring, isReference: (phase: ActuatedPhase) => boolean): Side[] => {
  const from = Math.max(0, ring.findIndex(isReference));
  const [first, ...others] = [...ring.slice(from), ...ring.slice(0, from)];
  if (!first || others.length === 0) return [];
  return [
    [[first], [first]],
    [others, others],
  ];
};

const withBothRings = ([one = [], other = []]: readonly Ring[]): Side => [
  one.length > 0 ? one : other,
  other.length > 0 ? other : one,
];

const distinct = (numbers: readonly number[]): number[] =>
  [...new Set(numbers)].sort((a, b) => a - b);
