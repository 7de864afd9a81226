/**
 * Records the journal events of a simulated district: each node's list of cluster members, and the
 * commit time of each log entry.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import { entryToEvent } from '../district-report.ts';

/** A log entry that the control centre should receive, with its commit time. */
export interface ExpectedEntry {
  readonly id: string;
  readonly atMs: number;
}

type LocalEvent = Extract<JournalLine, { kind: 'fact' }>['event'];

/**
 * Tracks, for each simulated node, which cluster it belongs to, which members it knows and which
 * entries it has committed.
 */
export class DistrictRecorder {
  readonly #simulation: Simulation;
  readonly #entries = new Map<string, ExpectedEntry & { readonly group: string }>();
  /** The bootstrap and membership events of each node since its last start. */
  readonly #facts = new Map<string, LocalEvent[]>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** The committed log entries of the cluster that has the most running nodes. */
  get entries(): ExpectedEntry[] {
    const groups = this.#simulation.running().map((node) => this.groupOf(node));
    const count = (group: string) => groups.filter((one) => one === group).length;
    const [largestCluster] = [...new Set(groups)].sort((one, other) => count(other) - count(one));
    return [...this.#entries.values()].filter(({ group }) => group === largestCluster);
  }

  factsOf(node: string): readonly LocalEvent[] {
    return this.#facts.get(node) ?? [];
  }

  groupOf(node: string): string {
    const formed = this.factsOf(node).findLast(({ type }) => type === 'genesis.formed');
    return formed?.type === 'genesis.formed' ? formed.group : '';
  }

  onJournalLine = (line: JournalLine): void => {
    if (line.kind !== 'fact') return;
    const { node, event } = line;
    // Treat the event `wire.opened` (network transport opened) as the start of a node, because it
    // is always the first event that a node records.
    if (event.type === 'wire.opened') this.#facts.set(node, []);
    if (event.type === 'genesis.formed' || event.type.startsWith('membership.')) {
      this.#facts.set(node, [...this.factsOf(node), event]);
    }
    if (event.type !== 'replica.committed') return;
    const group = this.groupOf(node);
    const atMs = this.#simulation.now();
    const cityEvent = entryToEvent({ district: '', gateway: '', atMs }, { ...event, group });
    if (cityEvent && !this.#entries.has(cityEvent.id)) {
      this.#entries.set(cityEvent.id, { id: cityEvent.id, atMs, group });
    }
  };
}
