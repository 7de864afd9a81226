/** Finds the nodes that run but wait at start-up, so that no command takes them for stopped. */
import type { BusEvent, Emitted } from '../../protocol/cluster/event.ts';
import { describeWait, findWait } from '../../protocol/startup-status.ts';

/** Collects the start-up statuses from the events that a client observes. */
export class WaitingNodes {
  readonly #statuses = new Map<string, string | undefined>();

  record(emitted: Emitted): void {
    // The bus also carries messages from other nodes.
    const event = emitted as BusEvent;
    if (event.type === 'node.alarms') this.#statuses.set(event.from, event.startup);
  }

  /** Returns one sentence for each waiting node. */
  describe(intersectionOf: (node: string) => string | undefined): string[] {
    return [...this.#statuses.keys()]
      .sort()
      .flatMap((node) => findWait(node, this.#statuses.get(node)))
      .map((wait) => describeWait(wait, intersectionOf(wait.node)));
  }
}
