/** What keeps an operator command from taking effect. Commands and `status` print it with `--json`. */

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
    | 'order'
    | 'preemption'
    | 'startUp';
  readonly intersection?: string;
  /** What was observed, and then the likely causes. */
  readonly cause: string;
  readonly remedy: string;
  /** True if the obstacle will not pass by itself while a command waits. */
  readonly needsPerson: boolean;
}

export const formatObstacle = ({ cause, remedy }: Obstacle): string => `${cause}. ${remedy}`;
