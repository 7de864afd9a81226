/**
 * Mirrors the district's alarms as the RSMP alarms of a site, and builds the alarm messages. All
 * supervisors of a site share these alarms.
 */
import { createActor } from 'xstate';
import { alarms } from '../exchange-list/alarms.ts';
import { formatTimestamp } from '../exchange-list/values.ts';
import { type AlarmChange, alarmMachine } from './alarm.ts';
import { type AlarmId, alarmKeyOf, type Component, type RaisedAlarm } from './equipment.ts';
import type { PersistedAlarm } from './persisted-state.ts';

/**
 * How long an alarm that was restored from disk stays active if the district does not report it
 * again. After a restart, the district takes some time to report all its alarms.
 */
const RESTORE_GRACE_MS = 15_000;

interface TrackedAlarm extends AlarmId {
  readonly actor: ReturnType<typeof startAlarmActor>;
  details: Readonly<Record<string, string>>;
  /** The time at which the alarm last became active or inactive, on the site's clock. */
  changedMs: number;
  /** True if the alarm was restored from disk, and the district has not reported it since. */
  isRestored: boolean;
}

const startAlarmActor = (persisted?: PersistedAlarm) =>
  createActor(alarmMachine, persisted && { snapshot: toSnapshot(persisted) }).start();

const toSnapshot = ({ isActive, isAcknowledged, isSuspended }: PersistedAlarm) =>
  alarmMachine.getPersistedSnapshot(
    alarmMachine.resolveState({
      value: {
        activity: isActive ? 'active' : 'inactive',
        acknowledgement: isAcknowledged ? 'acknowledged' : 'unacknowledged',
        suspension: isSuspended ? 'suspended' : 'resumed',
      },
    }),
  );

/** The fields of an RSMP alarm message, except for the message id and the component id. */
export interface AlarmReport {
  readonly component: Component;
  readonly fields: Readonly<Record<string, unknown>>;
}

export type AlarmAction = 'acknowledge' | 'suspend' | 'resume';

interface Options {
  /** Returns the time on the site's clock, which a supervisor can set. */
  readonly nowMs: () => number;
  /** Returns monotonic time in milliseconds. */
  readonly monotonicMs: () => number;
  /** Called with each alarm change that must be reported. */
  readonly onChange: (report: AlarmReport) => void;
}

export class SiteAlarms {
  /** The alarms that have left their initial state at least once. */
  readonly #tracked = new Map<string, TrackedAlarm>();
  readonly #options: Options;
  readonly #startedMs: number;
  readonly #graceEndMs: number;

  /** Change counter, incremented on every alarm state change. */
  changes = 0;

  constructor(options: Options, persisted: readonly PersistedAlarm[]) {
    this.#options = options;
    this.#startedMs = options.nowMs();
    this.#graceEndMs = options.monotonicMs() + RESTORE_GRACE_MS;
    for (const alarm of persisted) this.#add(alarm, alarm);
  }

  /**
   * Synchronises the site's alarms with the alarms that are active in the district. An alarm that is
   * no longer active is reported to have ended at `endedMs`.
   */
  synchronise(activeAlarms: readonly RaisedAlarm[], endedMs: number): void {
    const raised = new Map(activeAlarms.map((alarm) => [alarmKeyOf(alarm), alarm]));
    const isInGrace = this.#options.monotonicMs() < this.#graceEndMs;
    for (const [key, tracked] of this.#tracked) {
      if (raised.has(key) || !isActive(tracked) || (tracked.isRestored && isInGrace)) continue;
      tracked.changedMs = endedMs;
      tracked.actor.send({ type: 'alarm.end' });
    }
    for (const alarm of raised.values()) {
      const tracked = this.#getOrAdd(alarm);
      tracked.details = alarm.details;
      tracked.isRestored = false;
      if (!isActive(tracked)) {
        tracked.changedMs = alarm.sinceMs ?? this.#options.nowMs();
        tracked.actor.send({ type: 'alarm.raise' });
      }
      // A suspended alarm causes no messages, so its acknowledgement is applied when it is resumed.
      if (alarm.isAcknowledged && !isAcknowledged(tracked) && !isSuspended(tracked)) {
        tracked.actor.send({ type: 'alarm.acknowledge' });
      }
    }
  }

  /**
   * Applies a supervisor's request. A change is reported through `onChange`. If nothing changes, the
   * response is returned instead.
   */
  applyRequest(alarm: AlarmId, action: AlarmAction): AlarmReport | undefined {
    const tracked = this.#getOrAdd(alarm);
    const event = { type: `alarm.${action}` } as const;
    if (!tracked.actor.getSnapshot().can(event)) {
      return this.#buildReport(tracked, action === 'acknowledge' ? 'Acknowledge' : 'Suspend');
    }
    tracked.actor.send(event);
    return undefined;
  }

  /** Returns the current state of an alarm. */
  report(alarm: AlarmId): AlarmReport {
    const tracked = this.#tracked.get(alarmKeyOf(alarm));
    if (tracked) return this.#buildReport(tracked, 'Issue');
    const initial = { isActive: false, isAcknowledged: true, isSuspended: false, details: {} };
    return buildReport({ ...alarm, ...initial, changedMs: this.#startedMs }, 'Issue');
  }

  /** Returns the priorities of the active alarms. */
  activePriorities(): number[] {
    return [...this.#tracked.values()].filter(isActive).map(({ code }) => priorityOf(code));
  }

  /** Returns all alarms in the form in which they are persisted across restarts. */
  toPersisted(): PersistedAlarm[] {
    return [...this.#tracked.values()].map(toState);
  }

  /** The timestamp of a report is the time of the event that its specialisation (`by`) names. */
  #buildReport(tracked: TrackedAlarm, by: AlarmChange['by']): AlarmReport {
    const changedMs = by === 'Issue' ? tracked.changedMs : this.#options.nowMs();
    return buildReport({ ...toState(tracked), changedMs }, by);
  }

  #getOrAdd(alarm: AlarmId): TrackedAlarm {
    return this.#tracked.get(alarmKeyOf(alarm)) ?? this.#add(alarm);
  }

  #add({ component, code }: AlarmId, persisted?: PersistedAlarm): TrackedAlarm {
    const { details = {}, changedMs = this.#startedMs } = persisted ?? {};
    const tracked: TrackedAlarm = {
      component,
      code,
      actor: startAlarmActor(persisted),
      details,
      changedMs,
      isRestored: persisted !== undefined,
    };
    tracked.actor.subscribe(() => {
      this.changes += 1;
    });
    tracked.actor.on('alarm.changed', ({ by }) =>
      this.#options.onChange(this.#buildReport(tracked, by)),
    );
    this.#tracked.set(alarmKeyOf(tracked), tracked);
    return tracked;
  }
}

const priorityOf = (code: string): number => alarms[code]?.priority ?? 3;

const isActive = ({ actor }: TrackedAlarm): boolean =>
  actor.getSnapshot().matches({ activity: 'active' });

const isAcknowledged = ({ actor }: TrackedAlarm): boolean =>
  actor.getSnapshot().matches({ acknowledgement: 'acknowledged' });

const isSuspended = ({ actor }: TrackedAlarm): boolean =>
  actor.getSnapshot().matches({ suspension: 'suspended' });

const toState = (tracked: TrackedAlarm): PersistedAlarm => ({
  component: tracked.component,
  code: tracked.code,
  details: tracked.details,
  changedMs: tracked.changedMs,
  isActive: isActive(tracked),
  isAcknowledged: isAcknowledged(tracked),
  isSuspended: isSuspended(tracked),
});

const buildReport = (state: PersistedAlarm, by: AlarmChange['by']): AlarmReport => ({
  component: state.component,
  fields: {
    aCId: state.code,
    xACId: '',
    xNACId: '',
    aSp: by,
    ack: state.isAcknowledged ? 'Acknowledged' : 'notAcknowledged',
    aS: state.isActive ? 'Active' : 'inActive',
    // The official RSMP schemas capitalise this value differently depending on the alarm
    // specialisation (`aSp`).
    sS: state.isSuspended ? (by === 'Suspend' ? 'Suspended' : 'suspended') : 'notSuspended',
    aTs: formatTimestamp(state.changedMs),
    cat: 'D',
    pri: `${priorityOf(state.code)}`,
    rvs: Object.entries(state.details).map(([n, v]) => ({ n, v })),
  },
});
