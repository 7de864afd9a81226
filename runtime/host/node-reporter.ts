/** Reports the problems of a node's host as warnings, and as alarms of the current incarnation. */
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { createCause, HOST_CAUSE } from '../../protocol/alarms.ts';
import { type AlarmKind, alarmTable } from '../../protocol/district/alarm-table.ts';

export class NodeReporter {
  readonly #warn: (message: string) => void;
  /** The reasons of the alarms whose lifetime exceeds an incarnation. */
  readonly #lasting = new Map<AlarmKind, string>();
  #alarms: GreenwaveNode['alarms'] | undefined;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  readonly report = (message: string, alarm?: AlarmKind): void => {
    if (alarm !== undefined && alarmTable[alarm].lifetime !== 'incarnation') {
      this.#lasting.set(alarm, message);
      // `attach` reports it.
      if (!this.#alarms) return;
    }
    this.#warn(message);
    if (alarm !== undefined)
      this.#alarms?.raise(alarm, message, undefined, createCause(HOST_CAUSE, message));
  };

  /** Raises an alarm, or ends it if there is no reason. */
  setAlarm(alarm: AlarmKind, reason: string | undefined): void {
    if (reason === undefined) {
      this.#lasting.delete(alarm);
      this.#alarms?.end(alarm);
    } else this.report(reason, alarm);
  }

  /** True if an alarm of this kind is active about the node itself. */
  isActive(kind: AlarmKind): boolean {
    const active = this.#alarms?.standing() ?? [];
    return (
      this.#lasting.has(kind) ||
      active.some(({ alarm, about }) => alarm === kind && about === undefined)
    );
  }

  /** Directs the alarms to a new incarnation. */
  attach({ alarms }: GreenwaveNode): void {
    this.#alarms = alarms;
    for (const [alarm, reason] of this.#lasting) this.report(reason, alarm);
  }
}
