/**
 * Spares machines the two most frequent events where these tell them nothing: the heartbeats of
 * other backups, and all but the last of a batch of committed commands for traffic. The machines
 * would end in the same state with them, so the model checker delivers everything. Machines for
 * shared intersections get hardly any event elsewhere. Watchers and the journal see every event.
 */
import type { BusEvent } from '../../protocol/cluster/event.ts';
import type { RoutingTable, Spared } from './bus.ts';

/** On a backup these follow the leader alone. */
const FOLLOWERS = ['election', 'replica'];
/** Of commands for traffic these keep only the state and the index, which the next entry has too. */
const CLUSTER_KEEPERS = ['contract', 'lease', 'enrolment', 'electorate'];
const TRAFFIC: ReadonlySet<string> = new Set(['plan.adopt', 'right.grant', 'right.release']);

const isOfTraffic = (event: BusEvent | undefined): boolean =>
  event?.type === 'replica.committed' && TRAFFIC.has(event.command.kind);

/** At an intersection of one node these stay in their first state, and only follow the contract. */
export const SHARERS = ['demand', 'holder', 'witness'];

/** The routing table of a node that shares no intersection. */
export const withoutSharers = (audience: RoutingTable): RoutingTable =>
  new Map(
    [...audience].map(([type, ids]) => [
      type,
      ids.filter((id) => type === 'contract.changed' || !SHARERS.includes(id)),
    ]),
  );

/** Which machines of the node `id` do not need an event. It has to be asked about each, in order. */
export const sparedAt = (id: string): Spared => {
  let leader = id;
  return (delivered, next) => {
    const event = delivered as BusEvent;
    switch (event.type) {
      case 'election.elected':
        leader = event.leader;
        return undefined;
      case 'detector.beat': {
        const isOfFellow = leader !== id && event.leader === leader && event.from !== leader;
        return isOfFellow ? FOLLOWERS : undefined;
      }
      case 'replica.committed':
        return isOfTraffic(event) && isOfTraffic(next as BusEvent | undefined)
          ? CLUSTER_KEEPERS
          : undefined;
      default:
        return undefined;
    }
  };
};
