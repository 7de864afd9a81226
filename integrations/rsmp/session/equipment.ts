/** What a site needs from its intersection, and from the world. */
import type { Arguments } from '../exchange-list/commands.ts';
import type { Controller } from '../exchange-list/controller.ts';
import type { ComponentKind } from '../exchange-list/statuses.ts';

/** A part of the intersection: the controller itself, or a signal group or detector with its number. */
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
  /** Details, by the names of the list. */
  readonly details: Readonly<Record<string, string>>;
  /** Somebody at the district sees to it. */
  readonly isAcknowledged: boolean;
}

export interface Equipment {
  /** The clock with which messages are stamped. In milliseconds since the Unix epoch. */
  readonly nowMs: () => number;
  readonly controller: () => Controller;
  readonly alarms: () => readonly RaisedAlarm[];
  /** The supervisor’s operator sees to this alarm. */
  readonly acknowledge: (alarm: Pick<RaisedAlarm, 'component' | 'code'>) => void;
  /** Why a command may not be given. Nothing has been done then. */
  readonly refusal: (command: Command) => string | undefined;
  /** Rejects with an error for people if the district refuses the command. */
  readonly carryOut: (command: Command) => Promise<void>;
}
