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
      'Heartbeat timeout (T_hb): a peer from which no message arrives for this long is declared failed. If too low, short pauses remove nodes from the cluster; if too high, failed nodes remain members for longer.',
    ),
    electionTimeoutMs: duration(
      'Election timeout (T_elect): maximum duration of a whole election. If too low, a heavily loaded district elects no leader; if too high, new plans are delayed.',
    ),
    beatMs: duration(
      'Heartbeat interval. If too low, network traffic increases; if too high, failures are detected later.',
    ),
    suspicionPhi: Type.Number({
      minimum: 1,
      maximum: 16,
      description:
        'Threshold of φ at which a peer is suspected (Hayashibara et al., 2004). If too low, healthy peers are suspected; if too high, failed peers are suspected late.',
    }),
    acceptablePauseMs: duration(
      'Heartbeat delay that is tolerated without suspicion, to allow for CPU load. If too low, load causes false suspicions; if too high, failed peers are suspected late.',
      0,
    ),
    deviationFloorMs: duration(
      'Minimum standard deviation assumed for heartbeat arrival times. If too low, a short delay on a stable network causes a suspicion; if too high, failed peers are suspected late.',
    ),
    probeTimeoutMs: duration(
      'Timeout for a direct probe, and again for the indirect probes. If too low, slow responses are missed; if too high, failures are detected later.',
    ),
    leaderSilenceMs: duration(
      'Time without contact with a majority of the voters after which a leader steps down. If too low, lost heartbeats end its term; if too high, a partitioned leader remains leader for longer.',
    ),
    placeSpacingMs: duration(
      'Delay between the candidacies of successive voters. It must cover a round trip, a disk write and a late timer. If too low, candidates compete; if too high, elections take longer.',
    ),
    announceMs: duration(
      'Announcement interval of a member. If too low, network traffic increases; if too high, separate clusters discover each other later.',
    ),
    joinAnnounceMs: duration(
      'Announcement interval of a joining node. If too low, network traffic increases; if too high, nodes start more slowly.',
    ),
    discoveryMs: duration(
      'Time for which a node listens for an existing cluster before it may bootstrap one. If too low, nodes miss each other; if too high, a new district starts later.',
    ),
    settleMs: duration(
      'Time for which a node must be reachable before it becomes a voter, or a voter must be unreachable before it is replaced. If too low, short outages change the voter set; if too high, failed voters are replaced later.',
    ),
    retryMs: duration(
      'Time after which an unanswered request is retried. If too low, requests are retried needlessly; if too high, a lost message causes a longer delay.',
    ),
    repairMs: duration(
      'Time after which missing log entries are requested again. If too low, requests are retried needlessly; if too high, nodes catch up later.',
    ),
    leaseMs: duration(
      'Duration of the read lease that a majority grants to the leader. If too low, more messages are sent; if too high, the next leader waits longer before it serves reads.',
    ),
    clockDriftPpmMax: Type.Integer({
      minimum: 0,
      maximum: 100_000,
      description:
        'Maximum drift of a monotonic clock, in parts per million. If too low, a former leader may still serve reads; if too high, a new leader waits longer.',
    }),
    clockBoundMsMax: duration(
      'Maximum error of a node’s cluster time estimate. Above this error, the node shows no green at a shared intersection. Conflicting greens are separated by an extra margin of twice this value. If too low, lamps turn red on a slow network; if too high, the margin wastes green time.',
    ),
    rightHorizonMs: duration(
      'Maximum time for which rights of way are granted in advance at a shared intersection. If too low, signals stay red during a leader election; if too high, start-up is slow, because new districts and nodes that change clusters show red for this long.',
    ),
    sequenceLeadMs: duration(
      'Time before the end of a stage at which the next stage is sent to the lamp driver. If too low, a late timer misses the change; if too high, stages are chosen earlier than necessary.',
    ),
    timeSyncMs: duration(
      'Interval between clock synchronisations with the leader and with the lamp driver. If too low, network traffic increases; if too high, clock estimates are less accurate.',
    ),
    startUpRedMs: duration('Duration of all-red after start-up, before the first green.'),
  },
  { additionalProperties: false, title: 'Timing' },
);
/**
 * The timing parameters that all nodes of a district share. Durations are in milliseconds.
 * `docs/district-file.md` describes each key and the effect of a lower or higher value.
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
        'First TCP port that a node tries. If it is in use, the node uses and announces the next free port.',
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
