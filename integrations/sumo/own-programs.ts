/**
 * Writes the programs that SUMO runs by itself, as a baseline for comparisons: those of the network
 * as they are timed there (`fixed`), or with greens that SUMO ends by gaps (`actuated`). They get
 * the same amber and red clearance as all other controls of a comparison. They are written as an
 * additional file, because SUMO uses the program that it reads last.
 */
import { withoutRings } from './nema.ts';
import { programFile } from './program-file.ts';
import { inOrder, isYellow, type SumoPhase, type SumoProgram } from './signal-programs.ts';
import type { SumoNetwork } from './sumo-network.ts';

export const OWN_CONTROLS = ['sumo-fixed', 'sumo-actuated'] as const;
export type OwnControl = (typeof OWN_CONTROLS)[number];

/** Bounds of a green that SUMO ends by gaps. In seconds. */
const MIN_DURATION_S = 5;
const MAX_DURATION_S = 50;

/** The control, and how changes are timed. */
export interface OwnTimes {
  readonly control: OwnControl;
  /** The length of every amber; by default as in the network. In seconds. */
  readonly amberS?: number | undefined;
  /**
   * Red between an amber and the next green, where the network has none. It is taken from that
   * green, because programs stay coordinated only while they keep their cycle. In seconds.
   */
  readonly redClearanceS?: number;
}

/** The additional file of one control. */
export const ownProgramsFile = (
  { programs }: Pick<SumoNetwork, 'programs'>,
  { control, amberS, redClearanceS = 0 }: OwnTimes,
): string => {
  const lights = new Map<string, SumoProgram>();
  // Of several programs of a light, SUMO runs the last.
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

/** A phase with its amber, or after the clearance of the groups that had amber before it. */
const timed = (
  before: SumoPhase,
  phase: SumoPhase,
  { amberS, redClearanceS }: { amberS: number | undefined; redClearanceS: number },
): { readonly clearance: SumoPhase[]; readonly own: SumoPhase } => {
  const { durationS, state } = phase;
  if (hasYellow(phase)) {
    return { clearance: [], own: { ...phase, durationS: amberS ?? durationS } };
  }
  /** A turn that changes from permissive to protected green needs the clearance too. */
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
