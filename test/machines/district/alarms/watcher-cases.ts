/**
 * For each watcher, inputs and the changes that they cause. `10 +leaderless` means that the alarm is
 * raised after 10 s, and `12 -nodeLost n2` that the alarm about n2 ends after 12 s.
 */

import { buildLossReport } from '../../../../machines/cluster/consensus/lost-entries.ts';
import type { Findings, NodeView } from '../../../../machines/district/alarms/watcher.ts';
import { initialState } from '../../../../machines/district/replicated-state/apply-command.ts';
import type { ClockFault } from '../../../../machines/district/time-base/majority-time.ts';
import type { nodeWatchers } from '../../../../machines/node.ts';
import { SENSOR_FAULTS } from '../../../../protocol/cabinet/sensor-readings.ts';
import { VACANT } from '../../../../protocol/cluster/roster.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan } from '../../../../protocol/district/plan.ts';
import type { VoterStatus } from '../../../../protocol/quorum-status.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { createFreePlan } from '../../../simulation/time-base/town.ts';
import type { Input } from './watched-node.ts';

type Case = readonly [name: string, inputs: readonly Input[], changes: string];

const view = (fields: Partial<NodeView>): Input => ({ view: fields });
const repeat = (count: number, ...inputs: Input[]) => Array(count).fill(inputs).flat();
const send = (type: Message['type']): Input => ({
  type: 'wire.send',
  message: { type } as Message,
});
const elected = (leader: string): Input => ({ type: 'election.elected', leader, term: 2 });
const clocks = (...faults: ClockFault[]) => view({ compareClocks: () => faults });
const zones = (ownHours: number, baseHours: number): Input[] => [
  { type: 'clock.sampled', host: { aheadMs: 0, zoneMs: ownHours * 3_600_000 } },
  {
    type: 'timebase.changed',
    source: 'leader',
    local: { aheadMs: 0, zoneMs: baseHours * 3_600_000 },
  },
];
const judged = (findings: Partial<Findings>): Input => ({
  type: 'verifier.judged',
  findings: { refused: [], refusedOrders: [], revoked: [], ...findings },
});
const quorum = (...peers: Omit<VoterStatus, 'node'>[]) => {
  const voters = [{ isLive: true }, ...peers].map((one, k) => ({ ...one, node: `n${k + 1}` }));
  return view({ readQuorum: () => ({ voters, stopped: [], outdated: [] }) });
};

const members = createDistrict(3).intersections.map((intersection, k) => ({
  node: `n${k + 1}`,
  store: 's',
  intersection,
  links: [],
}));
const roster = (absent: string[], fields: Partial<State> = {}) =>
  view({
    readRoster: () => ({
      state: { voters: members, members, ...fields },
      voters: members,
      liveStoreOf: (node) => (absent.includes(node) ? undefined : 's'),
    }),
  });
const night = { ...createFreePlan(3), hours: { from: '22:00', to: '06:00' } };
const plans = (plan: ConfiguredPlan, fields: Partial<State> = {}) => {
  const state = { voters: members, members, ...fields };
  return view({ readPlans: () => ({ filed: [plan], state }) });
};
const withConflicts = (...conflicts: string[]): Input => ({
  type: 'replica.restored',
  state: {
    ...initialState([]),
    merges: { records: 1, directions: [], receipts: [], disputes: [], conflicts },
  },
});

const reason = 'r';
const flash = { intersection: 'x1', order: 'flash' } as const;
const addressed = view({ readAddress: () => '10.0.0.2:6000' });
const formed: Input = { type: 'genesis.formed', group: 'a' };
const lost: Input = { type: 'election.lost', reason };
const committed: Input = { type: 'replica.appended', index: 1, commit: 1, term: 2 };
const failed: Input = { type: 'membership.left', peer: 'n2', how: 'failed', reason };
const joined: Input = { type: 'membership.joined', peer: 'n2' };
const ready: Input = { type: 'lamps.ready' };
const latched: Input = { type: 'lamps.refused', reason: 'latched to flashing: r' };
const flashing: Input = { type: 'lamps.shown', lamps: { NS: 'flashingRed', walk: 'dark' } };
const silent: Input = { type: 'arrivals.lost', reason };
const held: Input = { type: 'startup.held' };
const outsider = { peer: 'n2', group: 'b', phase: 'member', host: 'h', port: 6 } as const;
const revoked: Input = { type: 'wire.revokedKeyUsed', name: 'ann', host: 'h' };

export const watcherCases: Readonly<Record<keyof typeof nodeWatchers, readonly Case[]>> = {
  clocks: [
    [
      'compares every 5 s once the membership has settled',
      [
        clocks({ node: 'n2', fault: 'differs', byMs: 90_000 }),
        7_000,
        { type: 'membership.settled' },
        5_000,
        clocks({ node: 'n2', fault: 'differs', byMs: 95_000 }),
        5_000,
        clocks({ node: 'n1', fault: 'jumped', byMs: -60_000 }),
        5_000,
        clocks(),
        5_000,
      ],
      '12 +clockDiffers n2, 22 -clockDiffers n2, 22 +clockJumped n1, 27 -clockJumped n1',
    ],
    [
      'reports a clock again if it errs in the other direction',
      [
        { type: 'membership.settled' },
        clocks({ node: 'n2', fault: 'differs', byMs: 90_000 }),
        5_000,
        clocks(
          { node: 'n2', fault: 'differs', byMs: -90_000 },
          { node: 'n1', fault: 'jumped', byMs: 60_000 },
        ),
        5_000,
      ],
      '5 +clockDiffers n2, 10 +clockDiffers n2, 10 +clockJumped n1',
    ],
    [
      'reports its own time zone once it has differed from the time base twice',
      [{ type: 'membership.settled' }, ...zones(1, -7), 12_000, ...zones(-7, -7), 5_000],
      '10 +clockDiffers n1, 15 -clockDiffers n1',
    ],
    [
      'allows the time base a moment to follow daylight saving time',
      [{ type: 'membership.settled' }, ...zones(2, 1), 6_000, ...zones(2, 2), 15_000],
      '',
    ],
    [
      'reports only the clock if its zone differs too',
      [
        { type: 'membership.settled' },
        ...zones(2, 1),
        clocks({ node: 'n1', fault: 'differs', byMs: 90_000 }),
        16_000,
      ],
      '5 +clockDiffers n1',
    ],
  ],
  schedule: [
    [
      'names the intersection that a plan lacks, while this node leads',
      [
        committed,
        plans({ ...night, ...createFreePlan(2) }),
        elected('n1'),
        5_000,
        elected('n2'),
        5_000,
      ],
      '2 +planUnusable x3, 7 -planUnusable x3',
    ],
    [
      'names itself if its file lacks a plan of the timetable',
      [
        plans(night, {
          timetable: {
            week: Array(7).fill(1),
            tables: [{ number: 1, switches: [{ minute: 0, plan: 'other' }] }],
          },
        }),
        elected('n1'),
        5_000,
      ],
      '2 +planUnusable x1',
    ],
  ],
  orders: [
    [
      'reports a dropped call for ten minutes',
      [{ type: 'calls.dropped', intersection: 'x2', group: 'NS' }, 700_000],
      '0 +callDropped x2, 600 -callDropped x2',
    ],
    [
      'follows the doubted orders',
      [{ type: 'orders.doubted', orders: [flash] }, 1_000, { type: 'orders.doubted', orders: [] }],
      '0 +orderExpiryInDoubt x1, 1 -orderExpiryInDoubt x1',
    ],
  ],
  keys: [
    [
      'ends the alarm a minute after the last use of the key',
      [revoked, 30_000, revoked, 90_000],
      '0 +revokedKey ann, 90 -revokedKey ann',
    ],
  ],
  blockedMerges: [
    [
      'follows a blocked merge',
      [{ type: 'merge.blocked', reason }, { type: 'merge.unblocked' }],
      '0 +mergeBlocked, 0 -mergeBlocked',
    ],
  ],
  merges: [
    [
      'reports each set of conflicts once',
      [withConflicts('a'), withConflicts('a'), 1_000, withConflicts('a', 'b'), withConflicts()],
      '0 +mergeConflict merge, 1 +mergeConflict merge, 1 -mergeConflict merge',
    ],
  ],
  outsiders: [
    ...(
      [
        ['a second leader', { ...outsider, type: 'membership.sighted', leader: 'n2' }],
        ['a cluster without a leader', { ...outsider, type: 'membership.sighted' }],
        ['a peer without a cluster', { ...outsider, type: 'membership.sighted', group: '' }],
        ['a peer that answers no challenge', { ...outsider, type: 'wire.unproven' }],
      ] as const
    ).map(
      ([name, event]): Case => [
        `reports ${name} from its third announcement until it joins`,
        [formed, elected('n1'), committed, ...repeat(3, event, 5_000), joined],
        '10 +nodeOutsideCluster n2, 15 -nodeOutsideCluster n2',
      ],
    ),
  ],
  leaderContact: [
    [
      'reports 10 s of unanswered requests',
      [
        ...[addressed, elected('n2'), committed],
        ...repeat(6, send('timekeeper.ask'), 2_000),
        { type: 'timekeeper.synced' },
      ],
      '10 +leaderUnreachable n1, 12 -leaderUnreachable n1',
    ],
    [
      'does not blame the leader for a pause of this process',
      [addressed, elected('n2'), committed, ...repeat(3, send('timekeeper.ask'), 60_000)],
      '',
    ],
  ],
  links: [
    [
      'follows the checks of the links',
      [
        { type: 'progress.unreachable', peer: 'n2', reason },
        { type: 'progress.cleared', peer: 'n2' },
      ],
      '0 +nodeUnreachable n2, 0 -nodeUnreachable n2',
    ],
  ],
  pauses: [
    [
      'blames a late heartbeat for the loss of the leadership',
      [elected('n1'), committed, 2_000, send('detector.beat'), lost, elected('n2'), 30_000],
      '2 +processPaused, 2 +leaderless, 2 -leaderless, 22 -processPaused',
    ],
    [
      'does not blame a pause that is long past',
      [elected('n1'), committed, 2_000, ...repeat(8, send('detector.beat'), 500), lost],
      '6 +leaderless',
    ],
  ],
  leadership: [
    [
      'ends leaderless with the next leader',
      [lost, lost, 1_000, elected('n2')],
      '0 +leaderless, 1 -leaderless',
    ],
    ['reports a cluster that never had a leader', [formed, 25_000], '10 +leaderless'],
    [
      'follows what the node observes of the voters',
      [
        ...[addressed, formed, quorum({ isLive: false }, { isLive: false }), 10_000],
        ...[quorum({ isLive: false, cannotWrite: true }, { isLive: false, hasNewStore: true })],
        ...[10_000, quorum({ isLive: true }, { isLive: false }), 10_000],
        { type: 'election.poll', from: 'n2' },
        ...[10_000, quorum(), view({ readAddress: () => undefined }), 10_000],
      ],
      '10 +leaderless, 20 +leaderless, 30 +leaderless, 40 +leaderless, 50 +leaderless',
    ],
    [
      'reports leaders that commit nothing, until the next commit',
      [elected('n2'), 6_000, elected('n3'), 6_000, committed, 60_000],
      '10 +commitsStalled, 12 -commitsStalled',
    ],
    [
      'reports a leader that stepped down, until it reaches another',
      [{ type: 'progress.stalled', reason }, 1_000, { type: 'timekeeper.synced' }],
      '0 +leaderStalled n1, 1 -leaderStalled n1',
    ],
  ],
  roster: [
    [
      'reports a failed node at once, and its intersection 2 s later',
      [roster(['n2']), failed, 5_000, roster([]), joined, 5_000],
      '0 +nodeLost n2, 2 +fallbackActive x2, 5 -nodeLost n2, 7 -fallbackActive x2',
    ],
    [
      'reports a node that stopped cleanly only after the comparison',
      [roster(['n2']), { type: 'membership.left', peer: 'n2', how: 'goodbye' }, 5_000],
      '2 +nodeLost n2, 2 +fallbackActive x2',
    ],
    [
      'gives a node that has joined 10 s to discover its peers',
      [roster(['n2']), joined, formed, elected('n1'), committed, joined, 20_000],
      '10 +nodeLost n2, 10 +fallbackActive x2',
    ],
    [
      'ends the alarm about a node that is removed from the district',
      [failed, { type: 'replica.committed', command: { kind: 'district.dismiss', node: 'n2' } }],
      '0 +nodeLost n2, 0 -nodeLost n2',
    ],
    [
      'follows the orders, preemptions and retirements that the log has for a lost node',
      [
        roster(['n2']),
        failed,
        2_000,
        ...[
          { orders: [{ ...flash, intersection: 'x3' }] },
          { orders: [{ ...flash, intersection: 'x2' }] },
          { preemptions: [{ id: 'p', intersection: 'x2', group: 'NS', forS: 60 }] },
          {
            members: members.map((one) => (one.node === 'n2' ? { ...one, store: VACANT } : one)),
            retired: [{ node: 'n2', store: 's' }],
          },
        ].flatMap((state): Input[] => [
          roster(['n2'], state),
          { type: 'replica.committed', command: { kind: 'order.give', ...flash } },
          2_000,
        ]),
      ],
      '0 +nodeLost n2, 2 +fallbackActive x2, 6 +fallbackActive x2, 8 +fallbackActive x2, 10 +nodeLost n2, 10 +fallbackActive x2',
    ],
    [
      'reports the retirement of this node',
      [roster([]), { type: 'merge.retired' }, 2_000],
      '2 +nodeRetired n1',
    ],
  ],
  store: [
    [
      'follows a store that hangs',
      [{ type: 'storage.stalled', reason }, { type: 'storage.resumed' }],
      '0 +storeFailed, 0 -storeFailed',
    ],
    [
      'reports lost entries on the follower that has them, and not on the leader',
      [
        ...[buildLossReport(7, 'n3', 'n1') as Input, 1_000],
        ...[buildLossReport(7, 'n1', 'n2') as Input, 1_000],
        { type: 'replica.diverged', leaders: ['n2'] },
        1_000,
        { type: 'replica.diverged', leaders: [] },
      ],
      '1 +entriesLost, 3 -entriesLost',
    ],
    [
      'does not take a reason for a code',
      [{ type: 'replica.refused', peer: 'n2', reason: 'the leader lacks entries up to index 7' }],
      '',
    ],
  ],
  flashing: [
    [
      'reports a flash that nobody has ordered after 60 s, until it ends',
      [flashing, 70_000, { type: 'lamps.shown', lamps: { NS: 'red', walk: 'red' } }],
      '60 +lampsFlashing x1, 70 -lampsFlashing x1',
    ],
    [
      'does not count the time under an order',
      [
        { type: 'orders.changed', orders: [flash] },
        flashing,
        100_000,
        { type: 'orders.changed', orders: [] },
        61_000,
      ],
      '160 +lampsFlashing x1',
    ],
    [
      'reports a flash under a dark order, until the signals are dark',
      [
        { type: 'orders.changed', orders: [{ ...flash, order: 'dark' }] },
        flashing,
        70_000,
        { type: 'lamps.shown', lamps: { NS: 'dark', walk: 'dark' } },
        100_000,
      ],
      '60 +lampsFlashing x1, 70 -lampsFlashing x1',
    ],
    [
      'judges only its own groups at a shared intersection, and names a clock error',
      [
        view({ sharedGroups: ['NS'] }),
        { type: 'timekeeper.synced', boundMs: 250 },
        { type: 'lamps.shown', lamps: { NS: 'flashingRed', EW: 'green' } },
        61_000,
      ],
      '60 +lampsFlashing x1',
    ],
    [
      'leaves a flash to the alarm that explains it',
      [latched, flashing, 100_000],
      '0 +lampsLatched x1',
    ],
    [
      'leaves a flash to an NTCIP controller that runs its own program',
      [{ type: 'mode.changed', mode: 'monitoring' }, flashing, 100_000],
      '',
    ],
  ],
  lamps: [
    [
      'reports a latch while the lamps flash',
      [
        latched,
        { type: 'lamps.shown', lamps: { NS: 'flashingRed', walk: 'dark' } },
        { type: 'lamps.shown', lamps: { NS: 'flashingAmber', walk: 'dark' } },
        1_000,
        { type: 'lamps.shown', lamps: { NS: 'red', EW: 'red' } },
      ],
      '0 +lampsLatched x1, 1 -lampsLatched x1',
    ],
    [
      'recognises a latch by its code, and ignores other refusals',
      [
        { type: 'lamps.refused', reason },
        1_000,
        { type: 'lamps.refused', reason, code: 'latched' },
      ],
      '1 +lampsLatched x1',
    ],
    [
      'replaces lampsLost if the driver returns with another description',
      [
        { type: 'lamps.lost', reason: 'the lamp driver has a different description' },
        { type: 'lamps.lost', reason, code: 'descriptionMismatch' },
        ready,
      ],
      '0 +lampsLost x1, 0 -lampsLost x1, 0 +lampsMismatched x1, 0 -lampsMismatched x1',
    ],
    [
      'reports a driver that lacks a feature',
      [{ type: 'lamps.lost', reason, code: 'missingFeatures' }],
      '0 +lampsMismatched x1',
    ],
    [
      'ends lampsLost when the driver is ready',
      [{ type: 'lamps.lost', reason }, ready],
      '0 +lampsLost x1, 0 -lampsLost x1',
    ],
    [
      'reports an old driver only during a flash order',
      [
        ...[view({ driverLacksFlash: () => true }), ready, 1_000],
        { type: 'orders.changed', orders: [flash] },
        ...[1_000, view({ driverLacksFlash: () => false }), ready],
      ],
      '1 +driverTooOld x1, 2 -driverTooOld x1',
    ],
    [
      'reports a rejected fallback cycle, unless a latch is the cause',
      [
        { type: 'fallback.checked', reason: 'latched to flashing: r' },
        1_000,
        { type: 'fallback.checked', reason },
        { type: 'fallback.checked' },
      ],
      '1 +fallbackUnavailable x1, 1 -fallbackUnavailable x1',
    ],
  ],
  sensors: [
    [
      'follows each sensor',
      [
        { type: 'sensors.failed', sensor: 'loop', fault: 'noActivity' },
        { type: 'sensors.restored', sensor: 'other' },
        1_000,
        { type: 'sensors.restored', sensor: 'loop' },
      ],
      '0 +sensorFailed loop, 1 -sensorFailed loop',
    ],
    [
      'reports a sensor again if its fault changes',
      SENSOR_FAULTS.map((fault) => ({ type: 'sensors.failed', sensor: 'loop', fault, reason })),
      '0 +sensorFailed loop, 0 +sensorFailed loop, 0 +sensorFailed loop',
    ],
    [
      'ends the silence with the next estimate',
      [silent, { type: 'arrivals.expected' }],
      '0 +sensorsSilent x1, 0 -sensorsSilent x1',
    ],
    ...(
      [
        ['people walk', ['people walk'], ', 0 -sensorsSilent x1'],
        ['preempt road', [], ', 0 -sensorsSilent x1'],
        ['stopLine W', ['W'], ''],
      ] as const
    ).map(([sensor, lanes, ending]): Case => {
      const failure = {
        sensor,
        fault: 'noActivity' as const,
        reason,
        groups: [],
        lanes: [...lanes],
      };
      return [
        `${ending ? 'ends' : 'keeps'} the silence if readings return with only a failed ${sensor}`,
        [silent, { type: 'sensors.read', failed: [failure] }],
        `0 +sensorsSilent x1${ending}`,
      ];
    }),
  ],
  description: [
    [
      'follows the comparison of the file',
      [{ type: 'description.compared', reason }, { type: 'description.compared' }],
      '0 +descriptionDiffers x1, 0 -descriptionDiffers x1',
    ],
    [
      'reports a start that is held',
      [held, { type: 'orders.checked' }],
      '0 +descriptionUnchecked x1, 0 -descriptionUnchecked x1',
    ],
    ...['damagedStore', 'unreadableStore', 'lockedOut', 'awaitingPeer', 'unverifiedOrder'].map(
      (status): Case => [
        `reports only the possible loss of an order with the status ${status}`,
        [
          { type: 'startup.changed', status },
          held,
          { type: 'startup.changed', status: 'supplied' },
        ],
        '0 +ordersUnknown x1, 0 -ordersUnknown x1',
      ],
    ),
  ],
  verification: [
    [
      'reports the findings that last for a second',
      [
        judged({ refused: ['retirement'], refusedOrders: [flash] }),
        1_000,
        judged({ revoked: [{ kind: 'order.give', ...flash }] }),
        1_000,
        judged({}),
        1_000,
      ],
      '1 +commandRefused x1, 2 -commandRefused x1, 2 +commandRevoked x1, 3 -commandRevoked x1',
    ],
    [
      'ignores the old states that a node passes while it catches up',
      [judged({ refused: ['description'] }), 500, judged({}), 5_000],
      '',
    ],
  ],
};
