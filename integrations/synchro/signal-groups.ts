/**
 * Builds signal groups from a controller's movements. Movements of one approach that have the same
 * phases share a signal group. Compatibility between signal groups is derived from rings and
 * barriers.
 */
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { COMPASS, numberDuplicates } from '../../runtime/import/group-names.ts';
import { type Controller, HEADINGS, type Movement, type Phase, roundToMs } from './controllers.ts';

type NumberedGroup = NumberedIntersection['groups'][number];

/** A signal group with its protected and permitted phases. */
export interface PhasedGroup {
  readonly group: NumberedGroup;
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
  /** The movements that the signal group controls. Empty for a pedestrian signal group. */
  readonly movements: readonly Movement[];
}

/** The values of the UTDF record `Recall`. 0 means no recall. */
const RECALL = { minimum: 1, pedestrian: 2, maximum: 3 };

export const buildSignalGroups = (controller: Controller): PhasedGroup[] => {
  const vehicles = groupMovements(controller);
  const walks = controller.phases.filter(({ walkS }) => walkS > 0);
  const names = numberDuplicates([
    ...vehicles.map(({ movements }) => vehicleGroupName(movements, controller)),
    ...walks.map((phase) => pedestrianGroupName(phase, controller)),
  ]);
  const taken = new Set<number>();
  const groups = vehicles.map((set, k): PhasedGroup => {
    const number = set.protectedBy.find((phase) => !taken.has(phase));
    if (number !== undefined) taken.add(number);
    return { ...set, group: buildVehicleGroup(names[k] ?? '', number, set, controller) };
  });
  const crossings = walks.map((phase, k): PhasedGroup => {
    const id = names[vehicles.length + k] ?? '';
    return {
      group: buildPedestrianGroup(id, phase),
      movements: [],
      protectedBy: [phase.number],
      permittedBy: [],
    };
  });
  return [...groups, ...crossings];
};

type MovementSet = Omit<PhasedGroup, 'group'>;

/**
 * Groups movements by approach and phases. A permitted-only right turn, or a left turn without its
 * own signal, has the same phases as the through movement and shares its signal group.
 */
const groupMovements = ({ movements }: Controller): MovementSet[] => {
  const sets = new Map<string, Movement[]>();
  for (const movement of movements) {
    const { node, heading, protectedBy, permittedBy } = movement;
    const phases = [...new Set([...protectedBy, ...permittedBy])].sort((a, b) => a - b);
    const key = `${node} ${heading} ${phases}`;
    sets.set(key, [...(sets.get(key) ?? []), movement]);
  }
  return [...sets.values()].map((members) => {
    const own = [...new Set(members.flatMap(({ protectedBy }) => protectedBy))];
    const others = [...new Set(members.flatMap(({ permittedBy }) => permittedBy))];
    // A signal group without a protected phase shows a circular green, on which turning traffic
    // yields by law.
    if (own.length === 0) return { movements: members, protectedBy: others, permittedBy: [] };
    const permittedBy = others.filter((phase) => !own.includes(phase));
    return { movements: members, protectedBy: own, permittedBy };
  });
};

const buildVehicleGroup = (
  id: string,
  number: number | undefined,
  { protectedBy, movements }: MovementSet,
  { phases, isCoordinated, movements: all }: Controller,
): NumberedGroup => {
  const own = phases.filter((phase) => protectedBy.includes(phase.number));
  const longest = (getValue: (phase: Phase) => number) => Math.max(...own.map(getValue));
  const minGreenS = longest((phase) => phase.minGreenS);
  const greenS = longest((phase) => phase.splitS - phase.amberS - phase.redClearanceS);
  const hasRecall = (recall: number) => own.some((phase) => phase.recall === recall);
  // Import a coordinated phase with minimum recall. The file specifies maximum recall for such a
  // phase only because it is coordinated.
  const recall =
    hasRecall(RECALL.maximum) && !isCoordinated
      ? 'maximum'
      : hasRecall(RECALL.maximum) || hasRecall(RECALL.minimum)
        ? 'minimum'
        : undefined;
  return {
    id,
    kind: 'vehicle',
    ...(number !== undefined && { number }),
    minGreenS,
    maxGreenS: Math.max(minGreenS, roundToMs(greenS)),
    amberS: longest((phase) => phase.amberS),
    redClearanceS: longest((phase) => phase.redClearanceS),
    ...(recall && { recall }),
    movements: movements.map((movement) => ({
      link: all.indexOf(movement),
      from: `${movement.node}.${HEADINGS[movement.heading]}-${movement.from}`,
      to: `${movement.node}.${defaultExitOf(movement)}-${movement.to}`,
      direction: movement.turn,
    })),
  };
};

/**
 * Builds a pedestrian signal group. Its amber time is the flashing don't walk time. Its maximum
 * green is the split minus the flashing don't walk, vehicle amber and red clearance times.
 */
const buildPedestrianGroup = (id: string, phase: Phase): NumberedGroup => {
  const greenS = phase.splitS - phase.amberS - phase.redClearanceS - phase.flashingDontWalkS;
  return {
    id,
    kind: 'pedestrian',
    number: phase.number,
    minGreenS: phase.walkS,
    maxGreenS: Math.max(phase.walkS, roundToMs(greenS)),
    amberS: Math.max(phase.flashingDontWalkS, 1),
    redClearanceS: 0,
    ...(phase.recall === RECALL.pedestrian && { recall: 'minimum' as const }),
  };
};

/**
 * The clockwise angle from a movement's approach leg to its exit leg, in multiples of 45 degrees.
 */
const EIGHTHS = { s: 4, l: 2, r: 6, t: 0 };

/**
 * Returns the compass direction of a movement's exit leg, assuming that streets meet at right
 * angles.
 */
export const defaultExitOf = ({ heading, turn }: Movement): string =>
  COMPASS[(COMPASS.indexOf(HEADINGS[heading]) + EIGHTHS[turn]) % COMPASS.length] ?? '';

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

/**
 * True if two phases can run concurrently: they are in different rings on the same side of the
 * barrier.
 */
export const areConcurrent = (a: Phase, b: Phase): boolean =>
  a.number === b.number || (a.ring !== b.ring && a.barrier === b.barrier);

/**
 * Computes the pairs of conflicting signal groups, and the pairs that may be green together
 * provided that the first group yields to the second.
 */
export const computeConflicts = (lamps: readonly PhasedGroup[], phases: readonly Phase[]) => {
  const byNumber = new Map(phases.map((phase) => [phase.number, phase]));
  const overlap = (some: readonly number[], others: readonly number[]) =>
    some.some((a) =>
      others.some((b) => {
        const [one, other] = [byNumber.get(a), byNumber.get(b)];
        return one !== undefined && other !== undefined && areConcurrent(one, other);
      }),
    );
  const conflicts: [string, string][] = [];
  const yields: [string, string][] = [];
  lamps.forEach((a, k) => {
    for (const b of lamps.slice(k + 1)) {
      if (overlap(a.protectedBy, b.protectedBy)) continue;
      const [one, other] = [a.group.id, b.group.id];
      const bothYield = overlap(a.permittedBy, b.permittedBy);
      conflicts.push([one, other]);
      if (bothYield || overlap(a.permittedBy, b.protectedBy)) yields.push([one, other]);
      if (bothYield || overlap(b.permittedBy, a.protectedBy)) yields.push([other, one]);
    }
  });
  return { conflicts, yields };
};
