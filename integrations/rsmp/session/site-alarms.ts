/** The alarms of a site: follows those of the district, and makes the messages about them. */
import { createActor } from 'xstate';
import { alarms } from '../exchange-list/alarms.ts';
import { timestampOf } from '../exchange-list/values.ts';
import { type AlarmChange, alarmMachine } from './alarm.ts';
import type { Component, RaisedAlarm } from './equipment.ts';
import type { KeptAlarm } from './site-memory.ts';

/**
 * How long an alarm of before a restart stays without a word of the district, which does not tell all
 * at once. In milliseconds.
 */
const RECALLED_MS = 15_000;

interface Known {
  readonly component: Component;
  readonly code: string;
  readonly actor: ReturnType<typeof start>;
  details: Readonly<Record<string, string>>;
  changedMs: number;
  /** Until when the district may be silent about it. */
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

/** An alarm in the words of a message, but for the ids of message and component. */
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

  /** Grows with every change. */
  changes = 0;

  /** `tell` receives each change. */
  constructor(nowMs: () => number, tell: (report: AlarmReport) => void) {
    this.#nowMs = nowMs;
    this.#tell = tell;
  }

  /** Takes over what stands at the district now. */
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

  /** What a supervisor asks of an alarm. Returns whether anything changes. */
  ask(alarm: Named, wish: 'acknowledge' | 'suspend' | 'resume'): boolean {
    const { actor } = this.#of(alarm);
    const isNew = actor.getSnapshot().can({ type: `alarm.${wish}` });
    actor.send({ type: `alarm.${wish}` });
    return isNew;
  }

  /** The present state of an alarm. */
  report(alarm: Named): AlarmReport {
    return reportOf(this.#of(alarm), 'Issue');
  }

  /** The present state of all alarms that there have been. */
  reports(): AlarmReport[] {
    return [...this.#known.values()].map((known) => reportOf(known, 'Issue'));
  }

  /** The priorities of the alarms that are active. */
  activePriorities(): number[] {
    const active = [...this.#known.values()].filter(({ actor }) => isActive(actor));
    return active.map(({ code }) => alarms[code]?.priority ?? 3);
  }

  /** All of them, to be recalled after a restart. */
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
      // The schemas write it in two ways.
      sS: isSuspended ? (by === 'Suspend' ? 'Suspended' : 'suspended') : 'notSuspended',
      aTs: timestampOf(changedMs),
      cat: 'D',
      pri: `${alarms[code]?.priority ?? 3}`,
      rvs: Object.entries(details).map(([n, v]) => ({ n, v })),
    },
  };
};
