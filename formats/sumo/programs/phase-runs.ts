/** Finds consecutive phases of a cyclic program, such as those that make up one green. */
import type { SumoPhase } from './signal-programs.ts';

/** Returns the indices of each run of matching phases. A run that never ends is omitted. */
export const listRuns = <T>(phases: readonly T[], matches: (phase: T) => boolean): number[][] => {
  const isMatch = phases.map(matches);
  return isMatch.flatMap((isFirst, start) => {
    if (!isFirst || isMatch.at(start - 1)) return [];
    const run: number[] = [];
    for (let k = start; isMatch[k]; k = (k + 1) % phases.length) run.push(k);
    return [run];
  });
};

export const measureRunS = (
  phases: readonly Pick<SumoPhase, 'durationS'>[],
  run: readonly number[],
): number => Math.round(run.reduce((sum, k) => sum + (phases[k]?.durationS ?? 0), 0) * 1000) / 1000;

/** Returns infinity if the link is always or never green. */
export const findShortestGreenS = (phases: readonly SumoPhase[], link: number): number =>
  Math.min(
    ...listRuns(phases, ({ state }) => /g/i.test(state[link] ?? '')).map((run) =>
      measureRunS(phases, run),
    ),
  );
