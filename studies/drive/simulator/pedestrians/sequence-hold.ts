/**
 * Serves push buttons in a program that runs its phases in sequence. The last phase of the parallel
 * green is prolonged until the pedestrian clearance is over. A fixed-time program then shortens the
 * following greens until it is back in step, as Greenwave's fixed-time control does.
 */
import { MIN_GREEN_S } from '../../../../formats/sumo/import/phase-classes.ts';
import { measureRunS } from '../../../../formats/sumo/programs/phase-runs.ts';
import type { SumoProgram } from '../../../../formats/sumo/programs/signal-programs.ts';
import type { TraciClient } from '../../../../formats/sumo/traci/client.ts';
import { get, setTrafficLight } from '../../../../formats/sumo/traci/commands.ts';
import type { LightPhase, LightProgram } from '../../../../formats/sumo/traci/value-types.ts';
import { trafficLight } from '../../../../formats/sumo/traci/variables.ts';
import { type ProgramHold, showsGreen } from './program-hold.ts';

interface SequenceOptions {
  /** The program that states the crossings. A baseline may run another one. */
  readonly program: SumoProgram;
  readonly running: LightProgram;
  readonly stepS: number;
}

const STATIC_TYPE = 0;

export const createSequenceHold = (
  client: TraciClient,
  { program, running: { type, phases }, stepS }: SequenceOptions,
): ProgramHold => {
  const { light, stated } = program;
  const isFixed = type === STATIC_TYPE;
  const measureSpareS = ({ state, durationS }: LightPhase): number => {
    if (!state.includes('G') || /[yu]/i.test(state)) return 0;
    const minimumsS = (stated?.minGreensS ?? []).filter((_, link) => state[link] === 'G');
    return Math.max(0, durationS - Math.max(MIN_GREEN_S, ...minimumsS));
  };
  let lateS = 0;
  let adjustedPhase: number | undefined;
  return {
    computeRecallWalkS: ({ walkS, neededS, phases: own }) =>
      walkS + (isFixed ? Math.max(0, measureRunS(program.phases, own) - neededS) : 0),
    mayStartWalk: async () => false,
    listCommands: async (states, nowS) => {
      const held = states.filter(({ holdUntilS }) => holdUntilS > nowS);
      if (held.length === 0 && lateS === 0) return [];
      const [index, plannedS] = await Promise.all([
        client.request(get(trafficLight, 'phase', light)),
        client.request(get(trafficLight, 'nextSwitchS', light)),
      ]);
      const phase = phases[index];
      const next = phases[phase?.next[0] ?? (index + 1) % phases.length];
      if (!phase || !next) return [];
      const spareS = index === adjustedPhase ? 0 : Math.min(lateS, measureSpareS(phase));
      adjustedPhase = index;
      const ending = held.filter(
        ({ crossing }) => showsGreen(phase.state, crossing) && !showsGreen(next.state, crossing),
      );
      // SUMO switches at the start of the step into which a time falls.
      const clearS = ending.map(({ holdUntilS }) => stepS * Math.ceil(holdUntilS / stepS));
      const endS = Math.max(plannedS - spareS, ...clearS);
      if (endS === plannedS) return [];
      if (isFixed) lateS = Math.max(0, lateS + endS - plannedS);
      return [setTrafficLight(light, 'phaseDurationS', endS - nowS)];
    },
  };
};
