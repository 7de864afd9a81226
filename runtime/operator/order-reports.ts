/**
 * What the nodes of intersections say of the orders that stand there, and of their lamps. An order
 * that is agreed on may still be unknown at an intersection that is cut off, and whoever wants to work
 * there must know that.
 */
import type { Emitted, HeardAs } from '../../protocol/cluster/event.ts';
import { onStopSignal } from '../io/process-io.ts';
import type { DistrictClient } from './district-client.ts';

/** How often nodes are asked, because a question may be lost. In milliseconds. */
const ASK_MS = 1_000;
const FOLLOW_MS = 5_000;

export type PlaceReport = Omit<HeardAs<'node.alarms'>, 'type' | 'alarms'>;

export class OrderReports {
  /** By node. */
  readonly places = new Map<string, PlaceReport>();
  /** The stage that is green, by intersection. */
  readonly stages = new Map<string, string>();
  readonly #watchers = new Set<() => void>();
  /** One question serves all who wait. */
  #asking: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor() {
    onStopSignal(() => {
      this.#isStopped = true;
      this.#look();
    });
  }

  /** Receives every event of the observer's bus. */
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

  /**
   * Asks the nodes until `is` holds. Resolves with whether it did within the limit and before a stop
   * signal.
   */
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
