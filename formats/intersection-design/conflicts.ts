/**
 * Finds the conflicts of a junction. Movements from different arms conflict unless the geometry
 * proves that they do not: they must leave by different arms, and their paths must stay apart.
 * Opposing far-side turns always conflict, because only a swept-path drawing can show that long
 * vehicles pass each other.
 */
import type { Conflict, ConflictPoint, Crossing, VehicleGroup } from './layout.ts';
import { distanceM, type JunctionMovement } from './paths.ts';
import { farTurnOf, type Site } from './site.ts';

export interface JunctionGroup extends VehicleGroup {
  readonly movements: readonly JunctionMovement[];
}

/** Paths whose centre lines come closer than the width of a car conflict. */
const SEPARATION_M_MIN = 2;
/** Paths that merge approach each other gradually. They meet where they first come this close. */
const MERGE_TOLERANCE_M = 0.5;

/** A conflict between two movements, with the distance to it along each. */
export interface Meeting {
  readonly first: JunctionMovement;
  readonly second: JunctionMovement;
  readonly firstM: number;
  readonly secondM: number;
  readonly verb: string;
}

const findMeeting = (first: JunctionMovement, second: JunctionMovement, site: Site): Meeting[] => {
  if (first.arm === second.arm) return [];
  const nearest = first.path.map(({ point, alongM: firstM }) => {
    const gapsM = second.path.map((other) => distanceM(point, other.point));
    const gapM = Math.min(...gapsM);
    return { gapM, firstM, secondM: second.path[gapsM.indexOf(gapM)]?.alongM ?? 0 };
  });
  const closestM = Math.min(...nearest.map(({ gapM }) => gapM));
  const isMerge = first.exit === second.exit;
  const isOpposingTurn =
    first.arm.opposite === second.arm.id &&
    [first, second].every(({ direction }) => direction === farTurnOf(site.side));
  if (!isMerge && !isOpposingTurn && closestM >= SEPARATION_M_MIN) return [];
  const reachM = closestM + (isMerge ? MERGE_TOLERANCE_M : 0);
  const { firstM = 0, secondM = 0 } = nearest.find(({ gapM }) => gapM <= reachM) ?? {};
  const crosses = closestM < MERGE_TOLERANCE_M ? 'crosses' : 'may touch';
  return [{ first, second, firstM, secondM, verb: isMerge ? 'merges with' : crosses }];
};

export const findMeetings = (a: JunctionGroup, b: JunctionGroup, site: Site): Meeting[] =>
  a.movements.flatMap((first) => b.movements.flatMap((second) => findMeeting(first, second, site)));

/** Returns the movements of a signal group that pass over a crossing. */
export const findPassing = ({ movements }: JunctionGroup, { arm }: Crossing): JunctionMovement[] =>
  movements.filter((movement) => movement.arm === arm || movement.exit === arm);

const formatRoute = ({ arm, exit }: JunctionMovement): string => `${arm.id} to ${exit.id}`;

export const findConflicts = (
  groups: readonly JunctionGroup[],
  crossings: readonly Crossing[],
  site: Site,
): { conflicts: Conflict[]; points: ConflictPoint[] } => {
  const conflicts: Conflict[] = [];
  const points: ConflictPoint[] = [];
  groups.forEach((a, k) => {
    for (const b of groups.slice(k + 1)) {
      const meetings = findMeetings(a, b, site);
      const example = meetings.find(({ verb }) => verb === 'crosses') ?? meetings[0];
      if (!example) continue;
      const reason = `${formatRoute(example.first)} ${example.verb} ${formatRoute(example.second)}`;
      conflicts.push({ pair: [a.id, b.id], reason });
      for (const { first, second, firstM, secondM } of meetings) {
        points.push(
          { ending: a.id, starting: b.id, movement: first, clearingM: firstM, enteringM: secondM },
          { ending: b.id, starting: a.id, movement: second, clearingM: secondM, enteringM: firstM },
        );
      }
    }
    for (const crossing of crossings) {
      const passing = findPassing(a, crossing);
      if (!passing[0]) continue;
      const reason = `${formatRoute(passing[0])} passes over the crossing`;
      conflicts.push({ pair: [a.id, crossing.id], reason });
      for (const movement of passing) {
        const { arm, lengthM } = movement;
        const clearingM = arm === crossing.arm ? arm.setbackM + site.crossingWidthM : lengthM;
        points.push({ ending: a.id, starting: crossing.id, movement, clearingM, enteringM: 0 });
      }
    }
  });
  return { conflicts, points };
};
