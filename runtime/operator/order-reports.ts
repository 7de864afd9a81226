/**
 * Collects the nodes' reports of their active orders and lamp states. A committed order may not
 * have reached an intersection that is partitioned from the cluster, and anyone who is about to
 * work there must know that.
 */
import type { Emitted, HeardAs } from '../../protocol/cluster/event.ts';
import { onStopSignal } from '../io/process-io.ts';
import type { DistrictClient } from './district-client.ts';

/** Interval at which the status request is repeated, because a request can be lost. */
const ASK_MS = 1_000;
const FOLLOW_MS = 5_000;

export type PlaceReport = Omit<HeardAs<'node.alarms'>, 'type' | 'alarms'>;

export class OrderReports {
  /** The latest report of each node, keyed by node id. */
  readonly places = new Map<string, PlaceReport>();
  /** The stage that is currently green, keyed by intersection. */
  readonly stages = new Map<string, string>();
  readonly #watchers = new Set<() => void>();
  /** The timer that repeats the status request. All waiters share it. */
  #asking: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor() {
    onStopSignal(() => {
      this.#isStopped = true;
      this.#look();
    });
  }

  /** Must be called with every event on the observer's bus. */
  see = (event: Emitted): void => {
    const told = event as { readonly type: string };
    if (told.type === 'node.alarms') {
      const report = told as HeardAs<'node.alarms'>;
      this.places.set(report.from, report);
    } else if (told.type === 'phases.tell') {
      const { intersection, stage } = told as HeardAs<'phases.tell'>;
      if (stage !== undefined) this.stages.set(intersection, stage);
    } else return;
    this.#look();
  };

  /** Polls the nodes until `condition` holds. Resolves to false on timeout or on a stop signal. */
  async until(access: DistrictClient, is: () => boolean, limitMs: number): Promise<boolean> {
    const ask = () => access.survey(FOLLOW_MS);
    if (this.#watchers.size === 0) {
      ask();
      this.#asking = setInterval(ask, ASK_MS);
    }
    let look: () => void = () => {};
    let limit: NodeJS.Timeout | undefined;
    try {
      return await new Promise<boolean>((resolve) => {
        look = () => {
          if (is()) resolve(true);
          else if (this.#isStopped) resolve(false);
        };
        limit = setTimeout(resolve, limitMs, false);
        this.#watchers.add(look);
        look();
      });
    } finally {
      clearTimeout(limit);
      this.#watchers.delete(look);
      if (this.#watchers.size === 0) clearInterval(this.#asking);
    }
  }

  #look(): void {
    for (const look of this.#watchers) look();
  }
}
