/** Mirrors the district's alarms as the RSMP alarms of a site, and builds the alarm messages. */
import { createActor } from 'xstate';
import { alarms } from '../exchange-list/alarms.ts';
import { formatTimestamp } from '../exchange-list/values.ts';
import { type AlarmChange, alarmMachine } from './alarm.ts';
import type { Component, RaisedAlarm } from './equipment.ts';
import type { PersistedAlarm } from './persisted-state.ts';

/**
 * How long an alarm that was restored from disk stays active if the district does not report it
 * again. After a restart, the district takes some time to report all its alarms.
 */
const RESTORE_GRACE_MS = 15_000;

interface TrackedAlarm {
  readonly component: Component;
  readonly code: string;
  readonly actor: ReturnType<typeof startAlarmActor>;
  details: Readonly<Record<string, string>>;
  changedMs: number;
  /**
   * The time until which the RSMP alarm is kept active, even if the district does not report the
   * underlying alarm.
   */
  holdUntilMs: number;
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

type AlarmId = Pick<RaisedAlarm, 'component' | 'code'>;
const keyOf = ({ component: { kind, number }, code }: AlarmId) => `${kind} ${number} ${code}`;

export class SiteAlarms {
  readonly #tracked = new Map<string, TrackedAlarm>();
  readonly #nowMs: () => number;
  readonly #onChange: (report: AlarmReport) => void;

  /** Change counter, incremented on every alarm state change. */
  changes = 0;

  /** `onChange` is called with each alarm change that must be reported. */
  constructor(nowMs: () => number, onChange: (report: AlarmReport) => void) {
    this.#nowMs = nowMs;
    this.#onChange = onChange;
  }

  /** Synchronises the site's alarms with the alarms that are currently active in the district. */
  synchronise(activeAlarms: readonly RaisedAlarm[]): void {
    const raised = new Map(activeAlarms.map((alarm) => [keyOf(alarm), alarm]));
    for (const [key, { actor, holdUntilMs }] of this.#tracked) {
      if (raised.has(key) || !isActive(actor) || holdUntilMs > this.#nowMs()) continue;
      actor.send({ type: 'alarm.end' });
    }
    for (const alarm of raised.values()) {
      const tracked = this.#getOrAdd(alarm);
      tracked.details = alarm.details;
      tracked.holdUntilMs = 0;
      if (!isActive(tracked.actor)) tracked.actor.send({ type: 'alarm.raise' });
      if (alarm.isAcknowledged && !isAcknowledged(tracked.actor)) {
        tracked.actor.send({ type: 'alarm.acknowledge' });
      }
    }
  }

  /**
   * Applies a supervisor's request to acknowledge, suspend or resume an alarm. Returns true if the
   * state changed.
   */
  applyRequest(alarm: AlarmId, action: 'acknowledge' | 'suspend' | 'resume'): boolean {
    const { actor } = this.#getOrAdd(alarm);
    const hasEffect = actor.getSnapshot().can({ type: `alarm.${action}` });
    actor.send({ type: `alarm.${action}` });
    return hasEffect;
  }

  /** Returns the current state of an alarm. */
  report(alarm: AlarmId): AlarmReport {
    return buildReport(this.#getOrAdd(alarm), 'Issue');
  }

  /** Returns the current state of every tracked alarm, including inactive ones. */
  reports(): AlarmReport[] {
    return [...this.#tracked.values()].map((tracked) => buildReport(tracked, 'Issue'));
  }

  /** Returns the priorities of the active alarms. */
  activePriorities(): number[] {
    const active = [...this.#tracked.values()].filter(({ actor }) => isActive(actor));
    return active.map(({ code }) => alarms[code]?.priority ?? 3);
  }

  /** Returns all alarms in the form in which they are persisted across restarts. */
  toPersisted(): PersistedAlarm[] {
    return [...this.#tracked.values()].map(({ component, code, actor, details, changedMs }) => ({
      component,
      code,
      details,
      changedMs,
      isActive: isActive(actor),
      isAcknowledged: isAcknowledged(actor),
      isSuspended: actor.getSnapshot().matches({ suspension: 'suspended' }),
    }));
  }

  restore(alarms: readonly PersistedAlarm[]): void {
    for (const alarm of alarms) this.#add(alarm, alarm);
  }

  #getOrAdd(alarm: AlarmId): TrackedAlarm {
    return this.#tracked.get(keyOf(alarm)) ?? this.#add(alarm);
  }

  #add(alarm: AlarmId, persisted?: PersistedAlarm): TrackedAlarm {
    const { component, code } = alarm;
    const nowMs = this.#nowMs();
    const { details = {}, changedMs = nowMs } = persisted ?? {};
    const tracked: TrackedAlarm = {
      component,
      code,
      actor: startAlarmActor(persisted),
      details,
      changedMs,
      holdUntilMs: persisted ? nowMs + RESTORE_GRACE_MS : 0,
    };
    tracked.actor.subscribe(() => {
      this.changes += 1;
    });
    tracked.actor.on('alarm.changed', ({ by }) => {
      tracked.changedMs = this.#nowMs();
      this.#onChange(buildReport(tracked, by));
    });
    this.#tracked.set(keyOf(alarm), tracked);
    return tracked;
  }
}

const isActive = (actor: TrackedAlarm['actor']): boolean =>
  actor.getSnapshot().matches({ activity: 'active' });

const isAcknowledged = (actor: TrackedAlarm['actor']): boolean =>
  actor.getSnapshot().matches({ acknowledgement: 'acknowledged' });

const buildReport = (
  { component, code, actor, details, changedMs }: TrackedAlarm,
  by: AlarmChange['by'],
): AlarmReport => {
  const state = actor.getSnapshot();
  const isSuspended = state.matches({ suspension: 'suspended' });
  return {
    component,
    fields: {
      aCId: code,
      xACId: '',
      xNACId: '',
      aSp: by,
      ack: isAcknowledged(actor) ? 'Acknowledged' : 'notAcknowledged',
      aS: isActive(actor) ? 'Active' : 'inActive',
      // The official RSMP schemas capitalise this value differently depending on the alarm
      // specialisation (`aSp`).
      sS: isSuspended ? (by === 'Suspend' ? 'Suspended' : 'suspended') : 'notSuspended',
      aTs: formatTimestamp(changedMs),
      cat: 'D',
      pri: `${alarms[code]?.priority ?? 3}`,
      rvs: Object.entries(details).map(([n, v]) => ({ n, v })),
    },
  };
};
