/**
 * Generates the baseline programs that SUMO runs by itself: the network's programs as they are
 * (`filed`), with fixed times (`sumo-fixed`), or with gap-based actuation (`sumo-actuated`). They
 * get the same amber and red clearance times as the other control modes in a comparison. They are
 * written to an additional file, because SUMO runs the program that it loads last.
 */

import type { SumoNetwork } from './network/sumo-network.ts';
import { withCrossingMinimums } from './programs/crossing-minimums.ts';
import { flattenRings, unrollRings } from './programs/nema.ts';
import { listRuns, measureRunS } from './programs/phase-runs.ts';
import { formatProgramFile } from './programs/program-file.ts';
import { withRedAmber } from './programs/red-amber.ts';
import {
  ACTUATED_TYPES,
  isYellow,
  orderPhases,
  type SumoPhase,
  type SumoProgram,
} from './programs/signal-programs.ts';
import { withoutUncalledCrossings } from './programs/uncalled-crossings.ts';

export const BASELINE_CONTROLS = ['sumo-fixed', 'sumo-actuated', 'filed'] as const;
export type BaselineControl = (typeof BASELINE_CONTROLS)[number];

export const isBaselineControl = (control: string): control is BaselineControl =>
  BASELINE_CONTROLS.some((baseline) => baseline === control);

/** Minimum and maximum duration of an actuated green (`minDur`, `maxDur`). */
const MIN_DURATION_S = 5;
const MAX_DURATION_S = 50;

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
  /** The lights at which `filed` gets these times, because Greenwave does. Default: all. */
  readonly timedLights?: readonly string[] | undefined;
}

/** Formats the additional file for one baseline control mode. */
export const formatBaselinePrograms = (
  { programs }: Pick<SumoNetwork, 'programs'>,
  { control, amberS, redClearanceS = 0, timedLights }: BaselineTiming,
): string => {
  const keepsTimes = amberS === undefined && redClearanceS === 0;
  if (control === 'filed' && keepsTimes) return formatProgramFile([]);
  // Actuation and new change intervals need one green phase and one yellow phase for each stage.
  const toSequence = control === 'sumo-fixed' && keepsTimes ? unrollRings : flattenRings;
  const lights = new Map<string, SumoProgram>();
  // If a traffic light has several programs, SUMO runs the last one.
  for (const program of programs.map(withoutUncalledCrossings)) {
    if (control === 'filed' && timedLights?.includes(program.light) === false) continue;
    if (!program.type.startsWith('rail_'))
      lights.set(program.light, toSequence(orderPhases(withCrossingMinimums(program))));
  }
  const type = control === 'sumo-actuated' ? 'actuated' : 'static';
  const baselinePrograms = [...lights.values()].map((program): SumoProgram => {
    const { light, offsetS, phases, params } = program;
    const keepsActuation = control === 'filed' && ACTUATED_TYPES.includes(program.type);
    const isAmber = withRedAmber(program).phases.map(hasYellow);
    const timedPhases = phases.flatMap((phase, k) => {
      const previous = phases.at(k - 1) as SumoPhase;
      const { clearance, adjusted } = applyChangeIntervals(previous, phase, {
        amberS: isAmber[k] ? amberS : undefined,
        redClearanceS,
      });
      const isActuatedGreen =
        type === 'actuated' && !hasYellow(adjusted) && /[gG]/.test(adjusted.state);
      const { durationS, state, minS, maxS } = adjusted;
      const bounds = isActuatedGreen ? computeBounds(program, k) : {};
      const ownBounds = keepsActuation && !hasYellow(adjusted) && { minS, maxS };
      return [...clearance, { durationS, state, ...bounds, ...ownBounds }];
    });
    return {
      light,
      id: 'greenwave',
      type,
      offsetS,
      phases: timedPhases,
      ...(keepsActuation && { type: program.type, ...(params && { params }) }),
    };
  });
  return formatProgramFile(baselinePrograms);
};

/**
 * Returns the limits of an actuated phase. The phases of a green share its stated minimum in
 * proportion to their durations. No phase shrinks if only the program protects a crossing.
 */
const computeBounds = ({ phases, stated }: SumoProgram, k: number) => {
  const durationS = measureRunS(phases, [k]);
  const sharesS = (stated?.minGreensS ?? []).flatMap((minGreenS, link) =>
    [/g/i, /G/]
      .flatMap((green) => listRuns(phases, ({ state }) => green.test(state[link] ?? '')))
      .filter((run) => run.includes(k))
      .map((run) => Math.ceil((minGreenS * durationS) / measureRunS(phases, run))),
  );
  const minS = Math.max(MIN_DURATION_S, ...sharesS, stated?.uncovered?.length ? durationS : 0);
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
