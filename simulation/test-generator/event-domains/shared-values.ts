/**
 * Values that several event domains share: a small intersection, served by one node or by two, its
 * plan, and common events.
 */
import { initialState } from '../../../machines/replicated-state/apply-command.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { lan } from '../../../protocol/district/timing.ts';
import { voter } from '../event-domain.ts';
import type { MachineEvent, Move } from '../machine-run.ts';

export const timing = lan();
/** The machine under test belongs to node b. The voters are a, b and c. */
export const self = { id: 'b', store: 'sb', timing };
export const voters = ['a', 'b', 'c'].map(voter);
export const state: State = initialState(voters);

export const hear = (event: MachineEvent): Move => ({ type: 'hear', event });
export const wait: Move = { type: 'wait' };
export const stall = (ms: number): Move => ({ type: 'stall', ms });

/** A message as a machine receives it. */
export const messageFrom = (from: string, message: MachineEvent): MachineEvent => ({
  ...message,
  from,
  group: 'g',
  incarnation: 1,
  bytes: 100,
});

const group = (id: string) =>
  ({ id, kind: 'vehicle', minGreenS: 5, maxGreenS: 12, amberS: 3, redClearanceS: 2 }) as const;

const commonFields = {
  id: 'x',
  position: [0, 0] as [number, number],
  groups: ['p', 'q', 'r'].map(group),
  conflicts: ['pq', 'pr', 'qr'].map(([a = '', b = '']) => [a, b] as [string, string]),
  yields: [],
  stages: [
    { id: 'P', green: ['p'] },
    { id: 'Q', green: ['q'] },
    { id: 'R', green: ['r'] },
  ],
};
/** Served by b alone. */
export const soleIntersection: Intersection = { ...commonFields, node: 'b' };
/** Served by b, which has group p, and by a. */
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

export const committed = (command: Command, index = 1, term = 1): MachineEvent => ({
  type: 'replica.committed',
  index,
  term,
  command,
});
export const restored = (rest: Partial<State> = {}, index = 0): MachineEvent => ({
  type: 'replica.restored',
  index,
  term: 0,
  state: { ...state, ...rest },
});
/** The command that admits a node, with its intersection. */
export const admit = (node: string, intersection?: Intersection): Command => ({
  kind: 'district.admit',
  node,
  store: `s${node}`,
  links: [],
  ...(intersection && { intersection }),
});
/** A member as the replicated state has it. */
export const member = (node: string, intersection?: Intersection) => ({
  node,
  store: `s${node}`,
  links: [],
  ...(intersection && { intersection }),
});
