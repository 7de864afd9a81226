/** Adds a district's requests to those of the cluster (`cluster/requests.ts`). */

import type { lampSchema } from '../../cabinet/lamp.ts';
import type { Bridge } from '../../cabinet/lamp-driver-lines.ts';
import type * as Cluster from '../../cluster/requests.ts';
import type { Static } from '../../schema.ts';
import type { Command } from '../log/log-commands.ts';
import type { Message } from './messages.ts';
import type { RetimingJob } from './retiming-job.ts';

export type Send<M extends Message = Message> = Cluster.Send<M>;
export type AppendRequest = Cluster.AppendRequest<Command>;

/** Request for the time of day. The response is `clock.told`. */
export type TimeOfDayRequest = { type: 'clock.ask' };
/**
 * Request to the lamp driver to execute a schedule of lamp states for each signal group. Timestamps
 * refer to the node's clock.
 */
export type ShowLampsRequest = {
  type: 'lamps.show';
  /** Request id, which `lamps.accepted` echoes. */
  ticket?: number;
  /**
   * Maximum permitted error of the node's estimate of the lamp driver's clock. If the estimate is
   * less accurate than this, the lamp sequence is not sent, and a `lamps.ready` event reports the
   * current error bound.
   */
  boundMs?: number;
  notAfterMs: number;
  timelines: Record<string, { lamp: Static<typeof lampSchema>; untilMs: number }[]>;
  /**
   * An operator override that replaces the scheduled lamp states. The lamp driver terminates all
   * greens, then flashes the lamps or switches them off. The override lasts until `untilMs` or
   * until the next lamp command.
   */
  flash?: Flash;
  /** The way from the end of this sequence into the fallback cycle. */
  bridge?: Bridge;
  /** True if the sequence continues from the driver's schedule, and so replaces a fallback cycle. */
  resumes?: boolean;
};
export interface Flash {
  /**
   * The lamp state during an operator override. The value `red` means flashing red, which is shown
   * until all other cabinets of a shared intersection have stopped their normal signal cycle.
   */
  lamps: 'amber' | 'dark' | 'red';
  untilMs: number;
}
/** Request to the lamp driver client to disconnect gracefully. */
export type LeaveLampsRequest = { type: 'lamps.leave' };

/** Request to search for adjustments of the running plan. The response, if any, is `search.found`. */
export type SearchRequest = { type: 'search.start'; job: RetimingJob };

export type Request =
  | Exclude<Cluster.Request, { type: 'wire.send' | 'replica.request' }>
  | Send
  | AppendRequest
  | TimeOfDayRequest
  | ShowLampsRequest
  | LeaveLampsRequest
  | SearchRequest;

const requests: Record<Request['type'], true> = {
  'wire.send': true,
  'storage.write': true,
  'storage.reset': true,
  'clock.wake': true,
  'clock.ask': true,
  'lamps.show': true,
  'lamps.leave': true,
  'replica.request': true,
  'lease.ask': true,
  'search.start': true,
};
/** Returns true if the event type is a request, and false for messages and local events. */
export const isRequest = (type: string): boolean => Object.hasOwn(requests, type);
