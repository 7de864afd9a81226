/** Turns the actors that have changed into the contents of log entries. */

import { listActors } from '../../machines/cluster/member/actor-table.ts';
import type { RunResult } from '../../machines/cluster/replicated-actor/primary.ts';
import {
  type ActorChange,
  type ActorState,
  VALUE_BYTES_MAX,
} from '../../protocol/cluster/replicated-actor.ts';
import type { ActorNode } from './actor-node.ts';
import type { ActorSystem } from './actor-system.ts';
import { toLegacyState } from './legacy-format.ts';
import type { Steps } from './task-queue.ts';
import { CAUSES_BYTES_MAX } from './update-events.ts';

const CHANGE_OVERHEAD_BYTES = 50;
/** An entry holds the largest actor, even if escaping doubles it. */
const ENTRY_BYTES_MAX = 2 * VALUE_BYTES_MAX + CHANGE_OVERHEAD_BYTES;

function* splitChanges(changes: readonly ActorChange[]): Steps<ActorChange[][]> {
  let part: ActorChange[] = [];
  const parts = [part];
  let bytes = 0;
  for (const change of changes) {
    const size = Buffer.byteLength(JSON.stringify(change.text ?? '')) + CHANGE_OVERHEAD_BYTES;
    if (bytes + size > ENTRY_BYTES_MAX && part.length > 0) {
      [part, bytes] = [[], 0];
      parts.push(part);
    }
    part.push(change);
    bytes += size;
    yield;
  }
  return parts;
}

/** Only inspectors read the causes, so they are left out where the state may fill the entry. */
const fitCauses = (outcome: RunResult, stateBytes: number): RunResult => {
  if (stateBytes + CAUSES_BYTES_MAX <= ENTRY_BYTES_MAX) return outcome;
  const { causes: _, ...rest } = outcome;
  return rest;
};

export class EntryWriter {
  /** True while the cluster uses the format of 0.11.0. */
  isLegacy: boolean;
  #legacyText: string | null | undefined;
  /** The texts that the log has. */
  readonly #texts: Map<number, string>;
  /** The stored forms that the log may lack. They accumulate while it has the format of 0.11.0. */
  readonly #pending = new Map<ActorNode, unknown>();
  #isFirst = true;

  constructor(committed: ActorState | undefined) {
    this.#legacyText = committed?.text;
    this.isLegacy = typeof committed?.text === 'string';
    this.#texts = new Map(listActors(committed?.actors).map(({ key, text }) => [key, text]));
  }

  /** Returns the entries for a set of changes. Only the last takes effect, and it has the `outcome`. */
  *write(
    system: ActorSystem,
    changed: ReadonlyMap<ActorNode, unknown>,
    outcome: RunResult,
  ): Steps<RunResult[]> {
    for (const [node, json] of changed) this.#pending.set(node, json);
    const { serial } = system.tree;
    if (this.isLegacy) {
      for (const node of changed.keys()) if (!node.state.isStored) this.#pending.delete(node);
      const text = JSON.stringify(toLegacyState(system.root));
      const hasChanged = text !== this.#legacyText;
      this.#legacyText = text;
      return [
        { ...fitCauses(outcome, 2 * Buffer.byteLength(text)), serial, ...(hasChanged && { text }) },
      ];
    }
    const parts = yield* splitChanges([
      ...this.#listDropped(system),
      ...(yield* this.#takeChanges()),
    ]);
    const lastBytes = (parts.at(-1) ?? []).reduce(
      (sum, { text = '' }) => sum + 2 * Buffer.byteLength(text) + CHANGE_OVERHEAD_BYTES,
      0,
    );
    return parts.map((changes, k) =>
      k < parts.length - 1
        ? { text: null, changes, receipts: [], isPartial: true }
        : { text: null, changes, serial, ...fitCauses(outcome, lastBytes) },
    );
  }

  /** A new leader does not load an invoked actor whose logic the machine no longer has. */
  #listDropped({ tree }: ActorSystem): ActorChange[] {
    if (!this.#isFirst) return [];
    this.#isFirst = false;
    const keys = [...this.#texts.keys()].filter((key) => !tree.get(key));
    const removed = new Set([...this.#pending.keys()].map(({ key }) => key));
    const dropped = keys.filter((key) => !removed.has(key));
    for (const key of dropped) this.#texts.delete(key);
    return dropped.map((key) => ({ key, isRemoved: true }));
  }

  *#takeChanges(): Steps<ActorChange[]> {
    const changes: ActorChange[] = [];
    for (const [{ key, state }, json] of this.#pending) {
      const text = json === undefined ? undefined : JSON.stringify(json);
      const written = this.#texts.get(key);
      if (!state.isStored) {
        if (this.#texts.delete(key)) changes.push({ key, isRemoved: true, ...(text && { text }) });
      } else if (text !== undefined && text !== written) {
        this.#texts.set(key, text);
        changes.push({ key, text });
      }
      yield;
    }
    this.#pending.clear();
    return changes;
  }
}
