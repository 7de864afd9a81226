/**
 * Fixtures shared by the test generator inputs of all machines: a small intersection that one or
 * two nodes control, its plan, and common events.
 */
import { initialState } from '../../../machines/district/replicated-state/apply-command.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { voter } from '../event-domain.ts';
import type { MachineEvent, Move } from '../machine-run.ts';

export const timing = lan();
/** The machine under test runs on node `b`. The voters are `a`, `b` and `c`. */
export const self = { id: 'b', store: 'sb', timing };
export const voters = ['a', 'b', 'c'].map(voter);
export const state: State = initialState(voters);

export const receive = (event: MachineEvent): Move => ({ type: 'receive', event });
export const wait: Move = { type: 'wait' };
export const stall = (ms: number): Move => ({ type: 'stall', ms });

/** Adds header fields to a payload, so that a machine receives it as a message from a peer. */
export const messageFrom = (from: string, message: MachineEvent): MachineEvent => ({
  ...message,
  from,
  group: 'g',
  incarnation: 1,
  bytes: 100,
});

const signalGroup = (id: string) =>
  ({ id, kind: 'vehicle', minGreenS: 5, maxGreenS: 12, amberS: 3, redClearanceS: 2 }) as const;

const commonFields = {
  id: 'x',
  position: [0, 0] as [number, number],
  groups: ['p', 'q', 'r'].map(signalGroup),
  conflicts: ['pq', 'pr', 'qr'].map(([a = '', b = '']) => [a, b] as [string, string]),
  yields: [],
  stages: [
    { id: 'P', green: ['p'] },
    { id: 'Q', green: ['q'] },
    { id: 'R', green: ['r'] },
  ],
};
/** An intersection that node `b` controls alone. */
export const soleIntersection: Intersection = { ...commonFields, node: 'b' };
/** A shared intersection: node `b` controls signal group `p`, and node `a` controls the others. */
export const sharedIntersection: Intersection = {
  ...commonFields,
  nodes: { p: 'b', q: 'a', r: 'a' },
};

export const plan = {
  id: 'plan',
  cycleS: 45,
  intersections: [
    {
      id: 'x',
      offsetS: 0,
      splits: [
        { stage: 'P', splitS: 15 },
        { stage: 'Q', splitS: 15 },
        { stage: 'R', splitS: 15 },
      ],
    },
  ],
};

export const committedEvent = (command: Command, index = 1, term = 1): MachineEvent => ({
  type: 'replica.committed',
  index,
  term,
  command,
});
/** A preemption for a signal group of intersection `x` that was appended a second ago. */
export const callStartedEvent = (group: string): MachineEvent => ({
  type: 'calls.started',
  command: { kind: 'preempt.call', id: 'fire', intersection: 'x', group, forS: 30 },
  ageMs: 1_000,
});
export const restoredEvent = (overrides: Partial<State> = {}, index = 0): MachineEvent => ({
  type: 'replica.restored',
  index,
  term: 0,
  state: { ...state, ...overrides },
});
/** Builds the log command that admits a node and its intersection. */
export const admit = (node: string, intersection?: Intersection): Command => ({
  kind: 'district.admit',
  node,
  store: `s${node}`,
  links: [],
  ...(intersection && { intersection }),
});
/** Builds a member record of the replicated state. */
export const member = (node: string, intersection?: Intersection) => ({
  node,
  store: `s${node}`,
  links: [],
  ...(intersection && { intersection }),
});
