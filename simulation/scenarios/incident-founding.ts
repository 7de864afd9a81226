/** Brings a district into service, and gives some districts the past of an old one. */
import { HISTORY_MAX } from '../../protocol/cluster/audit.ts';
import type { Random } from '../district/random.ts';
import type { Field } from './incident-field.ts';
import { withOperator } from './incident-operator.ts';
import { converge } from './incident-settlement.ts';

/**
 * - `together`: all nodes start at once.
 * - `grown`: the first node runs alone, and an image of its card is taken before the others start.
 * - `aged`: the first node also fills the history, and the last one joins by a merge.
 */
export type Founding = 'together' | 'grown' | 'aged';

/** Time for a node that is alone to bootstrap a cluster and to register its intersection. */
const BOOTSTRAP_MS = 8_000;
/** The share of districts with more than three intersections whose last one is built later. */
const UNFINISHED_RATIO = 0.3;

export const foundDistrict = async (field: Field, founding: Founding, rng: Random) => {
  const { ids } = field.simulation;
  const nodes = ids.length > 3 && rng.chance(UNFINISHED_RATIO) ? ids.slice(0, -1) : ids;
  const [first = '', ...others] = nodes;
  if (founding === 'together') field.nodes = nodes;
  field.install(first, { start: founding === 'together' ? 'plain' : 'alone' });
  if (founding !== 'together') {
    await withOperator(field, [first], async (operator) => {
      if (founding === 'aged') await operator.fillHistory(HISTORY_MAX);
    });
    field.takeImage(first);
  }
  const merging = founding === 'aged' ? others.slice(-1) : [];
  field.nodes = nodes;
  field.disconnect(merging);
  for (const node of others) {
    field.install(node, { start: merging.includes(node) ? 'alone' : 'plain' });
  }
  await field.wait(merging.length > 0 ? BOOTSTRAP_MS : 0);
  await converge(field);
  for (const node of nodes) field.copyFile(node, field.intersectionOf(node));
};
