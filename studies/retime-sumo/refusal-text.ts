/** Says where a program breaks a timing rule, and what to do about it. */
import type { ConvertedLight } from '../../formats/sumo/import/convert-light.ts';
import { modToMs } from '../../formats/sumo/import/program-greens.ts';
import type { SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { sumOf } from '../../protocol/arithmetic.ts';

/** Phases count from 0 as in SUMO, and as in the warnings of the import. */
export const namePhase = (index: number, state = ''): string => `phase ${index} (${state})`;

/** `problem` names the signal group at fault before any other. */
export const describeBrokenRule = (
  problem: string,
  { course }: ConvertedLight,
  { phases }: SumoProgram,
): string => {
  const group = problem
    .split(/[\s,;:]+/)
    .find((word) => course.shown.some((one) => one.group === word));
  const lengthOf = ({ parts }: (typeof course.shown)[number]) =>
    sumOf(parts.map(({ fromS, untilS }) => untilS - fromS));
  const own = course.shown
    .filter((one) => one.group === group)
    .sort((a, b) => lengthOf(a) - lengthOf(b));
  const green = own.find(({ isCut }) => isCut) ?? own[0];
  if (!green)
    return `it breaks a timing rule: ${problem}; greenwave import --as-filed lists its faults`;
  const endS = modToMs(green.parts.at(-1)?.untilS ?? 0, course.cycleS) || course.cycleS;
  const durationsS = phases.map(({ durationS }) => durationS);
  const index = durationsS.findIndex((_, k) => sumOf(durationsS.slice(0, k + 1)) >= endS - 1e-3);
  const phase = namePhase(index, phases[index]?.state);
  return green.isCut
    ? `${group} loses its protection without a yellow after ${phase}; give it g instead of G there, or add a yellow and a red`
    : `it breaks a timing rule at the end of ${phase}: ${problem}; lengthen that green, or the yellow and red after it`;
};
