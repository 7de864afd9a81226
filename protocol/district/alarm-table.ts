/**
 * One row for each kind of alarm. The nodes, `greenwave status`, the web UI, the RSMP gateway, the
 * manual and the check of the Prometheus rules all read this table.
 */

import { type AlarmRule, clusterAlarms, type OwnedBy } from '../cluster/alarm-rules.ts';

export interface AlarmDefinition extends AlarmRule {
  /** An `urgent` alarm needs a person. The cause of a `passing` one may end by itself. */
  readonly severity: 'urgent' | 'passing';
  /**
   * What the field `about` names. An alarm about a `peer` or a `peerIntersection` is shown at that
   * peer's intersection, and any other at the intersection of its reporter.
   */
  readonly subject:
    | 'none'
    | 'reporter'
    | 'intersection'
    | 'sensor'
    | 'peer'
    | 'peerIntersection'
    | 'holder'
    | 'merge';
  /** The alarm code in RSMP's signal exchange list. A0009 is "Other error". */
  readonly rsmp: `A${number}`;
  /** The rule in `docs/metrics/alerts.yml` that fires for this fault. */
  readonly alert: `Greenwave${string}`;
  /**
   * Follows the name of the subject. A text with `{about}` follows the names of the reporters, and
   * states only what they have observed: a node cannot tell a failed peer from a failed link.
   */
  readonly text: string;
  /** The description and the remedy in `docs/reference/alarms.md`. Links start at that page. */
  readonly meaning: string;
  readonly action: string;
}

export const alarmTable = {
  callDropped: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: { quietMs: 600_000 },
    owner: 'orders',
    causes: ['ageUnknown'],
    rsmp: 'A0009',
    alert: 'GreenwaveCallDropped',
    text: 'has had a preemption dropped',
    meaning: 'The leader has dropped a preemption whose age no node knew.',
    action: '[Call again](../operate/preemption.md#expiry) if the preemption is still needed.',
  },
  clockDiffers: {
    severity: 'passing',
    subject: 'peer',
    lifetime: 'incarnation',
    owner: 'clocks',
    causes: ['ahead', 'behind', 'zone'],
    rsmp: 'A0007',
    alert: 'GreenwaveClockDiffers',
    text: 'found that the clock of {about} differs from the majority time',
    meaning: "The clock or the time zone of that node differs from the majority's.",
    action:
      'Repair NTP or the battery of a clock that is more than 30 s off, or correct `timeZone`.',
  },
  clockJumped: {
    severity: 'passing',
    subject: 'reporter',
    lifetime: 'incarnation',
    owner: 'clocks',
    causes: ['forward', 'back'],
    rsmp: 'A0007',
    alert: 'GreenwaveClockJumped',
    text: 'saw the time of day jump',
    meaning: 'The majority time has jumped.',
    action:
      'Check the [new time](../operate/overrides.md#durations-and-clocks), which plans follow.',
  },
  commandRefused: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'verification',
    causes: ['unverified'],
    rsmp: 'A0009',
    alert: 'GreenwaveCommandUnverified',
    text: 'does not follow a command',
    meaning:
      'The cabinet does not follow an order, a description or a retirement, because no valid key has signed it, or the cabinet has already seen that command end.',
    action: '[Give the command that should apply](../operate/security.md#what-a-cabinet-verifies).',
  },
  commandRevoked: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'verification',
    causes: ['keyRevoked'],
    rsmp: 'A0009',
    alert: 'GreenwaveCommandUnverified',
    text: 'follows a command of a revoked key',
    meaning:
      'The cabinet still follows an order or a description whose key is revoked, although the revocation does not list it as valid.',
    action:
      '[Repeat or replace the command](../operate/security.md#what-a-cabinet-verifies) with a valid key.',
  },
  commitsStalled: {
    ...clusterAlarms.commitsStalled,
    severity: 'passing',
    subject: 'none',
    rsmp: 'A0009',
    alert: 'GreenwaveCommitsStalled',
    text: 'sees no commits',
    meaning:
      'The node has had a leader, but nothing was committed for 10 s although entries are waiting.',
    action: '[Check the voters](#no-commits).',
  },
  controllerLost: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'process',
    owner: 'host',
    causes: [],
    rsmp: 'A0009',
    alert: 'GreenwaveControllerLost',
    text: 'has a signal controller that does not respond',
    meaning: 'The controller that `greenwave ntcip` supervises does not respond.',
    action:
      'Check the link, address and credentials. The controller has been silent for 3 s, and runs its own program.',
  },
  descriptionDiffers: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'process',
    owner: 'description',
    causes: ['comparedWithDistrict'],
    rsmp: 'A0004',
    alert: 'GreenwaveDescriptionDiffers',
    text: 'has a district file that differs from the district’s description',
    meaning: "The node's district file differs from the agreed description, or cannot be read.",
    action: '[Approve or restore the file](../operate/intersections.md#if-a-file-differs).',
  },
  descriptionUnchecked: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'description',
    causes: ['noAnswer'],
    rsmp: 'A0009',
    alert: 'GreenwaveDescriptionUnchecked',
    text: 'shows no green until its file has been compared with the district',
    meaning: 'The node shows no green until it has compared its file with the district.',
    action:
      'Check the network and the key of the board that [waits for its district](../operate/start-up.md#wait-for-the-district).',
  },
  driverTooOld: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'lamps',
    causes: ['lacksFlash'],
    rsmp: 'A0004',
    alert: 'GreenwaveDriverTooOld',
    text: 'has a lamp driver that is too old for the override',
    meaning: 'The lamp driver cannot carry out the active flash or dark override.',
    action:
      '[Upgrade](../operate/upgrade.md#5-restart-the-lamp-drivers) the driver. Until then, the lamps show the fail-safe flash, not the override.',
  },
  entriesLost: {
    ...clusterAlarms.entriesLost,
    severity: 'urgent',
    subject: 'none',
    rsmp: 'A0009',
    alert: 'GreenwaveEntriesLost',
    text: 'has committed entries that the leader lacks',
    meaning: 'This node does not follow a leader, because that leader lacks committed entries.',
    action: 'Erase no store, and [bring back the entries](../operate/installation.md#back-up).',
  },
  fallbackActive: {
    severity: 'passing',
    subject: 'peerIntersection',
    lifetime: 'incarnation',
    owner: 'roster',
    causes: ['noOverride', 'order', 'preemption', 'retired'],
    rsmp: 'A0009',
    alert: 'GreenwaveNodeLost',
    text: 'cannot reach the node of {about}',
    meaning:
      'The reporter cannot reach its node, so orders and preemption from there cannot either. If the node is down, the signals may be on their fallback cycle.',
    action: '[Bring the node back](#failed-and-departed-nodes).',
  },
  fallbackUnavailable: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'lamps',
    causes: ['notAccepted'],
    rsmp: 'A0009',
    alert: 'GreenwaveFallbackUnavailable',
    text: 'will flash if its node fails',
    meaning:
      'The lamp driver lacks or has rejected the fallback cycle, so a node failure causes flashing.',
    action:
      '[Upgrade](../operate/upgrade.md#5-restart-the-lamp-drivers) the driver, or find out why it [rejects](#rejected-commands) the cycle.',
  },
  hazardUnaccepted: {
    severity: 'urgent',
    subject: 'none',
    lifetime: 'process',
    owner: 'host',
    causes: [],
    rsmp: 'A0004',
    alert: 'GreenwaveHazardUnaccepted',
    text: 'has real lamps and a hazard that its file does not accept',
    meaning: 'The lamps are real, and the district file has a hazard that nobody has accepted.',
    action: '[Correct or accept it](../operate/intersections.md#accept-a-hazard).',
  },
  keyFileUnusable: {
    ...clusterAlarms.keyFileUnusable,
    severity: 'urgent',
    subject: 'none',
    rsmp: 'A0004',
    alert: 'GreenwaveKeyFileUnusable',
    text: 'cannot restart with its key file',
    meaning: 'The node could not start again with its key file.',
    action:
      'Correct the [file](../operate/installation.md#unusable-files) before the next power cut.',
  },
  keysNotStored: {
    ...clusterAlarms.keysNotStored,
    severity: 'urgent',
    subject: 'none',
    rsmp: 'A0004',
    alert: 'GreenwaveKeysNotStored',
    text: 'cannot store revocations',
    meaning: 'The node cannot store grants and revocations, so a restart would forget them.',
    action: 'Make the named directory writable, or free its disk. The node retries every 5 s.',
  },
  lampsFlashing: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'flashing',
    causes: ['clockError', 'unexplained'],
    rsmp: 'A0009',
    alert: 'GreenwaveFlashingWithoutOrder',
    text: 'flashes without an order',
    meaning:
      'The signals of the node have flashed or been dark for 60 s, and neither an order nor another alarm explains it.',
    action: '[Find the cause](#flashing-without-an-order).',
  },
  lampsLatched: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'lamps',
    causes: ['latched'],
    rsmp: 'A0006',
    alert: 'GreenwaveLampsLatched',
    text: 'is latched after a fault',
    meaning: 'The lamps are latched after a fault.',
    action: 'Repair the [lamp fault](#lamp-fault), and clear the latch.',
  },
  lampsLost: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'lamps',
    causes: ['disconnected'],
    rsmp: 'A0001',
    alert: 'GreenwaveLampsLost',
    text: 'has no lamp driver',
    meaning: 'The lamp driver is not connected.',
    action: '[Check that the driver runs](#lamp-driver-connection).',
  },
  lampsMismatched: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'lamps',
    causes: ['descriptionMismatch', 'missingFeatures'],
    rsmp: 'A0003',
    alert: 'GreenwaveLampsMismatched',
    text: 'has a lamp driver with a different district file',
    meaning: 'The node and the lamp driver have different district files.',
    action: '[Give both the same file](#district-file-mismatch).',
  },
  leaderStalled: {
    ...clusterAlarms.leaderStalled,
    severity: 'passing',
    subject: 'reporter',
    rsmp: 'A0009',
    alert: 'GreenwaveNetworkPartlyBlocked',
    text: 'could not commit as the leader',
    meaning: 'The node stepped down because it could not commit.',
    action:
      'Check the disks and the [firewalls](../operate/networks.md#slow-and-half-broken-networks).',
  },
  leaderUnreachable: {
    ...clusterAlarms.leaderUnreachable,
    severity: 'passing',
    subject: 'reporter',
    rsmp: 'A0009',
    alert: 'GreenwaveNetworkPartlyBlocked',
    text: 'cannot reach its leader',
    meaning: 'The node hears its leader, but has had no response for 10 s.',
    action:
      'Check the [firewalls](../operate/networks.md#slow-and-half-broken-networks) of both hosts, and the MTU.',
  },
  leaderless: {
    ...clusterAlarms.leaderless,
    severity: 'passing',
    subject: 'none',
    rsmp: 'A0005',
    alert: 'GreenwaveLeaderless',
    text: 'has no leader',
    meaning: 'The node has no leader.',
    action:
      'Check the [network](../operate/networks.md#slow-and-half-broken-networks), and start the missing voters. The alarm begins after 10 s, and its reason says what the node observes.',
  },
  mergeBlocked: {
    ...clusterAlarms.mergeBlocked,
    severity: 'urgent',
    subject: 'none',
    rsmp: 'A0009',
    alert: 'GreenwaveMergeIncomplete',
    text: 'stays apart from another cluster',
    meaning: 'The node cannot join another cluster of its district without discarding commands.',
    action: '[Remove the obstacle](../design/merging.md#blocked-merges).',
  },
  mergeConflict: {
    severity: 'urgent',
    subject: 'merge',
    lifetime: 'incarnation',
    owner: 'merges',
    causes: ['conflictingValues'],
    rsmp: 'A0009',
    alert: 'GreenwaveMergeIncomplete',
    text: 'of two clusters needs an operator’s decision',
    meaning:
      'Two clusters that merged had different values for one setting, such as an order, or one had a command without a valid signature, which was not applied.',
    action: '[Give the command that should apply](../design/merging.md#registers).',
  },
  nodeLost: {
    severity: 'passing',
    subject: 'peer',
    lifetime: 'incarnation',
    owner: 'roster',
    causes: ['failureDetected', 'absent', 'retired'],
    rsmp: 'A0001',
    alert: 'GreenwaveNodeLost',
    text: 'cannot reach {about}',
    meaning:
      'The reporter cannot reach a node of the roster, which has failed, is stopped or is cut off.',
    action: '[Start, replace or retire the node](#failed-and-departed-nodes).',
  },
  nodeOutsideCluster: {
    ...clusterAlarms.nodeOutsideCluster,
    severity: 'passing',
    subject: 'peer',
    rsmp: 'A0009',
    alert: 'GreenwaveNetworkPartlyBlocked',
    text: 'can hear {about}, but not form one cluster with it',
    meaning: 'The reporter has heard that node for 10 s, but they form no common cluster.',
    action:
      'Check the [firewalls](../operate/networks.md#slow-and-half-broken-networks) of both hosts.',
  },
  nodeRetired: {
    severity: 'urgent',
    subject: 'reporter',
    lifetime: 'incarnation',
    owner: 'roster',
    causes: ['retired'],
    rsmp: 'A0009',
    alert: 'GreenwaveNodeRetired',
    text: 'is retired, but still running',
    meaning: 'The node is retired, but still runs.',
    action:
      'Stop the node, or [let it join again](../operate/installation.md#retire-a-node-or-an-intersection).',
  },
  nodeUnreachable: {
    ...clusterAlarms.nodeUnreachable,
    severity: 'passing',
    subject: 'peer',
    rsmp: 'A0009',
    alert: 'GreenwaveNetworkPartlyBlocked',
    text: 'cannot fully reach {about}',
    meaning: 'The node runs, but TCP or UDP between it and the reporter fails.',
    action:
      'Check the [firewalls](../operate/networks.md#slow-and-half-broken-networks) of both hosts, and the MTU.',
  },
  orderExpiryInDoubt: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'orders',
    causes: ['clockDisagrees'],
    rsmp: 'A0009',
    alert: 'GreenwaveOrderExpiryInDoubt',
    text: 'has an order whose end is in doubt',
    meaning:
      "The countdown of an order is still running, but the time of day lies outside the order's period.",
    action:
      'Check the [clocks](../operate/overrides.md#durations-and-clocks), and whether work continues on site. Then end or renew the order.',
  },
  ordersUnknown: {
    severity: 'urgent',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'description',
    causes: ['damagedStore', 'unreadableStore', 'lockedOut', 'awaitingPeer', 'unverifiedOrder'],
    rsmp: 'A0009',
    alert: 'GreenwaveOrdersUnknown',
    text: 'shows no green, because it may have lost an order',
    meaning:
      'The cabinet shows no green, because it may have lost an order. The reason begins with its start-up status.',
    action:
      'Connect a peer, [correct a key](../operate/start-up.md#a-locked-out-board), or [end the wait](../operate/start-up.md#end-a-wait-at-the-cabinet).',
  },
  planUnusable: {
    severity: 'urgent',
    subject: 'peerIntersection',
    lifetime: 'incarnation',
    owner: 'schedule',
    causes: ['noTiming', 'unknownPlan'],
    rsmp: 'A0004',
    alert: 'GreenwavePlanUnusable',
    text: 'cannot use a scheduled plan at {about}',
    meaning: 'A plan of the schedule cannot run at that intersection.',
    action: '[Correct the plan](../operate/plans.md#if-a-plan-cannot-be-used).',
  },
  processPaused: {
    ...clusterAlarms.processPaused,
    severity: 'passing',
    subject: 'none',
    rsmp: 'A0009',
    alert: 'GreenwaveProcessPaused',
    text: 'was paused, and lost the leadership',
    meaning: 'The node lost the leadership within the last 20 s, because its process was paused.',
    action: 'Reduce the load of the host, or find what has blocked the event loop.',
  },
  revokedKey: {
    ...clusterAlarms.revokedKey,
    severity: 'passing',
    subject: 'holder',
    rsmp: 'A0009',
    alert: 'GreenwaveRevokedKey',
    text: 'saw a revoked key of {about} in use',
    meaning:
      "A process has used a revoked key within the last minute, or the node's own key is revoked.",
    action: 'Stop the process, or give it a [new key](../operate/security.md#add-a-key).',
  },
  sensorFailed: {
    severity: 'passing',
    subject: 'sensor',
    lifetime: 'incarnation',
    owner: 'sensors',
    causes: ['noActivity', 'maxPresence', 'erraticCounts'],
    rsmp: 'A0302',
    alert: 'GreenwaveSensorFailed',
    text: 'has failed',
    meaning: 'The sensor is unresponsive, is stuck occupied, or reports implausible values.',
    action: '[Check the sensor](#sensors-and-adaptive-control).',
  },
  sensorsSilent: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'incarnation',
    owner: 'sensors',
    causes: ['noReadings'],
    rsmp: 'A0002',
    alert: 'GreenwaveSensorsSilent',
    text: 'receives no sensor readings',
    meaning: 'All sensors at the intersection have stopped reporting.',
    action: '[Check the sensors](#sensors-and-adaptive-control).',
  },
  steeringSuspended: {
    severity: 'passing',
    subject: 'intersection',
    lifetime: 'process',
    owner: 'host',
    causes: [],
    rsmp: 'A0009',
    alert: 'GreenwaveSteeringSuspended',
    text: 'is not steered',
    meaning: '`greenwave ntcip` cannot steer the controller, which runs its own program.',
    action: 'Remove the [cause](../connect/ntcip.md#suspension).',
  },
  storeFailed: {
    ...clusterAlarms.storeFailed,
    severity: 'urgent',
    subject: 'none',
    rsmp: 'A0002',
    alert: 'GreenwaveStoreFailed',
    text: 'cannot use its store',
    meaning: 'The node cannot read or write its store, or its disk hangs.',
    action:
      '[Repair the disk](../operate/stores.md#a-full-or-failing-disk), and leave the node running.',
  },
  storeSlow: {
    ...clusterAlarms.storeSlow,
    severity: 'passing',
    subject: 'none',
    rsmp: 'A0002',
    alert: 'GreenwaveStoreSlow',
    text: 'writes slowly to its store',
    meaning: 'Writes to the store are slow.',
    action:
      'Check the load and other writers before you replace the disk. The alarm ends after about 30 s of fast writes.',
  },
  timeZoneRulesDiffer: {
    severity: 'passing',
    subject: 'none',
    lifetime: 'process',
    owner: 'host',
    causes: [],
    rsmp: 'A0009',
    alert: 'GreenwaveTimeZoneRulesDiffer',
    text: 'has time zone rules that differ from its host’s',
    meaning: 'Node.js and the host disagree on the local time, now or within 14 days.',
    action: '[Update Node.js or tzdata](#time-zone-rules).',
  },
} as const satisfies Record<string, AlarmDefinition>;

export type AlarmKind = keyof typeof alarmTable;
export type CauseOf<Kind extends AlarmKind> = (typeof alarmTable)[Kind]['causes'][number];
export type AlarmOwner = (typeof alarmTable)[AlarmKind]['owner'];
export type KindOwnedBy<Owner extends AlarmOwner> = OwnedBy<typeof alarmTable, Owner>;

const DEFINITIONS: ReadonlyMap<string, AlarmDefinition> = new Map(Object.entries(alarmTable));

/** Returns undefined for a kind that a later release has added. */
export const definitionOf = (kind: string): AlarmDefinition | undefined => DEFINITIONS.get(kind);
