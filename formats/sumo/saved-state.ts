/**
 * Reads the saved state from which a scenario starts (`load-state`). The state determines the begin
 * time, unless the configuration has one, and the position of each signal program in its cycle.
 */
import { mod } from '../../protocol/arithmetic.ts';
import { type Element, readNumberAttribute, readTextAttribute } from './io/element.ts';
import { orderPhases, type SumoProgram } from './programs/signal-programs.ts';

interface ProgramState {
  readonly light: string;
  readonly id: string;
  readonly phase: number;
  /** The time that has elapsed in the phase. */
  readonly elapsedS: number;
}

export interface SavedState {
  timeS: number;
  /** Vehicles that left before the state was saved. SUMO includes them in its totals. */
  endedVehicles: number;
  readonly programs: ProgramState[];
}

/** Adds an element of a state file to `state`. */
export const readStateElement = (state: SavedState, element: Element): void => {
  if (element.name === 'snapshot') state.timeS = readNumberAttribute(element, 'time');
  if (element.name === 'delay') state.endedVehicles = readNumberAttribute(element, 'end');
  if (element.name !== 'tlLogic') return;
  const duration = readNumberAttribute(element, 'duration');
  state.programs.push({
    light: readTextAttribute(element, 'id'),
    id: readTextAttribute(element, 'programID'),
    phase: readNumberAttribute(element, 'phase'),
    // SUMO 1.15 writes an integer number of milliseconds. A formatted time is in seconds.
    elapsedS: /^\d+$/.test(readTextAttribute(element, 'duration')) ? duration / 1000 : duration,
  });
};

/** Returns the programs with the offsets at which they continue from the state at `beginS`. */
export const resumePrograms = (
  programs: readonly SumoProgram[],
  state: SavedState,
  beginS: number,
): SumoProgram[] =>
  programs.map((program) => {
    const saved = state.programs.find(
      ({ light, id }) => light === program.light && id === program.id,
    );
    const current = saved && program.phases[saved.phase];
    const { phases } = orderPhases(program);
    // The phases of a NEMA program run in parallel, so their sum is no position in the cycle.
    if (!current || !phases.includes(current) || program.type === 'NEMA') return program;
    const sum = (list: typeof phases) => list.reduce((total, one) => total + one.durationS, 0);
    const cycleS = sum(phases);
    const positionS =
      sum(phases.slice(0, phases.indexOf(current))) + Math.min(saved.elapsedS, current.durationS);
    return cycleS > 0 ? { ...program, offsetS: mod(beginS - positionS, cycleS) } : program;
  });
