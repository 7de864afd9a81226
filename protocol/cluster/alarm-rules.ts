/**
 * When each alarm of the cluster ends, and who may raise it. A district's `alarm-table.ts` adds its
 * own alarms, and what operators are told about each.
 */

export interface AlarmRule {
  /**
   * Every alarm ends when its owner ends it. An `incarnation` alarm also ends when the node restarts
   * within its process, whereas a `process` alarm is raised again. An alarm with `quietMs` reports
   * an event, and ends that long after a watcher last raised it.
   */
  readonly lifetime: 'incarnation' | 'process' | { readonly quietMs: number };
  /**
   * The only watcher that may raise and end the alarm, or `host` if no watcher
   * does. The process reports through `node.alarms` what its node cannot observe, such as a file.
   */
  readonly owner: string;
  /** The codes that the watcher gives in the field `cause`. The process gives `HOST_CAUSE`. */
  readonly causes: readonly string[];
}

export type AlarmRules<Kind extends string = string> = Readonly<Record<Kind, AlarmRule>>;

/** The kinds of alarm whose rule names `Owner`. */
export type OwnedBy<Rules extends AlarmRules, Owner> = {
  [Kind in keyof Rules]: Rules[Kind]['owner'] extends Owner ? Kind : never;
}[keyof Rules];

export const clusterAlarms = {
  commitsStalled: {
    lifetime: 'incarnation',
    owner: 'leadership',
    causes: ['noCommit'],
  },
  entriesLost: {
    lifetime: 'incarnation',
    owner: 'store',
    causes: ['leaderStale'],
  },
  keyFileUnusable: {
    lifetime: 'process',
    owner: 'host',
    causes: [],
  },
  keysNotStored: {
    lifetime: 'process',
    owner: 'host',
    causes: [],
  },
  leaderStalled: {
    lifetime: 'incarnation',
    owner: 'leadership',
    causes: ['steppedDown'],
  },
  leaderUnreachable: {
    lifetime: 'incarnation',
    owner: 'leaderContact',
    causes: ['noResponse'],
  },
  leaderless: {
    lifetime: 'incarnation',
    owner: 'leadership',
    causes: [
      'leaderLost',
      'noMembers',
      'majorityMissing',
      'soleVoter',
      'datagramsMissing',
      'electionFails',
    ],
  },
  mergeBlocked: {
    lifetime: 'incarnation',
    owner: 'blockedMerges',
    causes: ['mergeRefused'],
  },
  nodeOutsideCluster: {
    lifetime: 'incarnation',
    owner: 'outsiders',
    causes: ['noCluster', 'otherCluster', 'otherClusterLeaderless', 'noResponse'],
  },
  nodeUnreachable: {
    lifetime: 'incarnation',
    owner: 'links',
    causes: ['linkBroken'],
  },
  processPaused: {
    lifetime: { quietMs: 20_000 },
    owner: 'pauses',
    causes: ['heartbeatLate'],
  },
  revokedKey: {
    lifetime: { quietMs: 60_000 },
    owner: 'keys',
    causes: ['keyInUse'],
  },
  storeFailed: {
    lifetime: 'incarnation',
    owner: 'store',
    causes: ['writesStalled'],
  },
  storeSlow: {
    lifetime: 'incarnation',
    owner: 'host',
    causes: [],
  },
} as const satisfies AlarmRules;

export type ClusterAlarmKind = keyof typeof clusterAlarms;
export type ClusterAlarmOwner = (typeof clusterAlarms)[ClusterAlarmKind]['owner'];
export type ClusterAlarmCause<Kind extends ClusterAlarmKind> =
  (typeof clusterAlarms)[Kind]['causes'][number];
