/**
 * Keeps the time of crossings that a program states but the network lacks. Nobody can call such a
 * crossing, so its time becomes the minimum green of the parallel links, as on pedestrian recall.
 * If no green covers it, as in a pedestrian-only phase, its phases are marked, and the import
 * gives it a signal group. The import first removes the crossings that are on call
 * (`on-call-crossings.ts`).
 */

import { roundToMs } from '../../../protocol/arithmetic.ts';
import { findShortestGreenS, listRuns, measureRunS } from './phase-runs.ts';
import type { SumoProgram } from './signal-programs.ts';
import type { StatedCrossing } from './stated-times.ts';

/** A minimum never exceeds the existing green, so that the program still runs. */
export const withCrossingMinimums = (program: SumoProgram): SumoProgram => {
  const { stated, phases } = program;
  if (!stated?.crossings) return program;
  const parallel = stated.crossings.flatMap((crossing) => findParallelLinks(program, crossing));
  const minGreensS = [...(phases[0]?.state ?? '')].map((_, link) =>
    Math.max(
      stated.minGreensS?.[link] ?? 0,
      ...parallel
        .filter((one) => one.link === link)
        .map((one) => Math.min(one.neededS, one.greenS)),
    ),
  );
  const uncovered = stated.crossings.filter((crossing) => !isCovered(program, crossing));
  const marked = phases.map((phase, k) => {
    const crossings = uncovered.filter((crossing) => crossing.phases.includes(k));
    return crossings.length > 0 ? { ...phase, crossings } : phase;
  });
  return { ...program, phases: marked, stated: { ...stated, minGreensS, uncovered } };
};

/** An overlap covers nothing if it is also green with traffic that stops for the crossing. */
export const isCovered = (program: SumoProgram, crossing: StatedCrossing): boolean => {
  const greens = program.phases.map(({ state }) =>
    [...state].flatMap((signal, link) => (/g/i.test(signal) ? link : [])),
  );
  const allowed = new Set(crossing.phases.flatMap((k) => greens[k] ?? []));
  return findParallelLinks(program, crossing).some(
    ({ link, greenS, neededS }) =>
      greenS >= neededS &&
      greens.every((links) => !links.includes(link) || links.every((one) => allowed.has(one))),
  );
};

/** Returns the links whose green matches the phases of a crossing best. Protected greens come first. */
export const findParallelLinks = (program: SumoProgram, crossing: StatedCrossing) => {
  const { phases } = program;
  const measureS = (matches: (state: string) => boolean) =>
    measureRunS(
      phases,
      crossing.phases.filter((k) => matches(phases[k]?.state ?? '')),
    );
  const listLinks = (signal: string) =>
    [...(phases[0]?.state ?? '')]
      .map((_, link) => ({
        link,
        sharedS: measureS((state) => state[link] === signal),
        greenS: measureGreenS(program, link),
        neededS: roundToMs(crossing.neededS - measureS((state) => state[link] === 'y')),
      }))
      .filter(({ sharedS, greenS }) => sharedS > 0 && Number.isFinite(greenS))
      .sort((a, b) => b.sharedS - a.sharedS);
  const links = ['G', 'g'].map(listLinks).find(({ length }) => length > 0) ?? [];
  return links.filter((one) => one.sharedS === links[0]?.sharedS);
};

/** Returns the shortest green of a link, or its shortest protected part. */
export const measureGreenS = ({ type, phases }: SumoProgram, link: number): number =>
  type === 'NEMA'
    ? Math.min(
        ...phases
          .filter(({ state }) => /g/i.test(state[link] ?? ''))
          .map(({ maxS, durationS }) => maxS ?? durationS),
      )
    : Math.min(
        findShortestGreenS(phases, link),
        ...listRuns(phases, ({ state }) => state[link] === 'G').map((run) =>
          measureRunS(phases, run),
        ),
      );
