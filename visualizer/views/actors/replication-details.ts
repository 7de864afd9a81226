/** Reads what only a replicated actor and its children have: a leader, deadlines, and further children. */
import type { ReplicationDetails } from '../../../protocol/replication-details.ts';
import type { Actor } from '../../model/actor-log.ts';
import { toFields, toList, toText } from '../statecharts/definition-values.ts';

/** Any local program can send these fields, so none is taken on trust. */
export const readReplication = ({ state }: Actor): ReplicationDetails & { isLeader: boolean } => {
  const { member, leader, timers, childCount } = toFields(
    JSON.parse(state.data['replication'] ?? '{}'),
  );
  return {
    ...(typeof member === 'string' && { member }),
    isLeader: typeof member === 'string' && member === leader,
    childCount: typeof childCount === 'number' ? childCount : 0,
    timers: toList(timers)
      .map(toFields)
      .flatMap(({ event, dueMs }) =>
        typeof dueMs === 'number' ? { event: toText(event) ?? '', dueMs } : [],
      ),
  };
};
