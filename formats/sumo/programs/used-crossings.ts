/** Finds the stated crossings that have pedestrians, and the green beside which each walks. */
import { findParallelLinks } from './crossing-minimums.ts';
import { measureRunS } from './phase-runs.ts';
import type { SumoProgram } from './signal-programs.ts';
import type { StatedCrossing } from './stated-times.ts';

export interface UsedCrossing extends StatedCrossing {
  readonly pedestriansPerHour: number;
  /** The parallel links. The green of the first shows when the crossing may walk. */
  readonly links: readonly [number, ...number[]];
}

/**
 * Omits a crossing without a parallel green, as in a pedestrian-only phase. A NEMA controller must
 * show that green in no other phase, because only the green tells which phase runs.
 */
export const listUsedCrossings = (program: SumoProgram): UsedCrossing[] =>
  (program.stated?.crossings ?? []).flatMap((crossing) => {
    const { pedestriansPerHour } = crossing;
    if (!pedestriansPerHour) return [];
    const others = [...program.phases.keys()].filter((k) => !crossing.phases.includes(k));
    const measureOtherGreenS = (link: number) =>
      measureRunS(
        program.phases,
        others.filter((k) => /g/i.test(program.phases[k]?.state[link] ?? '')),
      );
    const [first, ...rest] = findParallelLinks(program, crossing)
      .map(({ link }) => link)
      .filter((link) => program.type !== 'NEMA' || measureOtherGreenS(link) === 0)
      .sort((a, b) => measureOtherGreenS(a) - measureOtherGreenS(b));
    return first === undefined ? [] : { ...crossing, pedestriansPerHour, links: [first, ...rest] };
  });
