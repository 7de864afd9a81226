/** What makes a program that SUMO runs serve the push buttons, which SUMO itself does not have. */
import type { UsedCrossing } from '../../../../formats/sumo/programs/used-crossings.ts';
import type { Command } from '../../../../formats/sumo/traci/commands.ts';

/** The state of a crossing after a step. Times are SUMO's. */
export interface CrossingState {
  readonly crossing: UsedCrossing;
  /** The pedestrians who have pressed the button. */
  waiting: string[];
  /** The start of the parallel green. Undefined while there is none. */
  greenFromS: number | undefined;
  walkUntilS: number;
  /** The end of the pedestrian clearance of the last call. */
  holdUntilS: number;
}

export interface ProgramHold {
  /** Returns the length of the walk that a crossing on recall has in every green. */
  computeRecallWalkS(crossing: UsedCrossing): number;
  /** True if a walk may start now, in the middle of its green. `links` is the light's state. */
  mayStartWalk(state: CrossingState, nowS: number, links: string): Promise<boolean>;
  /** Returns the commands that place the calls and hold the greens in the next step. */
  listCommands(states: readonly CrossingState[], nowS: number): Promise<Command<unknown>[]>;
}

export const showsGreen = (links: string, { links: [link] }: UsedCrossing): boolean =>
  /g/i.test(links[link] ?? '');
