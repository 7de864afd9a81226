/**
 * The messages of the client. They have the format of `@statelyai/inspect`, so that the inspector can
 * relay them to Stately's viewer, and add the fields below.
 */
import type { AnyEventObject, Snapshot } from 'xstate';
import { boundValue, truncateText } from './bounded-value.ts';
import type { TransitionAddress } from './microstep.ts';

/** The URL path on which the inspector accepts this client. */
export const CLIENT_PATH = '/client';
/**
 * The inspector's first and only message to this client, which sends nothing before it. A
 * subprotocol would not identify the inspector, because many servers accept whichever is offered.
 * If the client has sent a nonce, the proof of the inspector's user follows in the same message.
 */
export const GREETING = '{"type":"greenwave.inspector"}';
/** Shows that a program without events still runs. The inspector does not relay it. */
export const HEARTBEAT = '{"type":"greenwave.heartbeat"}';
export const HEARTBEAT_INTERVAL_MS = 1_000;
/** The version of Stately's format. Receivers only check that the field is present. */
export const FORMAT_VERSION = '0.7.3';
/** The event of a snapshot that replaces messages which were dropped. */
export const SKIPPED_EVENT = 'inspector.skipped';
/** The event of the last snapshot of a child that `child-window.ts` has dropped. It still runs. */
export const DROPPED_EVENT = 'inspector.dropped';
const EVENT_TYPE_CHARS_MAX = 500;
export const DATA_FIELDS = ['context', 'input', 'output', 'error', 'replication'] as const;

export type Message =
  | {
      readonly type: '@xstate.actor';
      readonly name: string;
      /** A random id of the sending process. A restarted inspector recognises an actor by it. */
      readonly processId: string;
      readonly parentId?: string | undefined;
      readonly definition?: string;
      readonly revision?: number;
      readonly snapshot?: object;
      /** True if the actor was started before this announcement. */
      readonly isStarted?: boolean;
      /** True if the actor's version of XState has other inspection events than XState 5. */
      readonly isUnreadable?: true;
    }
  | {
      readonly type: '@xstate.event';
      readonly event: object;
      readonly sourceId: string | undefined;
    }
  | {
      readonly type: '@xstate.snapshot';
      readonly event: object;
      readonly snapshot: object;
      /** The transitions of all microsteps since the last snapshot. Only a machine has them. */
      readonly transitions?: readonly TransitionAddress[] | undefined;
      /** The transitions in one of which a guard or an action has thrown. */
      readonly failedTransitions?: readonly TransitionAddress[] | undefined;
    };

export const convertEvent = (event: AnyEventObject): object => ({
  ...(boundValue(event) as object),
  type: truncateText(String(event.type), EVENT_TYPE_CHARS_MAX),
});

export const convertSnapshot = (
  snapshot: Snapshot<unknown> & {
    value?: unknown;
    context?: unknown;
    input?: unknown;
    replication?: unknown;
  },
  { isMachine }: { readonly isMachine: boolean },
): object => {
  const present = DATA_FIELDS.filter((field) => snapshot[field] !== undefined);
  return {
    status: snapshot.status,
    ...(isMachine && { value: snapshot.value }),
    ...Object.fromEntries(present.map((field) => [field, boundValue(snapshot[field])])),
  };
};
