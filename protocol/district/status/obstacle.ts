/** What keeps an operator command from taking effect. Commands and `status` print it with `--json`. */

import {
  completeCommands,
  type Invocation,
  type SuggestedCommand,
} from '../../suggested-command.ts';

export interface Obstacle {
  /** The first four kinds concern the whole district, and the others one intersection. */
  readonly kind:
    | 'noResponse'
    | 'noConnection'
    | 'noLeader'
    | 'noMajority'
    | 'nodeLost'
    | 'driverLost'
    | 'latched'
    | 'flashing'
    | 'order'
    | 'preemption'
    | 'startUp';
  readonly intersection?: string;
  /** What was observed, and then the likely causes. */
  readonly cause: string;
  /** What the lamps may still show, unless the cause says so. */
  readonly lamps?: string;
  readonly remedy: string;
  /** True if the obstacle will not pass by itself while a command waits. */
  readonly needsPerson: boolean;
  /** The kind of an active alarm that reports the same fault. */
  readonly alarm?: string;
  /** The commands that `remedy` suggests, without a district file. */
  readonly commands?: readonly SuggestedCommand[];
}

export const formatObstacle = ({ cause, lamps, remedy }: Obstacle): string =>
  [cause, lamps, remedy].filter(Boolean).join('. ');

/** Adds the user's district file and options to the commands that an obstacle suggests. */
export const completeObstacle = (obstacle: Obstacle, invocation: Invocation): Obstacle => ({
  ...obstacle,
  remedy: completeCommands(obstacle.remedy, obstacle.commands ?? [], invocation),
});
