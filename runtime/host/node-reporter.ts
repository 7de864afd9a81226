/** Reports the problems of a node's host as warnings, and as alarms of the current incarnation. */
import type { GreenwaveNode } from '../../actors/node/node.ts';
import type { AlarmKind } from '../../protocol/alarms.ts';

export class NodeReporter {
  readonly #warn: (message: string) => void;
  /** The problems of files, which outlast an incarnation and its alarms. */
  readonly #fileAlarms = new Map<AlarmKind, string>();
  #alarms: GreenwaveNode['alarms'] | undefined;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  readonly report = (message: string, alarm?: AlarmKind): void => {
    this.#warn(message);
    if (alarm !== undefined) this.#alarms?.raise(alarm, message);
  };

  isActive(alarm: AlarmKind): boolean {
    return this.#alarms?.standing().some((one) => one.alarm === alarm) === true;
  }

  endAlarm(alarm: AlarmKind): void {
    this.#alarms?.end(alarm);
  }

  hasFileAlarm(alarm: AlarmKind): boolean {
    return this.#fileAlarms.has(alarm);
  }

  /** Raises an alarm in this and every later incarnation, until it is set to undefined. */
  setFileAlarm(alarm: AlarmKind, reason: string | undefined): void {
    if (reason === undefined) {
      this.#fileAlarms.delete(alarm);
      this.endAlarm(alarm);
      return;
    }
    this.#fileAlarms.set(alarm, reason);
    // Otherwise `attach` reports it.
    if (this.#alarms) this.report(reason, alarm);
  }

  /** Directs the alarms to a new incarnation. */
  attach({ alarms }: GreenwaveNode): void {
    this.#alarms = alarms;
    for (const [alarm, reason] of this.#fileAlarms) this.report(reason, alarm);
  }
}
