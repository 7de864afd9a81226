/** Mirrors the district's alarms as the RSMP alarms of a site, and builds the alarm messages. */
import { createActor } from 'xstate';
import { alarms } from '../exchange-list/alarms.ts';
import { timestampOf } from '../exchange-list/values.ts';
import { type AlarmChange, alarmMachine } from './alarm.ts';
import type { Component, RaisedAlarm } from './equipment.ts';
import type { KeptAlarm } from './site-memory.ts';

/**
 * How long an alarm that was restored after a restart stays active without confirmation. The
 * district does not report all alarms immediately.
 */
const RECALLED_MS = 15_000;

interface Known {
  readonly component: Component;
  readonly code: string;
  readonly actor: ReturnType<typeof start>;
  details: Readonly<Record<string, string>>;
  changedMs: number;
  /** Until this time, the alarm stays active even if the district does not report it. */
  isSureUntilMs: number;
}

const start = (kept?: KeptAlarm) =>
  createActor(alarmMachine, kept && { snapshot: snapshotOf(kept) }).start();

const snapshotOf = ({ isActive, isAcknowledged, isSuspended }: KeptAlarm) =>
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

type Named = Pick<RaisedAlarm, 'component' | 'code'>;
const keyOf = ({ component: { kind, number }, code }: Named) => `${kind} ${number} ${code}`;

export class SiteAlarms {
  readonly #known = new Map<string, Known>();
  readonly #nowMs: () => number;
  readonly #tell: (report: AlarmReport) => void;

  /** Change counter, incremented on every alarm state change. */
  changes = 0;

  /** `onChange` is called with each alarm change that must be reported. */
  constructor(nowMs: () => number, tell: (report: AlarmReport) => void) {
    this.#nowMs = nowMs;
    this.#tell = tell;
  }

  /** Synchronises the site's alarms with the alarms that are currently active in the district. */
  follow(standing: readonly RaisedAlarm[]): void {
    const raised = new Map(standing.map((alarm) => [keyOf(alarm), alarm]));
    for (const [key, { actor, isSureUntilMs }] of this.#known) {
      if (raised.has(key) || !isActive(actor) || isSureUntilMs > this.#nowMs()) continue;
      actor.send({ type: 'alarm.end' });
    }
    for (const alarm of raised.values()) {
      const known = this.#of(alarm);
      known.details = alarm.details;
      known.isSureUntilMs = 0;
      if (!isActive(known.actor)) known.actor.send({ type: 'alarm.raise' });
      if (alarm.isAcknowledged && !isAcknowledged(known.actor)) {
        known.actor.send({ type: 'alarm.acknowledge' });
      }
    }
  }

  /**
   * Applies a supervisor's request to acknowledge, suspend or resume an alarm. Returns true if the
   * state changed.
   */
  ask(alarm: Named, wish: 'acknowledge' | 'suspend' | 'resume'): boolean {
    const { actor } = this.#of(alarm);
    const isNew = actor.getSnapshot().can({ type: `alarm.${wish}` });
    actor.send({ type: `alarm.${wish}` });
    return isNew;
  }

  /** Returns the current state of an alarm. */
  report(alarm: Named): AlarmReport {
    return reportOf(this.#of(alarm), 'Issue');
  }

  /** Returns the current state of every tracked alarm, including inactive ones. */
  reports(): AlarmReport[] {
    return [...this.#known.values()].map((known) => reportOf(known, 'Issue'));
  }

  /** Returns the priorities of the active alarms. */
  activePriorities(): number[] {
    const active = [...this.#known.values()].filter(({ actor }) => isActive(actor));
    return active.map(({ code }) => alarms[code]?.priority ?? 3);
  }

  /** Returns all alarms in the form in which they are persisted across restarts. */
  kept(): KeptAlarm[] {
    return [...this.#known.values()].map(({ component, code, actor, details, changedMs }) => ({
      component,
      code,
      details,
      changedMs,
      isActive: isActive(actor),
      isAcknowledged: isAcknowledged(actor),
      isSuspended: actor.getSnapshot().matches({ suspension: 'suspended' }),
    }));
  }

  recall(alarms: readonly KeptAlarm[]): void {
    for (const alarm of alarms) this.#add(alarm, alarm);
  }

  #of(alarm: Named): Known {
    return this.#known.get(keyOf(alarm)) ?? this.#add(alarm);
  }

  #add(alarm: Named, kept?: KeptAlarm): Known {
    const { component, code } = alarm;
    const nowMs = this.#nowMs();
    const { details = {}, changedMs = nowMs } = kept ?? {};
    const made: Known = {
      component,
      code,
      actor: start(kept),
      details,
      changedMs,
      isSureUntilMs: kept ? nowMs + RECALLED_MS : 0,
    };
    made.actor.subscribe(() => {
      this.changes += 1;
    });
    made.actor.on('alarm.changed', ({ by }) => {
      made.changedMs = this.#nowMs();
      this.#tell(reportOf(made, by));
    });
    this.#known.set(keyOf(alarm), made);
    return made;
  }
}

const isActive = (actor: Known['actor']): boolean =>
  actor.getSnapshot().matches({ activity: 'active' });

const isAcknowledged = (actor: Known['actor']): boolean =>
  actor.getSnapshot().matches({ acknowledgement: 'acknowledged' });

const reportOf = (
  { component, code, actor, details, changedMs }: Known,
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
      // The official RSMP schemas capitalise this value differently depending on the
      // specialisation.
      sS: isSuspended ? (by === 'Suspend' ? 'Suspended' : 'suspended') : 'notSuspended',
      aTs: timestampOf(changedMs),
      cat: 'D',
      pri: `${alarms[code]?.priority ?? 3}`,
      rvs: Object.entries(details).map(([n, v]) => ({ n, v })),
    },
  };
};
