/** Words the status of an actor, and the result of an event. */
import { SKIPPED_EVENT } from '../../../xstate-tools/inspector-client/messages.ts';
import {
  type Actor,
  type ActorSnapshot,
  type ActorStatus,
  type Step,
  statusOf,
} from '../../model/actor-log.ts';

const STATUS_LABELS: Readonly<Record<ActorStatus, string>> = {
  active: 'running',
  done: 'done',
  error: 'failed',
  stopped: 'stopped',
  disconnected: 'disconnected',
  created: 'not started',
  unreadable: 'unreadable',
  unknown: 'state not kept',
};

export const labelStatus = (actor: Actor): string => STATUS_LABELS[statusOf(actor)];

/** True if an event was sent to an actor that had ended. `actor` is the receiver at a later step. */
export const isUnprocessed = ({ sequence, snapshot }: Step, actor: Actor | undefined): boolean =>
  snapshot === undefined && sequence > (actor?.state.endSequence ?? sequence);

/** A machine handles these without a transition. */
const LIFECYCLE_EVENTS = ['xstate.init', 'xstate.stop', SKIPPED_EVENT];

/**
 * True if a machine is known to have ignored an event. That is never known of a replicated actor,
 * which queues its events, and gets its state from the leader.
 */
export const isIgnored = (
  type: string,
  transitions: Step['transitions'],
  snapshot: ActorSnapshot | undefined,
): boolean =>
  transitions?.length === 0 &&
  snapshot?.status !== 'error' &&
  snapshot?.data['replication'] === undefined &&
  !LIFECYCLE_EVENTS.includes(type);
