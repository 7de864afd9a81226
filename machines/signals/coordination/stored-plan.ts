/**
 * Reads the stored log to recover the plan that a node followed before a restart. The log does not
 * record the commit index, which only a leader can provide. A node that waited for a leader would
 * start with a stage that does not follow the plan, and a node that cannot reach a majority would
 * never resume its plan.
 *
 * The last entries may never have been committed. This is harmless, because safety does not depend
 * on the plan, and the committed plan replaces the recovered one as soon as it is known.
 */

import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { runningPlanOf } from '../../district/commands/adjustments.ts';
import { apply, initialState } from '../../district/replicated-state/apply-command.ts';

/**
 * Returns the last plan in a stored log. Returns null if there is none, or if the plan was made for
 * a different description of the intersection, whose stages may have changed.
 */
export const recoverStoredPlan = (
  { base, first, entries }: StoredLog,
  intersection: Intersection | null,
): Plan | null => {
  const entriesAfterSnapshot = entries.slice(Math.max(0, (base?.index ?? 0) + 1 - first));
  const state = entriesAfterSnapshot.reduce(
    (current, { command }) => apply(current, command),
    base?.state ?? initialState([]),
  );
  const stored = intersectionsOf(state).find(({ id }) => id === intersection?.id);
  const isUnchanged = canonicalJson(stored) === canonicalJson(intersection);
  return (isUnchanged && runningPlanOf(state)) || null;
};
