/**
 * Converts the alarm reports of a district's nodes into the beginnings and ends of alarms, each with
 * the time at which it happened. Nodes push a report whenever an alarm changes. A report also lists
 * the alarms that ended recently, so a short alarm is not missed when a report is lost.
 */

import type { AlarmChange } from '../../../protocol/alarms.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { listAlarmChanges } from '../../../protocol/district/status/alarm-reports.ts';

/** A change of an alarm. `atMs` is its Unix time according to the node's clock. */
export type TimedAlarmChange = AlarmChange & { readonly atMs: number };

type Report = Pick<InboundMessageOf<'node.alarms'>, 'from' | 'alarms' | 'ended'>;

export class AlarmWatch {
  readonly #wall: () => number;
  readonly #startedMs: number;
  readonly #reports = new Map<string, Report>();

  constructor(wall: () => number = Date.now) {
    this.#wall = wall;
    this.#startedMs = wall();
  }

  /**
   * Returns the changes since the node's previous report, oldest first. Alarms that ended before the
   * watch started are omitted.
   */
  record({ from: node, alarms, ended = [] }: Report): TimedAlarmChange[] {
    const before = this.#reports.get(node);
    const report = { from: node, alarms, ended };
    this.#reports.set(node, report);
    return listAlarmChanges(before, report, this.#startedMs).map(
      ({ standing, alarm: { sinceMs: _, ...alarm }, atMs = this.#wall() }) => ({
        node,
        standing,
        ...alarm,
        atMs,
      }),
    );
  }
}
