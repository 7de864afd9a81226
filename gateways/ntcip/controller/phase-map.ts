/**
 * Relates an intersection of a district file to the phases of its controller.
 *
 * A signal group with a `number` is that vehicle or pedestrian phase. Default numbers are never
 * used, because they are positions in a list. A group named `overlapA`, `overlapB` and so on is that
 * overlap. Any other group, such as a permissive turn, follows the phases with which the stages
 * always show it.
 */
import type { Lamp, Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { NumberedIntersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { isUnreviewed } from '../../../protocol/district/review-mark.ts';
import { opposingPairsOf } from '../../../protocol/district/signal-rules.ts';
import type { Configuration, Detector, Phase } from './configuration.ts';
import { NOT_FLASH } from './objects.ts';
import type { Numbers, Status } from './status.ts';

export interface MappedGroup {
  readonly id: string;
  readonly isPedestrian: boolean;
  /** The group's own phase. */
  readonly phase: number | undefined;
  readonly overlap: number | undefined;
  /** The phases that give the group a protected green, and a permissive one. */
  readonly protectedBy: Numbers;
  readonly permittedBy: Numbers;
}

export interface MappedStage {
  readonly id: string;
  readonly phases: Numbers;
}

/** A yellow trap arises if the green of `phase` ends while `oncoming` stays green. */
export interface Trap {
  readonly phase: number;
  readonly oncoming: number;
  /** The phases in the ring of `phase` that could follow it beside `oncoming`. */
  readonly followers: Numbers;
}

export interface PhaseMap {
  readonly phases: readonly Phase[];
  readonly detectors: readonly Detector[];
  readonly groups: readonly MappedGroup[];
  readonly stages: readonly MappedStage[];
  readonly traps: readonly Trap[];
}

export const formatDetectorName = (number: number): string => `detector${number}`;

export const formatOverlapId = (number: number): string =>
  `overlap${number <= 26 ? String.fromCharCode(64 + number) : number}`;

export const createPhaseMap = (
  intersection: NumberedIntersection,
  { phases, overlaps, detectors }: Configuration,
): PhaseMap => {
  const overlapOf = (id: string) =>
    overlaps.find(({ number }) => formatOverlapId(number) === id)?.number;
  const phaseOf = (id: string) =>
    overlapOf(id) ? undefined : intersection.groups.find((group) => group.id === id)?.number;
  const phasesOf = ({ green }: Stage) =>
    [...new Set(green.flatMap((id) => phaseOf(id) ?? []))].sort((a, b) => a - b);
  const stages = [...intersection.stages, ...(intersection.adaptiveStages ?? [])];
  const findPhasesThatImply = (holds: (stage: Stage) => boolean) =>
    phases
      .map(({ number }) => number)
      .filter((phase) => {
        const own = stages.filter((stage) => phasesOf(stage).includes(phase));
        return own.length > 0 && own.every(holds);
      });
  const groups = intersection.groups.map(({ id, kind }): MappedGroup => {
    const phase = phaseOf(id);
    const implied = findPhasesThatImply(({ green }) => green.includes(id));
    const ringOf = (number?: number) => phases.find((one) => one.number === number)?.ring;
    // A phase of another ring may imply a group only because the file lists few stages.
    const protectedBy =
      phase === undefined ? implied : implied.filter((other) => ringOf(other) === ringOf(phase));
    const permittedBy = findPhasesThatImply((stage) => greenGroupsOf(stage).includes(id)).filter(
      (other) => !implied.includes(other),
    );
    const isPedestrian = kind === 'pedestrian';
    return { id, isPedestrian, phase, overlap: overlapOf(id), protectedBy, permittedBy };
  });
  const permissiveIn = (id: string) =>
    stages.filter(({ permissive }) => permissive?.includes(id)).flatMap(phasesOf);
  return {
    phases,
    detectors,
    groups,
    stages: stages.map((stage) => ({ id: stage.id, phases: phasesOf(stage) })),
    traps: listTrapPairs(intersection, { phases, groups }, permissiveIn).flatMap((pair) =>
      toTrap(phases, pair),
    ),
  };
};

/**
 * NTCIP does not tell which turns are permissive. Unless a reviewed file does, every through phase
 * is assumed to have one: those with even numbers, and those with a pedestrian signal. The pairs that
 * an unreviewed file states count too, because its through phases may have other numbers.
 */
const listTrapPairs = (
  intersection: NumberedIntersection,
  { phases, groups }: Pick<PhaseMap, 'phases' | 'groups'>,
  permissiveIn: (group: string) => Numbers,
): (readonly [number, number])[] => {
  const cross = (as: Numbers, bs: Numbers) => as.flatMap((a) => bs.map((b) => [a, b] as const));
  const opposing = opposingPairsOf(intersection);
  const stated = opposing.flatMap(([turn, oncoming]) => {
    const { head } = intersection.groups.find(({ id }) => id === turn) ?? {};
    if (head === 'flashingYellowArrow') return [];
    const permittedBy = groups.find(({ id }) => id === turn)?.permittedBy ?? [];
    const oncomingPhases = groups.find(({ id }) => id === oncoming)?.protectedBy ?? [];
    return cross(permittedBy.length > 0 ? permittedBy : permissiveIn(turn), oncomingPhases);
  });
  if (!isUnreviewed(intersection) && (intersection.opposing || opposing.length > 0)) return stated;
  const through = phases
    .filter(({ number, walkS }) => number % 2 === 0 || walkS > 0)
    .map(({ number }) => number);
  return [
    ...cross(through, through),
    ...stated.filter((pair) => !pair.every((phase) => through.includes(phase))),
  ];
};

const toTrap = (phases: readonly Phase[], [phase, oncoming]: readonly [number, number]): Trap[] => {
  const own = phases.find(({ number }) => number === phase);
  if (!own?.concurrent.includes(oncoming)) return [];
  const followers = phases
    .filter((one) => one !== own && one.ring === own.ring && one.concurrent.includes(oncoming))
    .map(({ number }) => number);
  return [{ phase, oncoming, followers }];
};

/** True if two different phases cannot be green together. */
export const areConflicting = ({ phases }: Pick<PhaseMap, 'phases'>, a: number, b: number) =>
  a !== b && !phases.find(({ number }) => number === a)?.concurrent.includes(b);

/** Lists the differences between the district file and the controller that rule out steering. */
export const findMismatches = (map: PhaseMap): string[] => {
  const { phases, groups, stages } = map;
  const isEnabled = (phase: number) => phases.some(({ number }) => number === phase);
  return [
    ...groups
      .filter(({ phase }) => phase !== undefined && !isEnabled(phase))
      .map(({ id, phase }) => `signal group ${id} has the number ${phase}, a disabled phase`),
    ...phases
      .filter(({ number }) => !stages.some((stage) => stage.phases.includes(number)))
      .map(({ number }) => `no stage has a green signal group with the number of phase ${number}`),
    ...stages.flatMap(({ id, phases: all }) => {
      if (all.length === 0) return [`stage ${id} has no green signal group with a number`];
      const own = all.filter(isEnabled);
      const isImpossible = own.some((a) => own.some((b) => areConflicting(map, a, b)));
      return isImpossible
        ? [`stage ${id} has phases that are not concurrent: ${own.join(', ')}`]
        : [];
    }),
  ];
};

/** Returns the stage that is green, if the green phases are exactly those of a stage. */
export const findGreenStage = ({ stages }: PhaseMap, greens: Numbers): MappedStage | undefined =>
  stages.find(
    ({ phases }) => phases.length === greens.length && phases.every((n) => greens.includes(n)),
  );

/** Returns the lamp states. The flashing colours are not reported, so flash is shown as red. */
export const toLamps = ({ groups }: PhaseMap, status: Status): Lamps => {
  const isFlashing = (status.flashStatus ?? NOT_FLASH) !== NOT_FLASH;
  return Object.fromEntries(
    groups.map((group) => {
      const flashing = group.isPedestrian ? 'dark' : 'flashingRed';
      return [group.id, isFlashing ? flashing : toLamp(group, status)];
    }),
  );
};

const toLamp = (group: MappedGroup, status: Status): Lamp => {
  const { overlap, phase, protectedBy, permittedBy } = group;
  const has = (lit: Numbers, own: Numbers) => own.some((number) => lit.includes(number));
  const show = (greens: Numbers, yellows: Numbers, own: Numbers): Lamp => {
    if (has(greens, own)) return 'green';
    return has(yellows, own) ? 'amber' : 'red';
  };
  if (overlap !== undefined) return show(status.overlapGreens, status.overlapYellows, [overlap]);
  if (group.isPedestrian) {
    return show(status.walks, status.pedClears, phase === undefined ? protectedBy : [phase]);
  }
  const lamp = show(status.greens, status.yellows, [...protectedBy, ...(phase ? [phase] : [])]);
  if (lamp !== 'red') return lamp;
  const permissive = show(status.greens, status.yellows, permittedBy);
  return permissive === 'green' ? 'greenPermissive' : permissive;
};
