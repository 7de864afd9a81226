/**
 * Defines the replicated state of a cluster configuration (`contract`) change, and which changes
 * are allowed while a district is running. `timing.ts` defines the configuration itself, and
 * `machines/cluster/consensus/contract.ts` implements the two steps of a change.
 *
 * A node reads each timeout from the configuration when it starts the timer, so most settings may
 * change at any time. The following settings affect safety:
 *
 * - *Right-of-way leases*, which allow green at shared intersections (`RIGHT_OF_WAY_KEYS`): new
 *   values apply from the next leader's term, and may only be lower than the old ones. A node that
 *   has lost its store waits until all leases from its previous cluster have expired. The node
 *   reads the waiting time (`rightHorizonMs`) from its own district file, which no command
 *   rewrites. A lease must therefore never extend further ahead than any node's file allows.
 * - *The read lease*: its duration may be raised or lowered, because a new leader waits for the
 *   longest lease duration that was ever configured (`longest`).
 * - *Heartbeats*: nodes switch one at a time, so the longer heartbeat interval must be compatible
 *   with the shorter timeout.
 *
 * The discovery address and ports cannot change, because nodes would lose contact during the
 * transition. To raise a right-of-way lease setting, stop all nodes, change all district files, and
 * restart the nodes. If the configuration has ever been changed by command, run `greenwave recover
 * --by-file` on one store before the restart; otherwise the stores restore the earlier
 * configuration.
 */
import type { Problem } from '../assert.ts';
import { digestOf } from '../digest.ts';
import { type Static, Type } from '../schema.ts';
import { checkTiming, type Timing, timingSchema } from './timing.ts';

/**
 * Number of earlier cluster configurations that are still accepted, so that a node with an outdated
 * configuration can join and receive the current one.
 */
export const FORMER_CONTRACTS_MAX = 4;

/**
 * The timing parameters for right-of-way leases at shared intersections. Each leader records these
 * values in the log and uses them for its whole term.
 */
export const RIGHT_OF_WAY_KEYS = ['clockBoundMsMax', 'clockDriftPpmMax', 'rightHorizonMs'] as const;

const name = Type.String({ minLength: 1, maxLength: 64 });

/**
 * The longest read lease duration and the largest clock drift that any earlier leader may have been
 * configured with.
 */
export const leaseBoundSchema = Type.Object({
  leaseMs: timingSchema.properties.leaseMs,
  clockDriftPpmMax: timingSchema.properties.clockDriftPpmMax,
});
export type LeaseBound = Static<typeof leaseBoundSchema>;

export const contractStateSchema = Type.Object(
  {
    /**
     * Version number that increases with every step of a configuration change, so that a node that
     * replays its log does not revert to an older configuration.
     */
    version: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
    timing: timingSchema,
    /** Earlier configurations, oldest first. */
    former: Type.Array(timingSchema, { maxItems: FORMER_CONTRACTS_MAX }),
    longest: leaseBoundSchema,
    /**
     * A configuration change that is prepared but not yet in effect: the pending timing, and the
     * nodes that are ready for it.
     */
    next: Type.Optional(
      Type.Object({
        timing: timingSchema,
        ready: Type.Array(Type.Object({ node: name, store: name })),
      }),
    ),
  },
  {
    title: 'Contract',
    description:
      'The timing parameters in effect. The replicated state contains timing parameters only if an operator has changed them by command.',
  },
);
/**
 * The cluster configuration in the replicated state. It is absent until an operator command first
 * changes the configuration.
 */
export type ContractState = Static<typeof contractStateSchema>;

/**
 * Merges two sets of read lease limits by taking the longer lease duration and the larger clock
 * drift.
 */
export const maxLeaseBound = (a: LeaseBound, b: LeaseBound): LeaseBound => ({
  leaseMs: Math.max(a.leaseMs, b.leaseMs),
  clockDriftPpmMax: Math.max(a.clockDriftPpmMax, b.clockDriftPpmMax),
});

const sortedKeysOf = (timing: Timing) => Object.keys(timing).sort() as (keyof Timing)[];

/**
 * Lists the timing parameters that differ between two configurations, each formatted like `beatMs
 * 320 → 400`.
 */
export const listTimingChanges = (from: Timing, to: Timing): string[] =>
  sortedKeysOf(to)
    .filter((key) => from[key] !== to[key])
    .map((key) => `${key} ${from[key]} → ${to[key]}`);

/** Describes when a change to a timing parameter takes effect. */
export const describeEffectiveTime = (key: keyof Timing): string => {
  if ((RIGHT_OF_WAY_KEYS as readonly string[]).includes(key)) {
    return 'takes effect when the next leader starts its term';
  }
  return key === 'leaseMs'
    ? 'takes effect with the next lease round; a new leader waits for the longest lease ever configured'
    : 'takes effect on each node when it next starts the timer';
};

/**
 * Returns the reasons why a running district may not switch from the timing parameters `from` to
 * the parameters `to`. The result is empty if the change is allowed.
 */
export const checkTimingChange = (from: Timing, to: Timing): Problem[] => {
  const problems = checkTiming(to);
  const report = (key: keyof Timing, message: string) =>
    problems.push({ path: ['timing', key], message });
  if (listTimingChanges(from, to).length === 0) {
    problems.push({ path: ['timing'], message: 'no value differs from the active configuration' });
  }
  for (const key of RIGHT_OF_WAY_KEYS) {
    if (to[key] <= from[key]) continue;
    report(
      key,
      `cannot be raised from ${from[key]} to ${to[key]} while the district is running, because a node ` +
        'that has lost its store uses the value in its own district file to wait until earlier green intervals expire. ' +
        'Stop all nodes, change all files, then restart the nodes (if the configuration has ever ' +
        'been changed by command, first run recover --by-file on one store)',
    );
  }
  const beatMs = Math.max(from.beatMs, to.beatMs);
  const checkMixedTimeout = (key: 'heartbeatTimeoutMs' | 'leaderSilenceMs', beats: number) => {
    const shorterMs = Math.min(from[key], to[key]);
    if (beatMs * beats <= shorterMs || from.beatMs === to.beatMs) return;
    report(
      'beatMs',
      `${beats} times the longer heartbeat interval (${beatMs} ms) must not exceed the shorter ${key} ` +
        `(${shorterMs} ms), because nodes switch one at a time: change the values in two steps, ` +
        'raising the timeout first',
    );
  };
  // If the heartbeat interval is unchanged, the new timing parameters need no compatibility check
  // against the old ones.
  checkMixedTimeout('heartbeatTimeoutMs', 4);
  checkMixedTimeout('leaderSilenceMs', 3);
  return problems;
};

export const isSameTiming = (a: Timing, b: Timing): boolean => digestOf(a) === digestOf(b);

/**
 * Checks that `from` is the active cluster configuration. Returns an error that lists the
 * differences, or an empty list.
 */
export const validateActiveContract = (active: Timing, from: Timing): string[] =>
  isSameTiming(active, from)
    ? []
    : [
        `the district uses a different cluster configuration: ${listTimingChanges(from, active).join(', ')}`,
      ];
