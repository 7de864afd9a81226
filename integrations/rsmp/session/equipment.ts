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

export interface RaisedAlarm {
  readonly component: Component;
  readonly code: string;
  /** The alarm's return values, keyed by their SXL names. */
  readonly details: Readonly<Record<string, string>>;
  /** True if an operator has acknowledged the alarm in the district. */
  readonly isAcknowledged: boolean;
}

export interface Equipment {
  /** Returns the time for message timestamps, in milliseconds since the Unix epoch. */
  readonly nowMs: () => number;
  readonly controller: () => Controller;
  readonly alarms: () => readonly RaisedAlarm[];
  /** Called when an operator acknowledges an alarm at the supervisor. */
  readonly acknowledge: (alarm: Pick<RaisedAlarm, 'component' | 'code'>) => void;
  /**
   * Authorises a command without executing it. Returns the reason for rejecting it, or undefined if
   * it is allowed.
   */
  readonly authorise: (command: Command) => string | undefined;
  /** Executes a command. Rejects with a human-readable error if the district refuses it. */
  readonly execute: (command: Command) => Promise<void>;
}
