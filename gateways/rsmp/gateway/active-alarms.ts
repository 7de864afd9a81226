/**
 * The active alarms of the district, from the reports that the nodes push. The alarms of a node
 * that has stopped reporting stay active, because nothing is known about their end.
 */

import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import { definitionOf } from '../../../protocol/district/alarm-table.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { concernsIntersection } from '../../../protocol/district/status/alarm-rows.ts';
import {
  AlarmWatch,
  type TimedAlarmChange,
} from '../../../runtime/district/operator/alarm-watch.ts';
import { CONTACT_TIMEOUT_MS } from './node-reports.ts';

/** True if an alarm is reported at this intersection. */
export const isReportedAt = (
  { alarm, about, node }: Pick<DistrictAlarm, 'alarm' | 'about' | 'node'>,
  intersection: Intersection,
): boolean =>
  concernsIntersection(
    { alarm, ...(about !== undefined && { about }), nodes: [node] },
    { id: intersection.id, nodes: nodesOf(intersection) },
  );

type Report = Pick<InboundMessageOf<'node.alarms'>, 'from' | 'alarms' | 'ended' | 'wallMs'>;

export class ActiveAlarms {
  readonly #now: () => number;
  readonly #watch = new AlarmWatch();
  /** When each node last reported. */
  readonly #reportedMs = new Map<string, number>();
  #alarms: readonly DistrictAlarm[] = [];

  /** `now` returns monotonic time in milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Applies the changes in a report one by one, and calls `onChange` after each. */
  record(report: Report, onChange: (change: TimedAlarmChange) => void): void {
    this.#reportedMs.set(report.from, this.#now());
    for (const change of this.#watch.record(report)) {
      this.#alarms = applyAlarmChange(this.#alarms, change, change.atMs);
      onChange(change);
    }
  }

  /**
   * Returns the alarms that concern an intersection. An alarm from a silent peer is outdated if the
   * node that it is about is reporting.
   */
  at(intersection: Intersection): DistrictAlarm[] {
    const isOutdated = ({ alarm, about = '', node }: DistrictAlarm) => {
      const subject = definitionOf(alarm)?.subject;
      if (this.#isReporting(node)) return false;
      if (subject === 'peer') return this.#isReporting(about);
      return (
        subject === 'peerIntersection' && nodesOf(intersection).some((id) => this.#isReporting(id))
      );
    };
    return this.#alarms.filter((alarm) => isReportedAt(alarm, intersection) && !isOutdated(alarm));
  }

  #isReporting(node: string): boolean {
    const reportedMs = this.#reportedMs.get(node) ?? Number.NEGATIVE_INFINITY;
    return this.#now() - reportedMs <= CONTACT_TIMEOUT_MS;
  }
}
