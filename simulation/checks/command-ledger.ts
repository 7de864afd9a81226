/**
 * Records which operator commands exist, what each had seen, and which boards hold them. From this
 * alone follows what a district must believe: a value is replaced only by a command that has seen it.
 * The ledger reads nothing from the nodes, and shares no code with their merge.
 */

/** What a command sets, at one subject. */
export type Setting =
  | {
      readonly kind: 'lamps';
      readonly intersection: string;
      readonly value: 'dark' | 'flash' | 'normal';
      readonly forMs?: number;
    }
  /** The value is the digest of the description. */
  | { readonly kind: 'description'; readonly intersection: string; readonly value: string }
  /** The value is the id of the plan. */
  | { readonly kind: 'plan'; readonly intersection?: undefined; readonly value: string };

export type Subject = Pick<Setting, 'kind' | 'intersection'>;

export type LedgerEntry = Setting & {
  readonly atMs: number;
  /** All entries that the command's cluster held when it was given. */
  readonly seen: ReadonlySet<LedgerEntry>;
};

export type Holdings = ReadonlySet<LedgerEntry>;

const isAbout = (entry: Subject, { kind, intersection }: Subject): boolean =>
  entry.kind === kind && entry.intersection === intersection;

/** Returns the entries on a subject that no other entry has replaced. */
export const listCurrent = (holdings: Holdings, subject: Subject): LedgerEntry[] => {
  const entries = [...holdings].filter((entry) => isAbout(entry, subject));
  return entries.filter((entry) => !entries.some(({ seen }) => seen.has(entry)));
};

export class CommandLedger {
  readonly #entries: LedgerEntry[] = [];
  readonly #holdings = new Map<string, Holdings>();
  readonly #submitted = new Map<string, LedgerEntry[]>();

  /** Returns the entries that at least one of these boards holds. */
  heldBy(nodes: readonly string[]): Holdings {
    return new Set(nodes.flatMap((node) => [...(this.#holdings.get(node) ?? [])]));
  }

  /** Records a command that is submitted to the cluster of these boards. */
  submit(setting: Setting, nodes: readonly string[], atMs: number): LedgerEntry {
    const entry = { ...setting, atMs, seen: this.heldBy(nodes) };
    this.#entries.push(entry);
    for (const node of nodes) this.#submitted.getOrInsert(node, []).push(entry);
    return entry;
  }

  /** Returns the commands that were submitted to a board's cluster, whether confirmed or not. */
  listSubmitted(node: string): readonly LedgerEntry[] {
    return this.#submitted.get(node) ?? [];
  }

  /** Records that boards share what any of them holds, and the given entries. */
  share(nodes: readonly string[], entries: readonly LedgerEntry[] = []): void {
    const holdings = new Set([...this.heldBy(nodes), ...entries]);
    for (const node of nodes) this.#holdings.set(node, holdings);
  }

  /** Records that a board has got another store, which is empty by default. */
  replace(node: string, holdings: Holdings = new Set()): void {
    this.#holdings.set(node, holdings);
  }

  /** True if any command has set this value. */
  hasValue(value: string): boolean {
    return this.#entries.some((entry) => entry.value === value);
  }

  /** Returns the entries that replace an entry wherever they arrive, whether confirmed or not. */
  listSuccessors(entry: LedgerEntry): LedgerEntry[] {
    return this.#entries.filter((other) => isAbout(other, entry) && other.seen.has(entry));
  }
}
