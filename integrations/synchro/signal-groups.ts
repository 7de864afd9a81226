/**
 * Makes signal groups of a controller's movements: those of one approach that always have the same
 * phases share their lamps. What may be green together follows from rings and barriers.
 */
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { COMPASS, numbered } from '../../runtime/import/group-names.ts';
import { type Controller, HEADINGS, type Movement, type Phase, rounded } from './controllers.ts';

type NumberedGroup = NumberedIntersection['groups'][number];

/** A signal group with the phases in which its green is protected, and permissive. */
export interface Lamps {
  readonly group: NumberedGroup;
  readonly protectedBy: readonly number[];
  readonly permittedBy: readonly number[];
  /** None for pedestrians. */
  readonly movements: readonly Movement[];
}

/** The values of `Recall`; 0 is none. */
const RECALL = { minimum: 1, pedestrian: 2, maximum: 3 };

export const lampsOf = (controller: Controller): Lamps[] => {
  const vehicles = vehicleSets(controller);
  const walks = controller.phases.filter(({ walkS }) => walkS > 0);
  const names = numbered([
    ...vehicles.map(({ movements }) => vehicleName(movements, controller)),
    ...walks.map((phase) => walkName(phase, controller)),
  ]);
  const taken = new Set<number>();
  const groups = vehicles.map((set, k): Lamps => {
    const number = set.protectedBy.find((phase) => !taken.has(phase));
    if (number !== undefined) taken.add(number);
    return { ...set, group: vehicleGroup(names[k] ?? '', number, set, controller) };
  });
  const crossings = walks.map((phase, k): Lamps => {
    const id = names[vehicles.length + k] ?? '';
    return {
      group: walkGroup(id, phase),
      movements: [],
      protectedBy: [phase.number],
      permittedBy: [],
    };
  });
  return [...groups, ...crossings];
};

type LampSet = Omit<Lamps, 'group'>;

/**
 * A right turn that only yields, and a left turn without a signal of its own, have the same phases
 * as the traffic straight ahead: they share its lamps.
 */
const vehicleSets = ({ movements }: Controller): LampSet[] => {
  const sets = new Map<string, Movement[]>();
  for (const movement of movements) {
    const { node, heading, protectedBy, permittedBy } = movement;
    const phases = [...new Set([...protectedBy, ...permittedBy])].sort((a, b) => a - b);
    const key = `${node} ${heading} ${phases}`;
    sets.set(key, [...(sets.get(key) ?? []), movement]);
  }
  return [...sets.values()].map((alike) => {
    const own = [...new Set(alike.flatMap(({ protectedBy }) => protectedBy))];
    const others = [...new Set(alike.flatMap(({ permittedBy }) => permittedBy))];
    // Lamps without an arrow of their own are round: those who turn yield by law.
    if (own.length === 0) return { movements: alike, protectedBy: others, permittedBy: [] };
    const permittedBy = others.filter((phase) => !own.includes(phase));
    return { movements: alike, protectedBy: own, permittedBy };
  });
};

const vehicleGroup = (
  id: string,
  number: number | undefined,
  { protectedBy, movements }: LampSet,
  { phases, isCoordinated, movements: all }: Controller,
): NumberedGroup => {
  const own = phases.filter((phase) => protectedBy.includes(phase.number));
  const longest = (of: (phase: Phase) => number) => Math.max(...own.map(of));
  const minGreenS = longest((phase) => phase.minGreenS);
  const greenS = longest((phase) => phase.splitS - phase.amberS - phase.redClearanceS);
  const has = (recall: number) => own.some((phase) => phase.recall === recall);
  // The phases that a plan coordinates have a maximum recall, which is for the plan alone.
  const recall =
    has(RECALL.maximum) && !isCoordinated
      ? 'maximum'
      : has(RECALL.maximum) || has(RECALL.minimum)
        ? 'minimum'
        : undefined;
  return {
    id,
    kind: 'vehicle',
    ...(number !== undefined && { number }),
    minGreenS,
    maxGreenS: Math.max(minGreenS, rounded(greenS)),
    amberS: longest((phase) => phase.amberS),
    redClearanceS: longest((phase) => phase.redClearanceS),
    ...(recall && { recall }),
    movements: movements.map((movement) => ({
      link: all.indexOf(movement),
      from: `${movement.node}.${HEADINGS[movement.heading]}-${movement.from}`,
      to: `${movement.node}.${exitOf(movement)}-${movement.to}`,
      direction: movement.turn,
    })),
  };
};

/** People get their flashing time as amber, and the vehicles’ amber and clearance besides. */
const walkGroup = (id: string, phase: Phase): NumberedGroup => {
  const greenS = phase.splitS - phase.amberS - phase.redClearanceS - phase.leaveS;
  return {
    id,
    kind: 'pedestrian',
    number: phase.number,
    minGreenS: phase.walkS,
    maxGreenS: Math.max(phase.walkS, rounded(greenS)),
    amberS: Math.max(phase.leaveS, 1),
    redClearanceS: 0,
    ...(phase.recall === RECALL.pedestrian && { recall: 'minimum' as const }),
  };
};

/** Eighths of a turn, clockwise, from the arm where the traffic comes from to that where it goes. */
const EIGHTHS = { s: 4, l: 2, r: 6, t: 0 };

/** The arm at which a movement leaves the node, if its streets meet at right angles. */
export const exitOf = ({ heading, turn }: Movement): string =>
  COMPASS[(COMPASS.indexOf(HEADINGS[heading]) + EIGHTHS[turn]) % COMPASS.length] ?? '';

/** `S-sr`: from the south, straight ahead and right. Nodes but the first stand before it. */
const vehicleName = (movements: readonly Movement[], { id }: Controller): string => {
  const [first] = movements;
  if (!first) return '';
  const turns = [...'srlt'].filter((letter) => movements.some(({ turn }) => turn === letter));
  const name = `${HEADINGS[first.heading]}-${turns.join('')}`;
  return first.node === id ? name : `${first.node}.${name}`;
};

/** Crossings run along the traffic straight ahead that has their phase. */
const walkName = ({ number }: Phase, { movements }: Controller): string => {
  const along = movements
    .filter(({ turn, protectedBy }) => turn === 's' && protectedBy.includes(number))
    .map(({ heading }) => HEADINGS[heading]);
  return along.length > 0 ? `${[...new Set(along)].sort().join('')}-ped` : `ped${number}`;
};

/** Whether two phases may run at once: one of each ring, on the same side of the barriers. */
export const runTogether = (a: Phase, b: Phase): boolean =>
  a.number === b.number || (a.ring !== b.ring && a.barrier === b.barrier);

/** Which groups conflict, and which of them may be green together while the first yields. */
export const relationsOf = (lamps: readonly Lamps[], phases: readonly Phase[]) => {
  const byNumber = new Map(phases.map((phase) => [phase.number, phase]));
  const meet = (some: readonly number[], others: readonly number[]) =>
    some.some((a) =>
      others.some((b) => {
        const [one, other] = [byNumber.get(a), byNumber.get(b)];
        return one !== undefined && other !== undefined && runTogether(one, other);
      }),
    );
  const conflicts: [string, string][] = [];
  const yields: [string, string][] = [];
  lamps.forEach((a, k) => {
    for (const b of lamps.slice(k + 1)) {
      if (meet(a.protectedBy, b.protectedBy)) continue;
      const [one, other] = [a.group.id, b.group.id];
      const bothYield = meet(a.permittedBy, b.permittedBy);
      conflicts.push([one, other]);
      if (bothYield || meet(a.permittedBy, b.protectedBy)) yields.push([one, other]);
      if (bothYield || meet(b.permittedBy, a.protectedBy)) yields.push([other, one]);
    }
  });
  return { conflicts, yields };
};
