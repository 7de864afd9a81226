/**
 * Generates the baseline programs that SUMO runs by itself: the network's programs with their
 * original timing (`sumo-fixed`), or with gap-based actuation (`sumo-actuated`). They get the same
 * amber and red clearance times as the other control modes in a comparison. They are written to an
 * additional file, because SUMO runs the program that it loads last.
 */
import { withoutRings } from './nema.ts';
import { programFile } from './program-file.ts';
import { inOrder, isYellow, type SumoPhase, type SumoProgram } from './signal-programs.ts';
import type { SumoNetwork } from './sumo-network.ts';

export const OWN_CONTROLS = ['sumo-fixed', 'sumo-actuated'] as const;
export type OwnControl = (typeof OWN_CONTROLS)[number];

/** Minimum and maximum duration of an actuated green (`minDur`, `maxDur`). */
const MIN_DURATION_S = 5;
const MAX_DURATION_S = 50;

/** The baseline control mode and its change intervals. */
export interface OwnTimes {
  readonly control: OwnControl;
  /** Duration of every amber. Default: the value in the network. */
  readonly amberS?: number | undefined;
  /**
   * Red clearance to insert between an amber and the next green if the network has none. It is
   * subtracted from that green, because programs stay coordinated only if their cycle length is
   * unchanged.
   */
  readonly redClearanceS?: number;
}

/** Formats the additional file for one baseline control mode. */
export const ownProgramsFile = (
  { programs }: Pick<SumoNetwork, 'programs'>,
  { control, amberS, redClearanceS = 0 }: OwnTimes,
): string => {
  const lights = new Map<string, SumoProgram>();
  // If a traffic light has several programs, SUMO runs the last one.
  for (const program of programs) {
    if (!program.type.startsWith('rail_'))
      lights.set(program.light, withoutRings(inOrder(program)));
  }
  const type = control === 'sumo-actuated' ? 'actuated' : 'static';
  const written = [...lights.values()].map(({ light, offsetS, phases }): SumoProgram => {
    const timedPhases = phases.flatMap((phase, k) => {
      const before = phases.at(k - 1) as SumoPhase;
      const { clearance, own } = timed(before, phase, { amberS, redClearanceS });
      const isEndedByGaps = type === 'actuated' && !hasYellow(own) && /[gG]/.test(own.state);
      const { durationS, state } = own;
      const bounds = isEndedByGaps ? { minS: MIN_DURATION_S, maxS: MAX_DURATION_S } : {};
      return [...clearance, { durationS, state, ...bounds }];
    });
    return { light, id: 'greenwave', type, offsetS, phases: timedPhases };
  });
  return programFile(written);
};

/**
 * Applies the amber time to a yellow phase, or inserts a red clearance phase before a green that
 * follows a yellow.
 */
const timed = (
  before: SumoPhase,
  phase: SumoPhase,
  { amberS, redClearanceS }: { amberS: number | undefined; redClearanceS: number },
): { readonly clearance: SumoPhase[]; readonly own: SumoPhase } => {
  const { durationS, state } = phase;
  if (hasYellow(phase)) {
    return { clearance: [], own: { ...phase, durationS: amberS ?? durationS } };
  }
  /** A turn that changes from permissive to protected green also needs red clearance. */
  const turnsGreen = (light: string, link: number) => {
    const was = before.state[link] ?? 'r';
    return light === 'G' ? was !== 'G' : light === 'g' && !/g/i.test(was);
  };
  const isCleared = hasYellow(before) && [...state].some(turnsGreen) && redClearanceS > 0;
  if (!isCleared) return { clearance: [], own: phase };
  const left = Math.max(durationS - redClearanceS, Math.min(durationS, MIN_DURATION_S));
  const red = before.state.replaceAll(/y/gi, 'r');
  return {
    clearance: [{ durationS: redClearanceS, state: red }],
    own: { ...phase, durationS: left },
  };
};

const hasYellow = ({ state }: SumoPhase): boolean => [...state].some(isYellow);
