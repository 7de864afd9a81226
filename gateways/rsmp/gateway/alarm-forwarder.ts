/**
 * Forwards a supervisor's acknowledgement of an SXL alarm to the nodes, for exactly the district
 * alarms that it represents. An acknowledgement is a datagram, so it is repeated until the nodes
 * confirm it.
 */
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import { toAuditName } from '../../../protocol/cluster/audit.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import { type AlarmId, alarmKeyOf } from '../session/equipment.ts';
import { toSxlAlarm } from './district-alarms.ts';
import type { IntersectionView } from './intersection-view.ts';

/** The delay between attempts doubles. They end when the alarm is acknowledged or ends. */
const RETRY_MIN_MS = 1_000;
const RETRY_MAX_MS = 60_000;

interface Options {
  readonly view: Pick<IntersectionView, 'alarms' | 'ownNumbers' | 'detectors'>;
  readonly client: Pick<DistrictClient, 'acknowledge'>;
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  readonly onError: (text: string) => void;
}

interface Pending {
  readonly supervisor: string;
  retryMs: number;
  dueMs: number;
}

const subjectOf = ({ about, node }: DistrictAlarm): string => about ?? node;
/** The start time distinguishes an alarm from a later one of the same kind. */
const keyOf = ({ node, alarm, about, sinceMs }: DistrictAlarm): string =>
  JSON.stringify([node, alarm, about, sinceMs]);

export class AlarmForwarder {
  readonly #options: Options;
  /** The unconfirmed acknowledgements, at most one for each active alarm. */
  readonly #pending = new Map<string, Pending>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns the subjects of the district alarms that were not acknowledged before. */
  acknowledge(alarm: AlarmId, supervisor: string): string[] {
    const { view, now } = this.#options;
    const causes = view
      .alarms()
      .filter(
        (cause) =>
          cause.by === undefined &&
          !this.#pending.has(keyOf(cause)) &&
          alarmKeyOf(toSxlAlarm(cause, view)) === alarmKeyOf(alarm),
      );
    for (const cause of causes)
      this.#pending.set(keyOf(cause), { supervisor, retryMs: RETRY_MIN_MS, dueMs: now() });
    this.poll();
    return [...new Set(causes.map(subjectOf))];
  }

  /** Call this several times a second. */
  poll(): void {
    if (this.#pending.size === 0) return;
    const { view, now } = this.#options;
    const open = view.alarms().filter(({ by }) => by === undefined);
    const keys = new Set(open.map(keyOf));
    for (const key of this.#pending.keys()) if (!keys.has(key)) this.#pending.delete(key);
    for (const alarm of open) {
      const pending = this.#pending.get(keyOf(alarm));
      if (pending && now() >= pending.dueMs) this.#send(alarm, pending);
    }
  }

  #send(alarm: DistrictAlarm, pending: Pending): void {
    const { client, now, onError } = this.#options;
    pending.dueMs = now() + pending.retryMs;
    pending.retryMs = Math.min(RETRY_MAX_MS, 2 * pending.retryMs);
    try {
      client.acknowledge(subjectOf(alarm), toAuditName(`RSMP ${pending.supervisor}`), alarm.alarm);
    } catch (error) {
      pending.dueMs = Number.POSITIVE_INFINITY;
      onError((error as Error).message);
    }
  }
}
