/**
 * Injects network faults and clock drift, as requested in the web UI, into a live district.
 *
 * The controller holds the active faults and sends them to each node process over the Node.js IPC
 * channel. The node applies them in a wrapper around its real transport
 * (`transport/simulated/faulty.ts`).
 * Only traffic between the district's nodes is affected: operator commands still reach every node.
 *
 * Rejected alternatives:
 * - `nft` and `tc` require root and affect all users of the network interface. The tests in
 *   `test/network` use them on dedicated hosts.
 * - A fault injection port would be reachable by anyone on the network.
 */
import type { ChildProcess } from 'node:child_process';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { InjectedFaults } from '../../runtime/fault-injection.ts';
import { type FaultLine, faultNotes } from '../../simulation/district/fault-notes.ts';
import type { Address } from '../../transport/transport.ts';
import type { Action, ActionKind } from '../../visualizer/model/actions.ts';

export const NETWORK_ACTIONS = [
  ...(['partition', 'cut', 'slow', 'mend', 'heal', 'weather', 'drift'] as const),
] satisfies readonly ActionKind[];
type NetworkAction = Extract<Action, { kind: (typeof NETWORK_ACTIONS)[number] }>;

export const isNetworkAction = (action: Action): action is NetworkAction =>
  (NETWORK_ACTIONS as readonly ActionKind[]).includes(action.kind);

export interface FaultControllerOptions {
  /** The ids of all nodes, including those that are not running. */
  readonly nodes: readonly string[];
  readonly running: (node: string) => ChildProcess | undefined;
  /** Called with a journal line for each fault that is injected or removed. */
  readonly onJournalLine: (line: JournalLine) => void;
}

/** Returns a key that identifies the link between two nodes in either direction. */
const linkKey = (a: string, b: string): string => JSON.stringify([a, b].sort());

export class FaultController {
  readonly #options: FaultControllerOptions;
  readonly #addresses = new Map<string, Address>();
  readonly #cuts = new Set<string>();
  /** Added delay per link, in milliseconds. */
  readonly #delaysMs = new Map<string, number>();
  readonly #drifts = new Map<string, number>();
  #sides: readonly (readonly string[])[] = [];
  #networkConditions = { lossRatio: 0, latencyMsMax: 0 };

  constructor(options: FaultControllerOptions) {
    this.#options = options;
  }

  /**
   * Sends the active faults to a node process that has just started, before it opens its sockets.
   */
  onNodeStarted(node: string): void {
    this.#addresses.delete(node);
    this.#send(node);
  }

  /** Records a node's listening address from its journal. The port may change after a restart. */
  handleJournalLine(line: JournalLine): void {
    if (line.kind !== 'fact' || line.event.type !== 'wire.opened') return;
    const { host, port } = line.event;
    this.#addresses.set(line.node, { host, port });
    this.#sendAll();
  }

  /** Injects or removes a fault. Throws if the action refers to invalid nodes. */
  act(action: NetworkAction): void {
    this.#validateNodes(action);
    for (const note of this.#apply(action)) {
      this.#options.onJournalLine({ t: Date.now(), node: 'city', kind: 'error', ...note });
    }
    this.#sendAll();
  }

  /** Updates the set of active faults, and returns log messages that describe the change. */
  #apply(action: NetworkAction): FaultLine[] {
    switch (action.kind) {
      case 'cut':
        this.#cuts.add(linkKey(action.from, action.to));
        return formatBothDirections(action, faultNotes.cut);
      case 'slow':
        this.#delaysMs.set(linkKey(action.from, action.to), action.byMs);
        return formatBothDirections(action, (from, to) => faultNotes.slow(from, to, action.byMs));
      case 'mend':
        this.#cuts.delete(linkKey(action.from, action.to));
        this.#delaysMs.delete(linkKey(action.from, action.to));
        return [
          ...formatBothDirections(action, faultNotes.mend),
          ...formatBothDirections(action, (from, to) => faultNotes.slow(from, to, 0)),
        ];
      case 'partition':
        this.#sides = action.sides;
        return [faultNotes.partition(action.sides)];
      case 'heal':
        this.#sides = [];
        this.#cuts.clear();
        this.#delaysMs.clear();
        return [faultNotes.heal()];
      case 'weather': {
        const { lossRatio, latencyMsMax } = action;
        // Treat a requested latency of 1 ms or less as no added delay, because a real network
        // already has that much latency.
        this.#networkConditions = { lossRatio, latencyMsMax: latencyMsMax > 1 ? latencyMsMax : 0 };
        return [faultNotes.weather({ lossRatio, latencyMsMax })];
      }
      case 'drift':
        this.#drifts.set(action.node, action.ppm);
        return [faultNotes.drift(action.node, action.ppm)];
    }
  }

  #validateNodes(action: NetworkAction): void {
    const named = [
      ...('node' in action ? [action.node] : []),
      ...('from' in action ? [action.from, action.to] : []),
      ...('sides' in action ? action.sides.flat() : []),
    ];
    const unknown = named.filter((node) => !this.#options.nodes.includes(node));
    if (unknown.length > 0)
      throw new Error(`node ${unknown.join(', ')} is not managed by this process`);
    if ('from' in action && action.from === action.to)
      throw new Error('a link requires two different nodes');
    if (new Set(named).size < named.length)
      throw new Error('a node cannot be on more than one side of a partition');
  }

  #sendAll(): void {
    for (const node of this.#options.nodes) this.#send(node);
  }

  #send(node: string): void {
    const child = this.#options.running(node);
    // Ignore IPC errors: if the node has just exited, the active faults are sent again when it
    // restarts.
    if (child?.connected) child.send(this.#computeFaults(node), () => {});
  }

  #computeFaults(node: string): InjectedFaults {
    const peers = this.#options.nodes.flatMap((peer) => {
      const link = linkKey(node, peer);
      const isCut = this.#cuts.has(link) || this.#sideOf(node) !== this.#sideOf(peer);
      const slowMs = this.#delaysMs.get(link) ?? 0;
      const address = this.#addresses.get(peer);
      if (peer === node || (!isCut && slowMs === 0)) return [];
      return [{ node: peer, ...(address && { address }), isCut, slowMs }];
    });
    return { peers, ...this.#networkConditions, driftPpm: this.#drifts.get(node) ?? 0 };
  }

  #sideOf(node: string): number {
    return this.#sides.findIndex((side) => side.includes(node));
  }
}

const formatBothDirections = (
  { from, to }: { from: string; to: string },
  format: (from: string, to: string) => FaultLine,
): FaultLine[] => [format(from, to), format(to, from)];
