/** Describes a node's current state as journal lines, for a reader that missed the earlier ones. */

import type { Context as Detector } from '../../../machines/cluster/membership/detector.ts';
import type { Context as Membership } from '../../../machines/cluster/membership/membership.ts';
import { phiAfter } from '../../../machines/cluster/membership/phi-accrual.ts';
import { intervalStatsOf } from '../../../machines/cluster/membership/suspicion.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { Context as Timebase } from '../../../machines/district/time-base/timebase.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { describeLogTail } from './log-tail.ts';
import { describeTimeBase } from './time-base-line.ts';

interface Moment {
  readonly t: number;
  /** The same time as `t`, on the node's monotonic clock. */
  readonly nowMs: number;
  readonly node: string;
  readonly intersection: string;
  readonly lamps: Lamps | undefined;
}

type Snapshots = ReadonlyMap<string, { readonly value?: unknown; readonly context?: unknown }>;

const listPeers = (membership: Membership | undefined): Fact[] =>
  (membership?.view ?? []).map(([peer, { incarnation, store, host, port }]) => ({
    type: 'membership.joined',
    peer,
    peerIncarnation: incarnation,
    store,
    host,
    port,
  }));

const listTopology = (detector: Detector | undefined): Fact[] =>
  !detector || detector.topology === 'mesh'
    ? []
    : [{ type: 'detector.topologyChanged', topology: detector.topology }];

const listSuspicions = (detector: Detector | undefined, nowMs: number): Fact[] =>
  Object.entries(detector?.peers ?? {}).flatMap(([peer, record]) => {
    if (!detector || record.status !== 'suspected') return [];
    const phi = phiAfter(nowMs - record.lastAt, intervalStatsOf(detector.timing, record));
    const reason = 'its heartbeats are overdue';
    return [{ type: 'detector.suspected', peer, phi, reason, code: 'heartbeatsOverdue' }];
  });

/** Lists the state of each machine, the peers, the suspicions, the time base, the log and the lamps. */
export const listCurrentLines = (
  snapshots: Snapshots,
  { t, nowMs, node, intersection, lamps }: Moment,
): JournalLine[] => {
  const detector = snapshots.get('detector')?.context as Detector | undefined;
  const events = [
    ...listPeers(snapshots.get('membership')?.context as Membership | undefined),
    ...listTopology(detector),
    ...listSuspicions(detector, nowMs),
  ];
  const replica = snapshots.get('replica')?.context as Replica | undefined;
  const timeBase = (snapshots.get('timebase')?.context as Timebase | undefined)?.published;
  return [
    ...[...snapshots].map(
      ([machine, { value }]): JournalLine => ({ t, node, kind: 'state', machine, value }),
    ),
    ...events.map((event): JournalLine => ({ t, node, kind: 'fact', event })),
    ...(timeBase ? [describeTimeBase({ ...timeBase, at: nowMs }, { t, node })] : []),
    ...(replica ? [{ t, node, kind: 'log' as const, ...describeLogTail(replica) }] : []),
    ...(lamps ? [{ t, node, kind: 'lamps' as const, intersection, lamps }] : []),
  ];
};
