/**
 * Faults that the page causes in the network of a live district, and in the clocks of its hosts.
 * The controller keeps them and sends them to each node process over Node's channel between parent
 * and child. The node applies them in a transport around its real one (`transport/faulty.ts`). Only
 * the nodes of the district are affected: an operator's command still reaches every node.
 *
 * Not taken: `nft` and `tc`, which need root and affect everybody on the interface (the tests in
 * `test/network` use them, on hosts of their own); a port for faults, which anybody on the network
 * could reach.
 */
import type { ChildProcess } from 'node:child_process';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { InjectedFaults } from '../../runtime/fault-injection.ts';
import { faultNotes } from '../../simulation/district/fault-notes.ts';
import type { Address } from '../../transport/transport.ts';
import type { Action, ActionKind } from '../../visualizer/model/actions.ts';

export const NETWORK_ACTIONS = [
  ...(['partition', 'cut', 'slow', 'mend', 'heal', 'weather', 'drift'] as const),
] satisfies readonly ActionKind[];
type NetworkAction = Extract<Action, { kind: (typeof NETWORK_ACTIONS)[number] }>;

export const isNetworkAction = (action: Action): action is NetworkAction =>
  (NETWORK_ACTIONS as readonly ActionKind[]).includes(action.kind);

export interface FaultControllerOptions {
  /** The ids of all nodes, whether they run or not. */
  readonly nodes: readonly string[];
  readonly running: (node: string) => ChildProcess | undefined;
  /** Receives the journal's lines about faults. */
  readonly tell: (line: JournalLine) => void;
}

/** The same key for both directions. */
const linkOf = (a: string, b: string): string => JSON.stringify([a, b].sort());

export class FaultController {
  readonly #options: FaultControllerOptions;
  readonly #addresses = new Map<string, Address>();
  readonly #cuts = new Set<string>();
  /** In milliseconds. */
  readonly #slow = new Map<string, number>();
  readonly #drifts = new Map<string, number>();
  #sides: readonly (readonly string[])[] = [];
  #weather = { lossRatio: 0, latencyMsMax: 0 };

  constructor(options: FaultControllerOptions) {
    this.#options = options;
  }

  /** A node's process was started. It gets its faults at once, before it opens its sockets. */
  started(node: string): void {
    this.#addresses.delete(node);
    this.#send(node);
  }

  /** Reads from a node's journal where it listens. After a restart this may be another port. */
  hear(line: JournalLine): void {
    if (line.kind !== 'fact' || line.event.type !== 'wire.opened') return;
    const { host, port } = line.event;
    this.#addresses.set(line.node, { host, port });
    this.#sendAll();
  }

  /** Causes the fault, or throws an error that says why not. */
  act(action: NetworkAction): void {
    this.#demandNodes(action);
    for (const message of this.#do(action)) {
      this.#options.tell({ t: Date.now(), node: 'city', kind: 'error', message });
    }
    this.#sendAll();
  }

  /** Returns the texts for the journal. */
  #do(action: NetworkAction): string[] {
    switch (action.kind) {
      case 'cut':
        this.#cuts.add(linkOf(action.from, action.to));
        return bothWays(action, faultNotes.cut);
      case 'slow':
        this.#slow.set(linkOf(action.from, action.to), action.byMs);
        return bothWays(action, (from, to) => faultNotes.slow(from, to, action.byMs));
      case 'mend':
        this.#cuts.delete(linkOf(action.from, action.to));
        this.#slow.delete(linkOf(action.from, action.to));
        return [
          ...bothWays(action, faultNotes.mend),
          ...bothWays(action, (from, to) => faultNotes.slow(from, to, 0)),
        ];
      case 'partition':
        this.#sides = action.sides;
        return [faultNotes.partition(action.sides)];
      case 'heal':
        this.#sides = [];
        this.#cuts.clear();
        this.#slow.clear();
        return [faultNotes.heal()];
      case 'weather': {
        const { lossRatio, latencyMsMax } = action;
        // Real networks have one millisecond anyway, so it means no delay.
        this.#weather = { lossRatio, latencyMsMax: latencyMsMax > 1 ? latencyMsMax : 0 };
        return [faultNotes.weather({ lossRatio, latencyMsMax })];
      }
      case 'drift':
        this.#drifts.set(action.node, action.ppm);
        return [faultNotes.drift(action.node, action.ppm)];
    }
  }

  #demandNodes(action: NetworkAction): void {
    const named = [
      ...('node' in action ? [action.node] : []),
      ...('from' in action ? [action.from, action.to] : []),
      ...('sides' in action ? action.sides.flat() : []),
    ];
    const strange = named.filter((node) => !this.#options.nodes.includes(node));
    if (strange.length > 0) throw new Error(`no node ${strange.join(', ')} was started here`);
    if ('from' in action && action.from === action.to) throw new Error('a link needs two nodes');
    if (new Set(named).size < named.length) throw new Error('a node is on one side only');
  }

  #sendAll(): void {
    for (const node of this.#options.nodes) this.#send(node);
  }

  #send(node: string): void {
    const child = this.#options.running(node);
    // A node that has just ended gets its faults when it is started again.
    if (child?.connected) child.send(this.#wordFor(node), () => {});
  }

  #wordFor(node: string): InjectedFaults {
    const peers = this.#options.nodes.flatMap((peer) => {
      const link = linkOf(node, peer);
      const isCut = this.#cuts.has(link) || this.#sideOf(node) !== this.#sideOf(peer);
      const slowMs = this.#slow.get(link) ?? 0;
      const address = this.#addresses.get(peer);
      if (peer === node || (!isCut && slowMs === 0)) return [];
      return [{ node: peer, ...(address && { address }), isCut, slowMs }];
    });
    return { peers, ...this.#weather, driftPpm: this.#drifts.get(node) ?? 0 };
  }

  #sideOf(node: string): number {
    return this.#sides.findIndex((side) => side.includes(node));
  }
}

const bothWays = (
  { from, to }: { from: string; to: string },
  say: (from: string, to: string) => string,
): string[] => [say(from, to), say(to, from)];
