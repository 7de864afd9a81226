/**
 * Generates the baseline programs that SUMO runs by itself: the network's programs as they are
 * (`filed`), with fixed times (`sumo-fixed`), or with gap-based actuation (`sumo-actuated`). They
 * get the same amber and red clearance times as the other control modes in a comparison. They are
 * written to an additional file, because SUMO runs the program that it loads last.
 */

import type { SumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { withCrossingMinimums } from '../../../formats/sumo/programs/crossing-minimums.ts';
import { flattenRings, unrollRings } from '../../../formats/sumo/programs/nema.ts';
import { listRuns, measureRunS } from '../../../formats/sumo/programs/phase-runs.ts';
import { formatProgramFile } from '../../../formats/sumo/programs/program-file.ts';
import { withRedAmber } from '../../../formats/sumo/programs/red-amber.ts';
import {
  ACTUATED_TYPES,
  isYellow,
  orderPhases,
  type SumoPhase,
  type SumoProgram,
} from '../../../formats/sumo/programs/signal-programs.ts';
import { withoutUncalledCrossings } from '../../../formats/sumo/programs/uncalled-crossings.ts';

export const BASELINE_CONTROLS = ['sumo-fixed', 'sumo-actuated', 'filed'] as const;
export type BaselineControl = (typeof BASELINE_CONTROLS)[number];

export const isBaselineControl = (control: string): control is BaselineControl =>
  BASELINE_CONTROLS.some((baseline) => baseline === control);

/** Minimum and maximum duration of an actuated green (`minDur`, `maxDur`). */
const MIN_DURATION_S = 5;
const MAX_DURATION_S = 50;
/** A shorter phase at the start of a green only staggers the starts within one stage change. */
const STAGE_S_MIN = 4;

/** The control mode of a benchmark baseline, with its amber and red clearance times. */
export interface BaselineTiming {
  readonly control: BaselineControl;
  /** Duration of every amber. Default: the value in the network. */
  readonly amberS?: number | undefined;
  /**
   * The red clearance to insert between an amber and the next green if the network has none. The
   * next green is shortened by this time, so that the cycle length is unchanged and the signals
   * stay coordinated.
   */
  readonly redClearanceS?: number;
  /** The minimum duration of an actuated green, unless the program states a longer one. */
  readonly minGreenS?: number | undefined;
  /** The lights that get the amber and the red clearance, because Greenwave's do. Default: all. */
  readonly timedLights?: readonly string[] | undefined;
  /** The lights to which `control` applies. The others run as under `filed`. Default: all. */
  readonly replacedLights?: readonly string[] | undefined;
}

/** Formats the additional file for one baseline control mode. */
export const formatBaselinePrograms = (
  { programs }: Pick<SumoNetwork, 'programs'>,
  { timedLights, replacedLights, ...timing }: BaselineTiming,
): string =>
  formatProgramFile(
    listRunningPrograms(programs).flatMap((program) =>
      buildProgram(withoutUncalledCrossings(program), {
        ...timing,
        ...(replacedLights?.includes(program.light) === false && { control: 'filed' }),
        ...(timedLights?.includes(program.light) === false && {
          amberS: undefined,
          redClearanceS: 0,
        }),
      }),
    ),
  );

/** If a traffic light has several programs, SUMO runs the last one. */
const listRunningPrograms = (programs: readonly SumoProgram[]): SumoProgram[] => {
  const forRoads = programs.filter(({ type }) => !type.startsWith('rail_'));
  return [...new Map(forRoads.map((program) => [program.light, program])).values()];
};

/** An actuated program has fixed times too if none of its phases has a range of durations. */
export const listFixedTimeLights = ({ programs }: Pick<SumoNetwork, 'programs'>): string[] =>
  listRunningPrograms(programs)
    .filter(({ type, phases }) =>
      ACTUATED_TYPES.includes(type) ? !phases.some(isVariable) : type === 'static',
    )
    .map(({ light }) => light);

const isVariable = ({ minS, maxS, rules }: SumoPhase): boolean =>
  minS !== maxS || rules !== undefined;

/** Returns no program if the existing one needs no change. */
const buildProgram = (
  existing: SumoProgram,
  { control, amberS, redClearanceS = 0, minGreenS = MIN_DURATION_S }: BaselineTiming,
): SumoProgram[] => {
  const keepsTimes = amberS === undefined && redClearanceS === 0;
  if (control === 'filed' && keepsTimes) return [];
  // Actuation and new change intervals need one green phase and one yellow phase for each stage.
  const toSequence = control === 'sumo-fixed' && keepsTimes ? unrollRings : flattenRings;
  const sequence = toSequence(orderPhases(withCrossingMinimums(existing)));
  const program = control === 'sumo-actuated' ? mergeRepeatedPhases(sequence) : sequence;
  const { light, offsetS, phases, params } = program;
  const keepsActuation = control !== 'sumo-fixed' && ACTUATED_TYPES.includes(program.type);
  const actuated = control === 'sumo-actuated' ? listMainPhases(phases) : [];
  const isAmber = withRedAmber(program).phases.map(hasYellow);
  const timedPhases = phases.flatMap((phase, k) => {
    const previous = phases.at(k - 1) as SumoPhase;
    const { clearance, adjusted } = applyChangeIntervals(previous, phase, {
      amberS: isAmber[k] ? amberS : undefined,
      redClearanceS,
    });
    const { durationS, state, minS, maxS } = adjusted;
    const ownBounds = keepsActuation && !hasYellow(adjusted) && { minS, maxS };
    const bounds = actuated.includes(k) ? computeBounds(program, k, minGreenS) : ownBounds;
    return [...clearance, { durationS, state, ...bounds }];
  });
  return [
    {
      light,
      id: 'greenwave',
      type: control === 'sumo-actuated' ? 'actuated' : 'static',
      offsetS,
      phases: timedPhases,
      ...(control === 'filed' &&
        keepsActuation && { type: program.type, ...(params && { params }) }),
    },
  ];
};

/** Joins consecutive fixed phases with one state, which would otherwise add up to a long minimum. */
const mergeRepeatedPhases = (program: SumoProgram): SumoProgram => {
  const { phases } = program;
  if (ACTUATED_TYPES.includes(program.type)) return program;
  const merged = phases.flatMap((phase, k) => {
    const run = listRuns(phases, ({ state }) => state === phase.state).find((one) =>
      one.includes(k),
    );
    if (!run || hasYellow(phase)) return phase;
    return run[0] === k ? { ...phase, durationS: measureRunS(phases, run) } : [];
  });
  return { ...program, phases: merged };
};

/** Returns the phases of each green of a link, and those of each protected green. */
const listGreenRuns = (phases: readonly SumoPhase[], link: number): number[][] =>
  [/g/i, /G/].flatMap((green) => listRuns(phases, ({ state }) => green.test(state[link] ?? '')));

/**
 * Returns the first phase of each green that is no part of a stage change. Any other phase may be a
 * clearance for vehicles or pedestrians, even if some links are green in it.
 */
const listMainPhases = (phases: readonly SumoPhase[]): number[] =>
  [...(phases[0]?.state ?? '')]
    .flatMap((_, link) => listGreenRuns(phases, link))
    .flatMap((run) => {
      const steady = run.filter((k) => !hasYellow(phases[k] as SumoPhase));
      return steady.find((k) => measureRunS(phases, [k]) >= STAGE_S_MIN) ?? steady.slice(0, 1);
    });

/**
 * Returns the limits of an actuated phase. The phases of a green share its stated minimum in
 * proportion to their durations. No phase shrinks if only the program protects a crossing.
 */
const computeBounds = ({ phases, stated }: SumoProgram, k: number, leastS: number) => {
  const durationS = measureRunS(phases, [k]);
  const sharesS = (stated?.minGreensS ?? []).flatMap((minGreenS, link) =>
    listGreenRuns(phases, link)
      .filter((run) => run.includes(k))
      .map((run) => Math.ceil((minGreenS * durationS) / measureRunS(phases, run))),
  );
  const minS = Math.max(leastS, ...sharesS, stated?.uncovered?.length ? durationS : 0);
  return { minS, maxS: Math.max(MAX_DURATION_S, minS) };
};

/**
 * Applies the amber time to a yellow phase, or inserts a red clearance phase before a green that
 * follows a yellow.
 */
const applyChangeIntervals = (
  previous: SumoPhase,
  phase: SumoPhase,
  { amberS, redClearanceS }: { amberS: number | undefined; redClearanceS: number },
): { readonly clearance: SumoPhase[]; readonly adjusted: SumoPhase } => {
  const { durationS, state } = phase;
  if (hasYellow(phase)) {
    return { clearance: [], adjusted: { ...phase, durationS: amberS ?? durationS } };
  }
  /** A turn that changes from permissive to protected green also needs red clearance. */
  const turnsGreen = (linkState: string, link: number) => {
    const previousState = previous.state[link] ?? 'r';
    return linkState === 'G'
      ? previousState !== 'G'
      : linkState === 'g' && !/g/i.test(previousState);
  };
  const needsClearance = hasYellow(previous) && [...state].some(turnsGreen) && redClearanceS > 0;
  if (!needsClearance) return { clearance: [], adjusted: phase };
  const remainingS = Math.max(durationS - redClearanceS, Math.min(durationS, MIN_DURATION_S));
  const red = previous.state.replaceAll(/y/gi, 'r');
  return {
    clearance: [{ durationS: redClearanceS, state: red }],
    adjusted: { ...phase, durationS: remainingS },
  };
};

const hasYellow = ({ state }: SumoPhase): boolean => [...state].some(isYellow);
