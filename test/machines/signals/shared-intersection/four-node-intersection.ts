/**
 * Fixtures for right-of-way tests: a shared intersection with one node for each of its four
 * approaches.
 */

import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import type {
  Interval,
  RightOfWay,
  Timescale,
} from '../../../../protocol/district/log/right-of-way.ts';
import { createSharedDistrict } from '../../../../simulation/district/shared-district.ts';

export const timing = lan();
/**
 * An intersection with signal groups N, E, S, W and `walk`, and stages `ns` (including `walk`) and
 * `ew`.
 */
export const crossing = createSharedDistrict([4]).intersections[0] as Intersection;
export const NODES = ['n1n', 'n1e', 'n1s', 'n1w'] as const;
export const BOUND_MS = timing.clockBoundMsMax;
/** Time from the end of signal group N's green to the end of its right-of-way lease. */
export const TAIL_MS = 4_250;

export const timescale = (
  term: number,
  startMs = 0,
  related: Timescale['related'] = [],
): Timescale => ({
  term,
  startMs,
  related,
  clockBoundMs: BOUND_MS,
  horizonMs: timing.rightHorizonMs,
  driftPpm: timing.clockDriftPpmMax,
});

/**
 * Creates a right-of-way lease (an interval in which a signal group may show green). By default,
 * the lease is for signal group N, and its times refer to the clock of the leader of term 1.
 */
export const interval = (
  fromMs: number,
  untilMs: number,
  more: Partial<Interval> = {},
): Interval => ({
  group: 'N',
  node: 'n1n',
  term: 1,
  permissive: false,
  released: false,
  fromMs,
  untilMs,
  ...more,
});

export const lastStage = (more: Partial<RightOfWay['last']> = {}): RightOfWay['last'] => ({
  stage: 'ns',
  term: 1,
  fromMs: 0,
  greenUntilMs: 0,
  plannedMs: 0,
  ...more,
});

interface StateOptions {
  readonly intervals?: readonly Interval[];
  readonly last?: RightOfWay['last'];
  readonly timescales?: readonly Timescale[];
  /**
   * The nodes that are registered in the replicated state, each with its first incarnation.
   * Defaults to all nodes.
   */
  readonly entered?: readonly string[];
  readonly members?: readonly string[];
}

/** Creates the replicated state of the shared intersection. */
export const replicatedState = ({
  intervals = [],
  last = lastStage(),
  timescales = [timescale(1)],
  entered = NODES,
  members = NODES,
}: StateOptions = {}): State => ({
  voters: [],
  members: members.map((node) => ({ node, store: node, intersection: crossing, links: [] })),
  entered: entered.map((node) => ({ node, incarnation: 1 })),
  timescales: [...timescales],
  rights: [{ intersection: 'x1', last, intervals: [...intervals] }],
});

export const restored = (state: State) =>
  ({ type: 'replica.restored', index: 1, term: 1, state }) as const;
export const committed = (command: Command) =>
  ({ type: 'replica.committed', index: 2, term: 1, command }) as const;
