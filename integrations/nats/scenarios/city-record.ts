/**
 * Records the journal events of a simulated district: each node's membership view, and the commit
 * time of each log entry.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { City } from '../../../simulation/district/city.ts';
import { eventOfEntry } from '../district-report.ts';

/** A log entry that the control centre should receive, with its commit time. */
export interface ToldEntry {
  readonly id: string;
  readonly atMs: number;
}

type Told = Extract<JournalLine, { kind: 'fact' }>['event'];

/** Tracks the cluster, the membership view and the committed entries of each simulated node. */
export class CityRecord {
  readonly #city: City;
  readonly #entries = new Map<string, ToldEntry & { readonly group: string }>();
  /** The bootstrap and membership events of each node since its last start. */
  readonly #facts = new Map<string, Told[]>();

  constructor(city: City) {
    this.#city = city;
  }

  /** The entries of the cluster that contains the most running nodes. */
  get entries(): ToldEntry[] {
    const groups = this.#city.running().map((node) => this.groupOf(node));
    const count = (group: string) => groups.filter((one) => one === group).length;
    const [most] = [...new Set(groups)].sort((one, other) => count(other) - count(one));
    return [...this.#entries.values()].filter(({ group }) => group === most);
  }

  factsOf(node: string): readonly Told[] {
    return this.#facts.get(node) ?? [];
  }

  groupOf(node: string): string {
    const formed = this.factsOf(node).findLast(({ type }) => type === 'genesis.formed');
    return formed?.type === 'genesis.formed' ? formed.group : '';
  }

  hear = (line: JournalLine): void => {
    if (line.kind !== 'fact') return;
    const { node, event } = line;
    // `wire.opened` is the first event after each start of a node.
    if (event.type === 'wire.opened') this.#facts.set(node, []);
    if (event.type === 'genesis.formed' || event.type.startsWith('membership.')) {
      this.#facts.set(node, [...this.factsOf(node), event]);
    }
    if (event.type !== 'replica.committed') return;
    const group = this.groupOf(node);
    const atMs = this.#city.now();
    const told = eventOfEntry({ district: '', gateway: '', atMs }, { ...event, group });
    if (told && !this.#entries.has(told.id)) {
      this.#entries.set(told.id, { id: told.id, atMs, group });
    }
  };
}
