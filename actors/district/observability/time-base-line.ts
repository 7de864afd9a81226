/** Describes a time base as a journal line, whose readers do not know the node's monotonic clock. */
import type { FactOf } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';

export const describeTimeBase = (
  { source, local, planOffsetMs, at }: Omit<FactOf<'timebase.changed'>, 'type'>,
  { t, node }: Pick<JournalLine, 't' | 'node'>,
): JournalLine => ({
  t,
  node,
  kind: 'timeBase',
  source,
  ...(local && { localMs: Math.round(at + local.aheadMs), zoneMs: local.zoneMs }),
  ...(planOffsetMs !== undefined && { planMs: at + planOffsetMs }),
});
