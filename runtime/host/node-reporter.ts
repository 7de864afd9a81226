/** Reports the problems of a node's host as warnings, and as alarms of the current incarnation. */

import type { AlarmTracker } from '../../actors/alarm-list/alarm-tracker.ts';
import type { ClusterNode } from '../../actors/node/cluster-node.ts';
import { createCause, HOST_CAUSE } from '../../protocol/alarms.ts';
import type { AlarmRules, ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';

export class NodeReporter<Kind extends string = ClusterAlarmKind> {
  readonly #rules: AlarmRules;
  readonly #warn: (message: string) => void;
  /** The reasons of the alarms whose lifetime exceeds an incarnation. */
  readonly #lasting = new Map<string, string>();
  #alarms: Pick<AlarmTracker, 'standing' | 'raise' | 'end'> | undefined;

  constructor(warn: (message: string) => void, rules: AlarmRules<Kind>) {
    this.#rules = rules;
    this.#warn = warn;
  }

  readonly report = (message: string, alarm?: Kind): void => this.#report(message, alarm);

  #report(message: string, alarm: string | undefined): void {
    if (alarm !== undefined && this.#rules[alarm]?.lifetime !== 'incarnation') {
      this.#lasting.set(alarm, message);
      // `attach` reports it.
      if (!this.#alarms) return;
    }
    this.#warn(message);
    if (alarm !== undefined)
      this.#alarms?.raise(alarm, message, undefined, createCause(HOST_CAUSE, message));
  }

  /** Raises an alarm, or ends it if there is no reason. */
  setAlarm(alarm: Kind, reason: string | undefined): void {
    if (reason === undefined) {
      this.#lasting.delete(alarm);
      this.#alarms?.end(alarm);
    } else this.report(reason, alarm);
  }

  /** True if an alarm of this kind is active about the node itself. */
  isActive(kind: Kind): boolean {
    const active = this.#alarms?.standing() ?? [];
    return (
      this.#lasting.has(kind) ||
      active.some(({ alarm, about }) => alarm === kind && about === undefined)
    );
  }

  /** Directs the alarms to a new incarnation. */
  attach({ alarms }: Pick<ClusterNode, 'alarms'>): void {
    this.#alarms = alarms;
    for (const [alarm, reason] of this.#lasting) this.#report(reason, alarm);
  }
}
