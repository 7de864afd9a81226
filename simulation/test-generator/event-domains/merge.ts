/**
 * Test generator inputs for cluster merging: older and newer clusters, and their responses to merge
 * requests.
 */
import type { EventDomain } from '../event-domain.ts';
import { self } from './shared-values.ts';

const clusterNames = ['m', 'a', 'z'];

export const merge: EventDomain = {
  starts: { 'a node': { id: 'b', district: 'd', timing: self.timing } },
  values: {
    'genesis.formed group': ['m'],
    'membership.sighted group': [...clusterNames, ''],
    'merge.ask wanted': ({ group }) => [group || 'm', 'z'],
    'merge.ask group': ['z', 'm'],
    'merge.welcome group': ({ wanted }) => [wanted || 'a', 'q'],
    'election.elected leader': ['b', 'a'],
    'membership.sighted phase': ['member'],
    'membership.sighted leader': ['a', undefined],
    'storage.written ticket': [1, 0],
  },
  stallsMs: [10_000],
};
