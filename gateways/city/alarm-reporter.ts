/**
 * Converts the nodes' alarm reports into the events `raised` and `ended`, each with the time at
 * which it happened. A report lists the active alarms and those that ended recently, so an alarm
 * that is shorter than the time between two reports, or than a gateway's restart, is reported too.
 *
 * An alarm ends only when its node says so or has left the district. The alarms of a node that is
 * merely unreachable are unknown, and remain as last reported.
 */

import type { Alarm, DistrictAlarm } from '../../protocol/alarms.ts';
import type { InboundMessageOf } from '../../protocol/district/events/event.ts';
import { listAlarmChanges } from '../../protocol/district/status/alarm-reports.ts';
import { alarmToEvent, type ReportHeader } from './district-report.ts';
import type { CityEvent } from './messages.ts';

/** Time after the start by which every running node has reported its alarms. */
const REPORT_TIMEOUT_MS = 25_000;
/** A gateway's last summary may omit the changes of this period, because a report can be lost. */
const REPORT_DELAY_MS = 10_000;

type Report = Pick<InboundMessageOf<'node.alarms'>, 'from' | 'alarms' | 'ended'>;

interface ReporterOptions {
  readonly createHeader: () => ReportHeader;
  readonly onEvent: (event: CityEvent) => void;
}

/** The id of the event that ends the alarm which this event raised. */
const endIdOf = ({ id }: CityEvent): string => id.replace(/^raised /, 'ended ');

/** Returns the events that raised an alarm which none of the events ends. */
export const findUnendedAlarms = (events: readonly CityEvent[]): CityEvent[] => {
  const ids = new Set(events.map(({ id }) => id));
  return events.filter((event) => event.kind === 'raised' && !ids.has(endIdOf(event)));
};

export class AlarmReporter {
  readonly #options: ReporterOptions;
  /** The latest report of each node, and when it arrived. */
  readonly #reports = new Map<string, Report & { readonly receivedMs: number }>();
  readonly #departedNodes = new Set<string>();
  /** The alarms that earlier gateways raised, by event id, until their nodes report. */
  readonly #inherited = new Map<string, CityEvent>();
  #inheritedAtMs = 0;
  /** Set by `start`. Alarms that ended before this time are not reported. */
  #sinceMs: number | undefined;

  constructor(options: ReporterOptions) {
    this.#options = options;
  }

  get active(): DistrictAlarm[] {
    return [...this.#reports].flatMap(([node, { alarms }]) =>
      alarms.map((alarm) => ({ ...alarm, node })),
    );
  }

  /** Starts emitting events. An earlier gateway has reported all changes up to `reportedUntilMs`. */
  start(reportedUntilMs: number | undefined, startMs: number): void {
    this.#sinceMs =
      reportedUntilMs === undefined
        ? startMs
        : Math.min(startMs, reportedUntilMs) - REPORT_DELAY_MS;
    for (const report of this.#reports.values()) this.#emitChanges(report, undefined);
  }

  /** Adopts the events with which earlier gateways raised alarms, in order to end them. */
  inherit(raised: readonly CityEvent[]): void {
    for (const event of raised) this.#inherited.set(event.id, event);
    this.#inheritedAtMs = this.#options.createHeader().atMs;
  }

  record(report: Report): void {
    const { from: node, alarms, ended = [] } = report;
    const before = this.#reports.get(node);
    const receivedMs = this.#options.createHeader().atMs;
    this.#reports.set(node, { from: node, alarms, ended, receivedMs });
    this.#departedNodes.delete(node);
    if (this.#sinceMs === undefined) return;
    this.#emitChanges(report, before);
    this.#endInherited(node);
  }

  recordDeparture(node: string): void {
    if (this.#reports.has(node)) this.#departedNodes.add(node);
  }

  /** Ends the alarms of the nodes that have left the district. Call this periodically. */
  removeFormerMembers(members: readonly string[]): void {
    for (const node of this.#departedNodes) {
      if (members.includes(node)) continue;
      this.record({ from: node, alarms: [] });
      this.#reports.delete(node);
    }
    if (this.#options.createHeader().atMs - this.#inheritedAtMs < REPORT_TIMEOUT_MS) return;
    for (const { node = '' } of this.#inherited.values())
      if (!members.includes(node)) this.#endInherited(node);
  }

  /** Emits the events of all active alarms again. */
  repeatActive(): void {
    for (const alarm of this.active) this.#emit('raised', alarm, { atMs: alarm.sinceMs });
  }

  #emitChanges(
    report: Report,
    before: (Report & { readonly receivedMs: number }) | undefined,
  ): void {
    const notBeforeMs = before?.receivedMs ?? 0;
    const changes = listAlarmChanges(before, report, this.#sinceMs ?? 0);
    for (const { standing, alarm, atMs = Number.POSITIVE_INFINITY } of changes) {
      if (standing === 'acknowledged') continue;
      this.#emit(standing, { ...alarm, node: report.from }, { atMs, notBeforeMs });
    }
  }

  /**
   * The node's time is limited to the period in which the change can have happened, so that a wrong
   * clock does not hide a new alarm among old events.
   */
  #emit(
    kind: 'raised' | 'ended',
    alarm: DistrictAlarm,
    { atMs: nodeMs, notBeforeMs = 0 }: { atMs: number; notBeforeMs?: number },
  ): void {
    const header = this.#options.createHeader();
    const atMs = Math.min(header.atMs, Math.max(notBeforeMs, nodeMs));
    this.#options.onEvent(alarmToEvent({ ...header, atMs }, alarm, kind));
  }

  /** Ends a node's inherited alarms, except those that are active or already ended. */
  #endInherited(node: string): void {
    const inherited = [...this.#inherited.values()].filter((event) => event.node === node);
    if (inherited.length === 0) return;
    const header = this.#options.createHeader();
    const { alarms = [], ended = [] } = this.#reports.get(node) ?? {};
    const idsOf = (list: readonly Alarm[]) =>
      list.map((alarm) => alarmToEvent(header, { ...alarm, node }, 'raised').id);
    const activeIds = idsOf(alarms);
    const endedIds = idsOf(ended);
    for (const event of inherited) {
      this.#inherited.delete(event.id);
      const untilMs = ended[endedIds.indexOf(event.id)]?.untilMs;
      const isEndReported = untilMs !== undefined && untilMs >= (this.#sinceMs ?? 0);
      if (isEndReported || activeIds.includes(event.id)) continue;
      const time =
        untilMs === undefined
          ? { isEarlier: true as const }
          : { atMs: Math.min(header.atMs, Math.max(0, untilMs)) };
      this.#options.onEvent({ ...event, ...header, ...time, id: endIdOf(event), kind: 'ended' });
    }
  }
}
