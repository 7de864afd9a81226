/** What the user of the web UI may ask of a live district, and the outcomes of recent commands. */
import { type ReadonlySignal, type Signal, signal } from '@preact/signals';
import {
  findPermissionViolation,
  type RequiredPermission,
} from '../../protocol/cluster/operator-limits.ts';
import {
  DISCONNECTED_OUTCOME,
  hasEnded,
  type ListedOutcome,
  type Operation,
  type Operator,
  OUTCOMES_MAX,
  type Outcome,
  permissionOf,
} from '../model/operations.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import type { ConnectionState, Currency, Source } from '../sources/source.ts';

/** A new command leaves this many successful ones listed. The others stay until they are dismissed. */
const DONE_MAX = 2;
/** The server sends its outcomes again after a reload, so the tab stores the ids that it has dismissed. */
const DISMISSED_KEY = 'greenwave-dismissed-outcomes';
const DISMISSED_MAX = 4 * OUTCOMES_MAX;

const loadDismissed = (): string[] => sessionStorage.getItem(DISMISSED_KEY)?.split(' ') ?? [];

interface CommandOptions {
  readonly title: string;
  readonly reason: string;
  readonly onProgress?: ((outcome: Outcome) => void) | undefined;
}

interface PageState {
  readonly source: Source;
  readonly connection: ReadonlySignal<ConnectionState>;
  readonly currency: ReadonlySignal<Currency>;
  readonly isDeserted: ReadonlySignal<boolean>;
}

/** A component that reads a getter or calls `may` is updated when the answer changes. */
export class OperatorModel {
  /** Newest first. */
  readonly outcomes: Signal<readonly ListedOutcome[]> = signal([]);
  readonly #page: PageState;

  constructor(page: PageState) {
    this.#page = page;
    page.connection.subscribe(({ state }) => {
      if (state !== 'lost') return;
      for (const one of this.outcomes.peek())
        if (!hasEnded(one)) this.list({ ...one, ...DISCONNECTED_OUTCOME, atMs: Date.now() });
    });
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
    const label = { id: crypto.randomUUID(), title };
    const show = (outcome: Outcome) => {
      this.list({ ...outcome, ...label, atMs: Date.now() });
      onProgress?.(outcome);
    };
    show({ status: 'sending', text: '', obstacles: [] });
    const outcome: Outcome = (await this.#page.source.service?.operate(operation, {
      reason,
      label,
      onProgress: show,
    })) ?? { status: 'refused', text: 'no district is connected', obstacles: [] };
    show(outcome);
    return outcome;
  }

  /** Adds an outcome to `outcomes`, or replaces the earlier one of its command. */
  list(outcome: ListedOutcome): void {
    const listed = this.outcomes.peek();
    const index = listed.findIndex(({ id }) => id === outcome.id);
    if (index >= 0) this.outcomes.value = listed.with(index, outcome);
    else if (!loadDismissed().includes(outcome.id)) {
      this.outcomes.value = [outcome, ...listed].slice(0, OUTCOMES_MAX);
      const done = listed.filter(({ status }) => status === 'done');
      for (const old of done.slice(DONE_MAX)) this.dismiss(old.id);
    }
  }

  dismiss(id: string): void {
    sessionStorage.setItem(DISMISSED_KEY, [...loadDismissed(), id].slice(-DISMISSED_MAX).join(' '));
    this.outcomes.value = this.outcomes.peek().filter((one) => one.id !== id);
  }

  get #isConnected(): boolean {
    return this.#page.connection.value.state === 'open' && !this.#page.isDeserted.value;
  }
}
