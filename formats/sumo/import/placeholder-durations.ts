/**
 * Handles programs whose phases last for hours, so that only a TraCI script ever switches them.
 * Control by sensors needs their stages but not their green times, so these are replaced. A yellow,
 * a red or a minimum green is a safety time, which only the user may change.
 */

import { formatList } from '../../../protocol/list-text.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import { measureRunS } from '../programs/phase-runs.ts';
import { type ConvertedLight, convertLight } from './convert-light.ts';
import { classifyPhases } from './phase-classes.ts';
import { RED_CLEARANCE_S_MAX } from './signal-times.ts';

/** The longest cycle and the longest green that a district file allows. */
const CYCLE_S_MAX = 3600;
const GREEN_S_MAX = 600;
const REPLACED_GREEN_S = 30;

/** Converts a light, and replaces its placeholder greens if only they prevent the import. */
export const convertWithoutPlaceholders: typeof convertLight = (light, roads, options) => {
  const original = convertLight(light, roads, options);
  const program = original.phases[0]?.program;
  const keepsTimes =
    (options.keepsExistingTimes && !options.replacesPlaceholders) ||
    original.description.control === 'fixed';
  if (!hasLongCycle(original) || keepsTimes || !program || program.ringPhases) return original;
  const placeholders = listPlaceholders(original);
  if (placeholders.some(({ greenS }) => greenS === undefined)) return original;
  const phases = program.phases.map((phase, k) => ({
    ...phase,
    durationS: placeholders.find(({ number }) => number === k)?.greenS ?? phase.durationS,
  }));
  const programs = light.programs.map((one) => (one.id === program.id ? { ...one, phases } : one));
  const replaced = convertLight({ ...light, programs }, roads, options);
  if (hasLongCycle(replaced)) return original;
  const changes = placeholders.map(
    ({ number, durationS, greenS }) => `phase ${number} gets ${greenS} s for ${durationS} s`,
  );
  const message =
    `has greens that are taken as placeholders: ${formatList(changes)}; ` +
    'give them real durations before you compare anything with this program';
  const place = `${light.id} program ${program.id}`;
  return { ...replaced, warnings: [{ place, message }, ...replaced.warnings] };
};

/** Names the durations that are too long for a district file, and the remedy. */
export const describeLongPhases = (converted: ConvertedLight): string | undefined => {
  const safetyTimes = listPlaceholders(converted).filter(({ greenS }) => greenS === undefined);
  if (safetyTimes.length > 0) {
    const list = safetyTimes.map(({ state, durationS }) => `${state} for ${durationS} s`);
    return (
      `shows ${formatList(list)}, and a yellow, a clearance or a minimum green is never replaced; ` +
      'shorten the duration (and any minDur) of each such phase in its <tlLogic>'
    );
  }
  if (!hasLongCycle(converted)) return undefined;
  const phases = converted.phases.map(({ phase }) => phase);
  return (
    `has a cycle of ${measureRunS(phases, [...phases.keys()])} s; ` +
    `shorten the phases in its <tlLogic> to at most ${CYCLE_S_MAX} s in total`
  );
};

/** Lists those of the lights at which SUMO would run placeholders. */
export const listPlaceholderLights = (
  { programs }: Pick<SumoNetwork, 'programs'>,
  lights: readonly string[],
): string[] => {
  const running = new Map(programs.map((program) => [program.light, program]));
  return lights.filter((light) => {
    const { type, phases = [] } = running.get(light) ?? {};
    return (
      type === 'static' &&
      phases.length > 1 &&
      phases.some(({ durationS }) => durationS > GREEN_S_MAX)
    );
  });
};

const hasLongCycle = ({ description: { programs = [] } }: ConvertedLight): boolean =>
  programs.some(({ timetable }) => (timetable?.cycleS ?? 0) > CYCLE_S_MAX);

/** Lists the phases that are too long to be meant. `greenS` is the replacement, if there is one. */
const listPlaceholders = ({ phases, description }: ConvertedLight) => {
  const classes = phases[0] ? classifyPhases(phases[0].program, description.groups) : [];
  const minGreensS = description.groups.map(({ minGreenS }) => minGreenS);
  return phases.flatMap(({ number, phase: { state, durationS }, isTransition, lit }) => {
    const isChange = isTransition || lit.size === 0;
    if (durationS <= (isChange ? RED_CLEARANCE_S_MAX : GREEN_S_MAX)) return [];
    const minS = classes[number]?.minS ?? durationS;
    const greenS = minS < durationS ? Math.max(REPLACED_GREEN_S, minS, ...minGreensS) : undefined;
    return [{ number, state, durationS, greenS }];
  });
};
