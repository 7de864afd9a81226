/**
 * The cluster configuration (`contract`) that all nodes of a district share: timing parameters and
 * discovery addresses. Each announcement contains its digest, and nodes with a different
 * configuration are rejected, because failure detection and elections are correct only if all nodes
 * use the same timing. All durations are in milliseconds on a node's monotonic clock.
 */
import type { Problem } from '../assert.ts';
import { digestOf } from '../digest.ts';
import { type Static, Type } from '../schema.ts';

const duration = (description: string, minimum = 1) =>
  Type.Integer({ minimum, maximum: 3_600_000, description });

export const timingSchema = Type.Object(
  {
    heartbeatTimeoutMs: duration(
      'Heartbeat timeout (T_hb): a peer from which no message arrives for this long is declared failed. If the timeout is too short, brief pauses remove nodes from the cluster; if it is too long, failed nodes remain members for longer.',
    ),
    electionTimeoutMs: duration(
      'Time that the rest of a node allows for an election (T_elect). It bounds how long commits may stall before the leader steps down and an alarm is raised, how long a merge waits, and the reserve in a right-of-way grant. It does not time elections: acceptablePauseMs, suspicionPhi and leaderSilenceMs decide when a leader is given up, and placeSpacingMs when a voter campaigns. If the time is too short, a leader with slow disks steps down; if it is too long, a stalled leader is replaced later.',
    ),
    beatMs: duration(
      'Heartbeat interval. A shorter interval increases network traffic; a longer interval delays failure detection.',
    ),
    suspicionPhi: Type.Number({
      minimum: 1,
      maximum: 16,
      description:
        'Threshold of the φ accrual failure detector at which a peer is suspected (Hayashibara et al., 2004). If the threshold is too low, healthy peers are suspected; if it is too high, failed peers are suspected late.',
    }),
    acceptablePauseMs: duration(
      'Heartbeat delay that the failure detector tolerates, to allow for CPU load. If the tolerance is too low, healthy peers are suspected under load; if it is too high, failed peers are suspected late.',
      0,
    ),
    deviationFloorMs: duration(
      'Minimum standard deviation assumed for heartbeat arrival times. If the minimum is too low, a short delay on a stable network makes a healthy peer look failed; if it is too high, failed peers are suspected late.',
    ),
    probeTimeoutMs: duration(
      'Timeout for a direct probe, and also for the indirect probes that follow it. If the timeout is too short, slow responses are missed; if it is too long, failures are detected later.',
    ),
    leaderSilenceMs: duration(
      'Timeout after which a leader steps down if it has no contact with a majority of the voters. If the timeout is too short, a few lost heartbeats make the leader step down; if it is too long, a partitioned leader remains leader for longer.',
    ),
    placeSpacingMs: duration(
      'Delay by which the election start times of the voters are staggered. The delay must cover a network round trip, a disk write and timer lag. If the delay is too short, candidates compete; if it is too long, elections take longer.',
    ),
    announceMs: duration(
      'Interval between the announcements of a cluster member. A shorter interval increases network traffic; with a longer interval, separate clusters discover each other later.',
    ),
    joinAnnounceMs: duration(
      'Interval between the announcements of a joining node. A shorter interval increases network traffic; with a longer interval, nodes start more slowly.',
    ),
    discoveryMs: duration(
      'Time for which a node listens for an existing cluster before it may bootstrap one. If the time is too short, nodes fail to discover each other; if it is too long, a new district starts later.',
    ),
    settleMs: duration(
      'How long a node must be reachable before it is promoted to voter, and how long a voter must be unreachable before it is replaced. If the time is too short, brief outages change the voter set; if it is too long, failed voters are replaced later.',
    ),
    retryMs: duration(
      'Timeout after which an unanswered request is retried. If the timeout is too short, requests are retried needlessly; if it is too long, a lost message causes a longer delay.',
    ),
    repairMs: duration(
      'Timeout after which missing log entries are requested again. If the timeout is too short, requests are retried needlessly; if it is too long, lagging nodes catch up later.',
    ),
    leaseMs: duration(
      'Duration of the read lease that a majority grants to the leader. A shorter lease needs more renewal messages; with a longer lease, a new leader waits longer before it serves reads.',
    ),
    clockDriftPpmMax: Type.Integer({
      minimum: 0,
      maximum: 100_000,
      description:
        'Maximum drift assumed for a monotonic clock, in parts per million. If the assumed drift is too low, a former leader may serve stale reads; if it is too high, a new leader waits longer for the previous read lease to expire.',
    }),
    clockBoundMsMax: duration(
      'Maximum permitted error of a node’s estimate of the cluster time. A node with a larger error shows no green at a shared intersection. Conflicting greens are separated by an extra margin of twice the permitted error. If the permitted error is too small, signals turn red on a slow network; if it is too large, green time is wasted.',
    ),
    rightHorizonMs: duration(
      'How far into the future a right-of-way lease may extend. A lease allows a signal group of a shared intersection to show green. If this horizon is too short, signals stay red during a leader election. A long horizon slows start-up, because a new district, or a node that changes clusters, shows red for the length of the horizon.',
    ),
    sequenceLeadMs: duration(
      'How long before the end of a stage the next stage is sent to the lamp driver. If this lead time is too short, a delayed timer can cause the next stage to be sent too late; if it is too long, stages are chosen earlier than necessary.',
    ),
    timeSyncMs: duration(
      'Interval between clock synchronisations with the leader and with the lamp driver. A shorter interval increases network traffic; a longer interval makes clock estimates less accurate.',
    ),
    startUpRedMs: duration('Duration of all-red after start-up, before the first green.'),
  },
  { additionalProperties: false, title: 'Timing' },
);
/**
 * The timing parameters that all nodes of a district share. Durations are in milliseconds.
 * `docs/reference/district-file.md` describes each key and the effect of a lower or higher value.
 */
export type Timing = Static<typeof timingSchema>;

export const discoverySchema = Type.Object(
  {
    address: Type.String({
      pattern: '^(22[4-9]|23[0-9])(\\.(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])){3}$',
      description: 'IPv4 multicast address on which nodes announce themselves.',
    }),
    port: Type.Integer({ minimum: 1, maximum: 65535, description: 'UDP port for announcements.' }),
    tcpPort: Type.Integer({
      minimum: 1,
      maximum: 65535,
      description:
        'First TCP port that a node tries to bind. If that port is in use, the node binds and announces the next free port.',
    }),
  },
  { additionalProperties: false, title: 'Discovery' },
);
/**
 * The addresses at which nodes discover each other: an IPv4 multicast address, its UDP port, and
 * the first TCP port to try.
 */
export type Discovery = Static<typeof discoverySchema>;

export interface Contract {
  readonly timing: Timing;
  readonly discovery: Discovery;
}

/** The default discovery settings, which apply to keys that a district file omits. */
export const discoveryDefault: Discovery = Object.freeze({
  address: '239.255.255.250',
  port: 5007,
  tcpPort: 6000,
});

/**
 * Returns the default timing, which suits nodes on one local network.
 *
 * @returns A new object that the caller may modify.
 */
export const lan = (): Timing => ({
  heartbeatTimeoutMs: 3000,
  electionTimeoutMs: 5000,
  beatMs: 320,
  suspicionPhi: 8,
  acceptablePauseMs: 300,
  deviationFloorMs: 40,
  probeTimeoutMs: 500,
  leaderSilenceMs: 1200,
  placeSpacingMs: 150,
  announceMs: 5000,
  joinAnnounceMs: 250,
  discoveryMs: 1200,
  settleMs: 2000,
  retryMs: 600,
  repairMs: 200,
  leaseMs: 1000,
  clockDriftPpmMax: 1000,
  clockBoundMsMax: 200,
  rightHorizonMs: 45_000,
  sequenceLeadMs: 1000,
  timeSyncMs: 2000,
  startUpRedMs: 2000,
});

/** Returns the timing for nodes on a single host, which is the same as `lan()`. */
export const loopback = (): Timing => lan();

/**
 * Checks the constraints between timing keys that the protocols depend on. Returns all violations.
 */
export const checkTiming = (timing: Timing): Problem[] => {
  const problems: Problem[] = [];
  const ensure = (condition: boolean, key: keyof Timing, message: string) => {
    if (!condition)
      problems.push({ path: ['timing', key], message: `${message} (is ${timing[key]})` });
  };
  const { heartbeatTimeoutMs, electionTimeoutMs, probeTimeoutMs } = timing;
  ensure(
    timing.beatMs * 4 <= heartbeatTimeoutMs,
    'beatMs',
    'must not exceed a quarter of heartbeatTimeoutMs',
  );
  ensure(
    probeTimeoutMs * 2 <= heartbeatTimeoutMs / 2,
    'probeTimeoutMs',
    'must not exceed a quarter of heartbeatTimeoutMs, so that a direct and an indirect probe fit into half of it',
  );
  ensure(
    timing.leaderSilenceMs >= timing.beatMs * 3,
    'leaderSilenceMs',
    'must be at least 3 × beatMs, or one lost heartbeat makes the leader step down',
  );
  ensure(
    timing.leaderSilenceMs <= heartbeatTimeoutMs,
    'leaderSilenceMs',
    'must not exceed heartbeatTimeoutMs',
  );
  ensure(
    timing.placeSpacingMs * 7 + timing.leaderSilenceMs <= electionTimeoutMs,
    'placeSpacingMs',
    '7 × placeSpacingMs + leaderSilenceMs must not exceed electionTimeoutMs',
  );
  ensure(
    timing.joinAnnounceMs * 2 <= timing.discoveryMs,
    'joinAnnounceMs',
    'must not exceed half of discoveryMs, so that at least 2 announcements are sent',
  );
  ensure(
    timing.leaseMs <= timing.leaderSilenceMs,
    'leaseMs',
    'must not exceed leaderSilenceMs, or a partitioned leader’s read lease outlasts its leadership',
  );
  const electionsMs = heartbeatTimeoutMs + 2 * electionTimeoutMs;
  ensure(
    timing.rightHorizonMs >= 2 * electionsMs,
    'rightHorizonMs',
    `must be at least ${2 * electionsMs}, or signals stay red during a leader election`,
  );
  ensure(
    (timing.rightHorizonMs * 2 * timing.clockDriftPpmMax) / 1e6 < timing.clockBoundMsMax / 2,
    'clockBoundMsMax',
    `must be more than twice the ${(timing.rightHorizonMs * 2 * timing.clockDriftPpmMax) / 1e6} ms by which clocks may drift apart with rightHorizonMs ${timing.rightHorizonMs}`,
  );
  ensure(
    timing.retryMs < timing.leaseMs,
    'retryMs',
    'must be less than leaseMs, or a lease round expires before it can be retried',
  );
  return problems;
};

/**
 * Computes the digest of a cluster configuration, as 16 hexadecimal digits. Nodes compare digests
 * to check that their configurations are equal.
 */
export const contractDigest = (contract: Contract): string => digestOf(contract);

/**
 * Lists the keys in which two configurations differ, each formatted as the actual value and
 * the expected value, such as `timing.beatMs: 321 instead of 320`.
 */
export const contractDifferences = (expected: unknown, actual: unknown): string[] => {
  const flatten = (value: unknown, prefix = ''): [string, unknown][] =>
    value !== null && typeof value === 'object'
      ? Object.entries(value).flatMap(([key, inner]) =>
          flatten(inner, prefix ? `${prefix}.${key}` : key),
        )
      : [[prefix, value]];
  const ours = new Map(flatten(expected));
  const theirs = new Map(flatten(actual));
  const formatValue = (value: unknown) =>
    value === undefined ? 'no value' : JSON.stringify(value);
  return [...new Set([...ours.keys(), ...theirs.keys()])]
    .filter((key) => formatValue(ours.get(key)) !== formatValue(theirs.get(key)))
    .sort()
    .map(
      (key) => `${key}: ${formatValue(theirs.get(key))} instead of ${formatValue(ours.get(key))}`,
    );
};

/** Returns the maximum divergence of two clocks over `ms`, if each drifts by at most `driftPpm`. */
export const maxDriftMs = (ms: number, driftPpm: number): number =>
  (Math.abs(ms) * 2 * driftPpm) / 1e6;
