/**
 * Assigns names to example events. The first event of a type is named by its type alone. Later
 * events also list the fields in which they differ from the first.
 */

import { canonicalText } from '../../protocol/canonical-text.ts';
import { memoise } from '../../protocol/memoise.ts';
import { serialiseValue } from './large-values.ts';
import type { MachineEvent } from './machine-run.ts';
import { toPlainValue } from './plain-value.ts';

/** Maximum length of the list of differing fields in an event name. Longer lists are truncated. */
const DIFFERENCES_CHARS_MAX = 48;
/** Characters that belong to the table syntax and must not appear in event names. */
const RESERVED_CHARACTERS = /[;→×`\r\n]/g;

/** Removes the table syntax from a name, and numbers the name if it is already in `usedNames`. */
export const claimName = (text: string, usedNames: Set<string>): string => {
  const base = text.replace(RESERVED_CHARACTERS, ' ').trim() || 'unnamed';
  let name = base;
  for (let count = 2; usedNames.has(name); count += 1) name = `${base} (${count})`;
  usedNames.add(name);
  return name;
};

export class EventNames {
  readonly #named = new Map<string, { readonly name: string; readonly event: MachineEvent }>();
  readonly #firstByType = new Map<string, MachineEvent>();
  readonly #usedNames = new Set<string>();

  /** Every path repeats the event objects of the shorter paths, so each is serialised only once. */
  readonly nameOf = memoise((event: MachineEvent): string => {
    const key = serialiseValue(event);
    const existing = this.#named.get(key);
    if (existing) return existing.name;
    const name = claimName(this.#describe(toPlainValue(event) as MachineEvent), this.#usedNames);
    this.#named.set(key, { name, event });
    return name;
  });

  /** Returns all named events, keyed and sorted by name. */
  events(): Readonly<Record<string, MachineEvent>> {
    const named = [...this.#named.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    return Object.fromEntries(named.map(({ name, event }) => [name, event]));
  }

  #describe(event: MachineEvent): string {
    const first = this.#firstByType.get(event.type);
    if (!first) {
      this.#firstByType.set(event.type, event);
      return event.type;
    }
    const fields = [...new Set([...Object.keys(event), ...Object.keys(first)])].sort();
    const parts = fields.flatMap((field) => {
      if (canonicalText(event[field]) === canonicalText(first[field])) return [];
      return [
        event[field] === undefined ? `no ${field}` : `${field} ${summariseValue(event[field])}`,
      ];
    });
    const differences = parts.join(', ').replace(RESERVED_CHARACTERS, ' ');
    return `${event.type}, ${differences.slice(0, DIFFERENCES_CHARS_MAX).trim()}`;
  }
}

/**
 * Summarises a value for an event name. An object is reduced to its `kind`, `id` and `node` fields
 * if it has any.
 */
const summariseValue = (value: unknown): string => {
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value))
    return value.length === 0 ? 'none' : value.map(summariseValue).join(' ');
  const { kind, id, node } = value as Readonly<Record<string, unknown>>;
  const name = [kind, id, node].filter((part) => part !== undefined).join(' ');
  return name === '' ? Object.values(value).map(summariseValue).join(' ') : name;
};
