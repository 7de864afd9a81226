/** Formats the table of active overrides for `greenwave order` and `greenwave status`. */

import { createLocalTimeConverter } from '../../actors/district/time/local-time.ts';
import { withSuspended } from '../../machines/district/commands/overrides.ts';
import { formatAuthor } from '../../protocol/cluster/audit.ts';
import { formatOverride } from '../../protocol/district/log/order-text.ts';
import { createTimestampFormatter } from '../../runtime/district/history/local-timestamp.ts';
import type { ReportedOrder } from '../../runtime/district/operator/district-status.ts';
import { formatTimeOfDay } from '../../runtime/district/operator/timetable-rows.ts';
import { formatTable } from '../../runtime/io/fitted-table.ts';

export const formatOrdersTable = (
  orders: readonly ReportedOrder[],
  timeZone: string | undefined,
): string =>
  formatTable(
    ['intersection', 'order', 'until', 'by'],
    orders.flatMap((order) =>
      withSuspended(order).map((one, k) => [
        one.intersection,
        `${formatOverride(one)}${k > 0 ? ' (suspended)' : order.isPending ? ' (pending)' : ''}`,
        formatExpiry(one.untilMs, timeZone),
        formatAuthor(one.by),
      ]),
    ),
  );

/** Formats a time as `2026-12-24 17:30:05` in the district's time zone. */
export const formatTimestamp = (atMs: number, timeZone: string | undefined): string =>
  createTimestampFormatter(timeZone)(atMs);

/** Formats the expiry time of an override in the district's time zone. */
export const formatExpiry = (untilMs: number | undefined, timeZone: string | undefined): string =>
  untilMs === undefined ? 'further notice' : formatEndTime(untilMs, Date.now(), timeZone);

/**
 * Formats `untilMs` as `17:30`, or as `2026-12-24 17:30` if it is not on the same day as `nowMs`.
 */
export const formatEndTime = (
  untilMs: number,
  nowMs: number,
  timeZone: string | undefined,
): string => {
  const localTime = createLocalTimeConverter(timeZone);
  const { date, minute } = localTime(untilMs);
  return date === localTime(nowMs).date
    ? formatTimeOfDay(minute)
    : `${date} ${formatTimeOfDay(minute)}`;
};
