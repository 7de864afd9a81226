/** The interface through which a site accesses its intersection and its clock. */
import type { Arguments } from '../exchange-list/commands.ts';
import type { Controller } from '../exchange-list/controller.ts';
import type { ComponentKind } from '../exchange-list/statuses.ts';

/** An RSMP component: the controller, or a numbered signal group or detector logic. */
export interface Component {
  readonly kind: ComponentKind;
  readonly number: number;
}

export interface SiteNames {
  readonly site: string;
  readonly idOf: (component: Component) => string;
  readonly componentOf: (id: string) => Component | undefined;
}

export interface Command {
  readonly component: Component;
  readonly code: string;
  readonly values: Arguments;
}

export interface AlarmId {
  readonly component: Component;
  readonly code: string;
}

export const alarmKeyOf = ({ component: { kind, number }, code }: AlarmId): string =>
  `${kind} ${number} ${code}`;

export interface RaisedAlarm extends AlarmId {
  /** The time at which the alarm was raised, on the site's clock. Default: the current time. */
  readonly sinceMs?: number;
  /** The alarm's return values, keyed by their SXL names. */
  readonly details: Readonly<Record<string, string>>;
  /** True if an operator has acknowledged the alarm in the district. */
  readonly isAcknowledged: boolean;
}

/** A command has failed, but all or part of it has taken effect or may still do so. */
export class UncertainOutcomeError extends Error {}

export interface Equipment {
  /** Returns the time for message timestamps, in milliseconds since the Unix epoch. */
  readonly nowMs: () => number;
  readonly controller: () => Controller;
  readonly alarms: () => readonly RaisedAlarm[];
  /** Called when a supervisor acknowledges an alarm. `isRepeated` is true if it already was. */
  readonly acknowledge: (alarm: AlarmId, options: { readonly isRepeated: boolean }) => void;
  /**
   * Authorises a command without executing it. Returns the reason for rejecting it, or undefined if
   * it is allowed.
   */
  readonly authorise: (command: Command) => string | undefined;
  /**
   * Executes a command. Rejects with a human-readable error, which means that the command never
   * takes effect unless it is an `UncertainOutcomeError`.
   */
  readonly execute: (command: Command) => Promise<void>;
}
