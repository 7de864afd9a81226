/** Words the status of an actor, and formats the JSON of its context and events. */
import { type Actor, type ActorStatus, statusOf } from '../../model/actor-log.ts';

const STATUS_LABELS: Readonly<Record<ActorStatus, string>> = {
  active: 'running',
  done: 'done',
  error: 'failed',
  stopped: 'stopped',
  disconnected: 'disconnected',
};

export const labelStatus = (actor: Actor): string => STATUS_LABELS[statusOf(actor)];

/** Indents JSON. A truncated text is no longer JSON, and is returned as it is. */
export const indentJson = (text: string): string => {
  try {
    return JSON.stringify(JSON.parse(text), null, 1);
  } catch {
    return text;
  }
};
