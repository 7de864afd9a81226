/** What the user of the web UI may ask of a live district, and the outcomes of the user's commands. */
import { type ReadonlySignal, type Signal, signal } from '@preact/signals';
import {
  findPermissionViolation,
  type RequiredPermission,
} from '../../protocol/cluster/operator-limits.ts';
import {
  hasEnded,
  type Operation,
  type Operator,
  type Outcome,
  permissionOf,
} from '../model/operations.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import type { ConnectionState, Currency, Source } from '../sources/source.ts';

/** A new command leaves this many successful ones listed. The others stay until they are dismissed. */
const DONE_MAX = 2;

export interface TrackedOutcome extends Outcome {
  readonly id: number;
  /** The command, as the user has confirmed it. */
  readonly title: string;
  /** When this was known. An outcome is not updated once the command has ended. */
  readonly atMs: number;
}

interface CommandOptions {
  readonly title: string;
  readonly reason: string;
  readonly onProgress?: ((outcome: Outcome) => void) | undefined;
}

interface PageState {
  readonly source: Source;
  readonly connection: ReadonlySignal<ConnectionState>;
  readonly currency: ReadonlySignal<Currency>;
}

/** A component that reads a getter or calls `may` is updated when the answer changes. */
export class OperatorModel {
  /** Newest first. */
  readonly outcomes: Signal<readonly TrackedOutcome[]> = signal([]);
  readonly #page: PageState;
  #lastId = 0;

  constructor(page: PageState) {
    this.#page = page;
  }

  get canQuery(): boolean {
    const { connection, source } = this.#page;
    // The journal of a past period has ended, but its server still answers.
    const isReachable = this.#isConnected || connection.value.state === 'ended';
    return isReachable && source.service?.isAvailable === true;
  }

  /** The holder of the key. Undefined if the page is read-only or disconnected. */
  get holder(): Operator | undefined {
    return this.#isConnected ? this.#page.source.service?.operator : undefined;
  }

  /** True if the page shows the present, and the key has this permission. */
  isPermitted(permission: RequiredPermission): boolean {
    const { holder } = this;
    if (!holder || this.#page.currency.value !== 'present') return false;
    return !holder.limits || findPermissionViolation(holder.limits, permission) === undefined;
  }

  may(operation: Operation): boolean {
    return this.isPermitted(permissionOf(operation));
  }

  /** Rejects with the reason if there is no answer. An aborted query is dropped unless it was sent. */
  query<K extends QueryKind>(query: Query<K>, signal?: AbortSignal): Promise<QueryAnswers[K]> {
    const { service } = this.#page.source;
    return service?.query(query, signal) ?? Promise.reject(new Error('no district is connected'));
  }

  /** Gives a command, lists its progress in `outcomes`, and resolves to its last outcome. */
  async operate(
    operation: Operation,
    { title, reason, onProgress }: CommandOptions,
  ): Promise<Outcome> {
    const id = ++this.#lastId;
    const show = (outcome: Outcome) => {
      const others = this.outcomes.peek().filter((one) => one.id !== id);
      this.outcomes.value = [{ ...outcome, id, title, atMs: Date.now() }, ...others].sort(
        (a, b) => b.id - a.id,
      );
      onProgress?.(outcome);
    };
    const done = this.outcomes.peek().filter(({ status }) => status === 'done');
    for (const old of done.slice(DONE_MAX)) this.dismiss(old.id);
    show({ status: 'sending', text: '', obstacles: [] });
    const outcome: Outcome = (await this.#page.source.service?.operate(operation, {
      reason,
      onProgress: show,
    })) ?? { status: 'refused', text: 'no district is connected', obstacles: [] };
    show(outcome);
    return outcome;
  }

  dismiss(id: number): void {
    this.outcomes.value = this.outcomes.peek().filter((one) => one.id !== id || !hasEnded(one));
  }

  get #isConnected(): boolean {
    return this.#page.connection.value.state === 'open';
  }
}
