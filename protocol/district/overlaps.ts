/**
 * Derives the overlaps of an intersection from the stages of a plan or program, because a district
 * file has no field for them. An overlap is green whenever one of its *parents* is, and at no other
 * time. A parent conflicts with all that its overlap conflicts with, and with more. That tells a right
 * turn from the left arrow that it accompanies, and both from the phases of another ring that merely
 * have the same split.
 *
 * A through movement with one green per cycle is never taken for an overlap, because stages do not
 * tell it from a phase that runs beside two phases of another ring.
 */
import { conflictsOf } from './check-intersection.ts';
import type { Group, Intersection, Stage } from './district.ts';
import { findThroughGroups } from './shared-faces.ts';

export interface Overlap {
  readonly id: string;
  readonly parents: readonly string[];
  /** False for a through movement. */
  readonly hasArrow: boolean;
  /** The overlap is permissive if all of these are green. Empty if it is never permissive. */
  readonly permittedBeside: readonly string[];
}

/** A vehicle group, with the planned stages that protect it and the groups that it conflicts with. */
interface Candidate {
  readonly group: Group;
  readonly stages: readonly Stage[];
  readonly foes: readonly Group[];
}

const isSubset = <T>(some: readonly T[], all: readonly T[]): boolean =>
  some.every((one) => all.includes(one));

/** Returns the overlaps of the stages that a plan or program runs, which are given in order. */
export const findOverlaps = (
  intersection: Pick<Intersection, 'groups' | 'conflicts' | 'yields'>,
  planned: readonly Stage[],
): Overlap[] => {
  const table = conflictsOf(intersection);
  const vehicles = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const candidates = vehicles
    .map((group) => ({
      group,
      stages: planned.filter(({ green }) => green.includes(group.id)),
      foes: vehicles.filter(({ id }) => !table.allows(group.id, false, id, false)),
    }))
    .filter(({ group, stages }) => stages.length > 0 && !group.onCall);
  const overlaps = candidates.filter((one) => {
    const covered = candidates.flatMap((other) => (mayBeParent(other, one) ? other.stages : []));
    const starts = planned.filter(
      (stage, k) => one.stages.includes(stage) && !one.stages.includes(planned.at(k - 1) ?? stage),
    );
    return isSubset(one.stages, covered) && (isTurn(one.group, planned) || starts.length > 1);
  });
  const phases = candidates.filter((one) => !overlaps.includes(one));
  return overlaps.map((overlap) => ({
    id: overlap.group.id,
    parents: selectParents(phases, overlap).map(({ group }) => group.id),
    hasArrow: isTurn(overlap.group, planned),
    permittedBeside: findPermittingGroups(vehicles, overlap.group, planned),
  }));
};

/** A group whose movements state no directions counts as a turn if it has a permissive green. */
const isTurn = ({ id, movements = [] }: Group, planned: readonly Stage[]): boolean =>
  movements.some(({ direction }) => direction !== undefined)
    ? movements.every(({ direction }) => direction !== 's')
    : planned.some(({ permissive }) => permissive?.includes(id));

const mayBeParent = (parent: Candidate, overlap: Candidate): boolean =>
  isSubset(parent.stages, overlap.stages) &&
  isSubset(overlap.foes, parent.foes) &&
  parent.foes.length > overlap.foes.length;

/** Leaves out the phases that only run beside a longer parent, or beside the turn's through signal. */
const selectParents = (phases: readonly Candidate[], overlap: Candidate): Candidate[] => {
  const possible = phases.filter((phase) => mayBeParent(phase, overlap));
  const isThrough = ({ group }: Candidate) => findThroughGroups([group], overlap.group).length > 0;
  const replaces = (one: Candidate, other: Candidate) =>
    isSubset(other.stages, one.stages) &&
    (one.stages.length > other.stages.length || (isThrough(one) && !isThrough(other)));
  return possible.filter((phase) => !possible.some((other) => replaces(other, phase)));
};

/** Returns the groups that accompany every permissive green of a turn: its through signal, if known. */
const findPermittingGroups = (groups: readonly Group[], turn: Group, planned: readonly Stage[]) => {
  const stages = planned.filter(({ permissive }) => permissive?.includes(turn.id));
  const beside = groups.filter(
    ({ id }) => stages.length > 0 && stages.every(({ green }) => green.includes(id)),
  );
  const through = findThroughGroups(beside, turn);
  return (through.length > 0 ? through : beside).map(({ id }) => id);
};

/**
 * Returns the stage with every arrow that lacks a parent changed to permissive or red, as in the
 * planned stages. Returns the same object if it has no such arrow.
 */
export const withPlannedArrows = (stage: Stage, overlaps: readonly Overlap[]): Stage => {
  const isProtected = (id: string) => stage.green.includes(id);
  const strays = overlaps.filter(
    ({ id, hasArrow, parents }) => hasArrow && isProtected(id) && !parents.some(isProtected),
  );
  if (strays.length === 0) return stage;
  const green = stage.green.filter((id) => strays.every((stray) => stray.id !== id));
  const permitted = strays.filter(
    ({ permittedBeside }) =>
      permittedBeside.length > 0 && permittedBeside.every((id) => green.includes(id)),
  );
  const permissive = [...(stage.permissive ?? []), ...permitted.map(({ id }) => id)];
  return { id: stage.id, green, ...(permissive.length > 0 && { permissive }) };
};
