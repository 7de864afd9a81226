/**
 * Tells the greens of a program, which may become shorter, from its safety times.
 *
 * A SUMO program does not say what a phase is for, so a phase that could be a safety time is fixed:
 * a phase with amber or red-amber, a phase without a vehicle green, a brief phase, and a phase that
 * only lets traffic clear.
 */
import type { Group } from '../../../protocol/district/district.ts';
import { listRuns } from '../programs/phase-runs.ts';
import { type SumoPhase, type SumoProgram, withOffAsGreen } from '../programs/signal-programs.ts';

/** The minimum green of a phase without `minDur`. A shorter phase is part of a stage change. */
export const MIN_GREEN_S = 5;
/** A phase that starts no green may be a clearance interval, unless it is longer than this. */
const CLEARANCE_S_MAX = 10;
/** The walk interval of the MUTCD 2009, section 4E.06. */
export const WALK_S = 7;

/** The names of phases that time pedestrians or a clearance. */
const SAFETY_NAME = /walk|fdw|clear/i;

export const linksOf = ({ movements = [] }: Group): number[] =>
  movements.flatMap(({ link }) => link ?? []);

export const isGreen = (state: string, link: number): boolean => /[GgOo]/.test(state[link] ?? '');

interface PhaseClass {
  /** A phase starts a vehicle green, continues greens after others have ended, or is fixed. */
  readonly role: 'start' | 'continuation' | 'fixed';
  readonly minS: number;
}

const isTransition = ({ state }: SumoPhase): boolean => /[yu]/i.test(state);

export const classifyPhases = (program: SumoProgram, groups: readonly Group[]): PhaseClass[] => {
  const phases = program.phases.map((phase) => ({ ...phase, state: withOffAsGreen(phase.state) }));
  const at = (k: number) => phases.at(k % phases.length) as SumoPhase;
  const listGreens = (links: readonly number[], signal = /g/i) =>
    links.flatMap((link) => listRuns(phases, ({ state }) => signal.test(state[link] ?? '')));
  const walks = listGreens(groups.filter(({ kind }) => kind === 'pedestrian').flatMap(linksOf));
  // A signal that is always green says nothing about a phase.
  const links = groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .flatMap(linksOf)
    .filter((link) => phases.some(({ state }) => !isGreen(state, link)));
  const greens = listGreens(links);
  const runs = [...greens, ...listGreens(links, /G/)];
  // Groups often start a little apart, so a stage begins with the first long phase of a green.
  const isLong = (k: number) => !isTransition(at(k)) && at(k).durationS >= MIN_GREEN_S;
  const starts = new Set([...runs, ...walks].flatMap((run) => [run[0], run.find(isLong)]));
  const followsWalk = (k: number) => walks.some((walk) => at((walk.at(-1) ?? 0) + 1) === at(k));
  const isLocked = (k: number) => {
    const { minS = 0, maxS = Number.POSITIVE_INFINITY } = at(k);
    const isPedestrianClearance = followsWalk(k) && !runs.some(([first]) => first === k);
    return (
      isTransition(at(k)) ||
      minS >= maxS ||
      isPedestrianClearance ||
      !greens.some((run) => run.includes(k))
    );
  };
  // Consecutive phases with one state often time a crossing that the network does not show. In an
  // exported program, which states its crossings, the start of the cycle may divide a phase.
  const repeatsState = (k: number) =>
    at(k).state === at(k - 1).state && !(program.stated && k % phases.length === 0);

  const classes = phases.map(({ durationS, minS, maxS, name = '' }, k): PhaseClass => {
    const fixed = { role: 'fixed', minS: durationS } as const;
    if (isLocked(k)) return fixed;
    const role = starts.has(k) || repeatsState(k) ? 'start' : 'continuation';
    const isBrief = role === 'start' ? durationS < MIN_GREEN_S : durationS <= CLEARANCE_S_MAX;
    if (isBrief && (minS === undefined || maxS === undefined)) return fixed;
    if (minS !== undefined) return { role, minS: Math.max(minS, Math.min(durationS, MIN_GREEN_S)) };
    if (repeatsState(k)) return fixed;
    const isWalk = repeatsState(k + 1);
    if (SAFETY_NAME.test(name) || (isWalk && durationS <= at(k + 1).durationS))
      return { role, minS: durationS };
    const startS = isWalk ? WALK_S : MIN_GREEN_S;
    return { role, minS: Math.min(durationS, role === 'start' ? startS : CLEARANCE_S_MAX) };
  });
  // A green that consists only of brief phases can still become longer.
  for (const run of greens.toSorted((a, b) => a.length - b.length)) {
    if (run.some((k) => classes[k]?.role !== 'fixed')) continue;
    const [k] = run
      .filter((one) => !isLocked(one) && !repeatsState(one))
      .sort((a, b) => at(b).durationS - at(a).durationS);
    if (k !== undefined) classes[k] = { role: 'start', minS: at(k).durationS };
  }
  return classes;
};
