/**
 * Test generator inputs for cluster configuration changes (`contract`): every phase of a change,
 * initiated by this node or by a peer.
 */
import { contractDigest, discoveryDefault } from '../../../protocol/cluster/timing.ts';
import type { EventDomain } from '../event-domain.ts';
import { committedEvent, member, restoredEvent, self, timing } from './shared-values.ts';

const newTiming = { ...timing, retryMs: 500 };
const nextDigest = contractDigest({ timing: newTiming, discovery: discoveryDefault });
const members = ['a', 'b'].map((node) => member(node));

export const contract: EventDomain = {
  starts: {
    'a node': { ...self, filed: timing, isObserver: false, agreed: null },
    'an observer': { ...self, filed: timing, isObserver: true, agreed: null },
  },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'election.elected leader': ['b', 'a'],
    'storage.written ticket': ({ ticket }) => [ticket, 0],
    'membership.left how': ['goodbye'],
    peer: ['a'],
  },
  events: [
    restoredEvent({ members }),
    restoredEvent({ members, contract: { timing: newTiming, former: [timing] } as never }),
    committedEvent({ kind: 'contract.prepare', from: timing, to: newTiming }, 1),
    committedEvent({ kind: 'contract.ready', next: nextDigest, node: 'a', store: 'sa' }, 2),
    committedEvent({ kind: 'contract.ready', next: nextDigest, node: 'b', store: 'sb' }, 3),
    committedEvent({ kind: 'contract.switch', next: nextDigest, absent: [] }, 4),
    committedEvent({ kind: 'contract.withdraw', next: nextDigest }, 5),
  ],
};
