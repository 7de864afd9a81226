/** Handles a supervisor's status requests and status subscriptions. */
import { readerOf, type StatusQuery, statuses } from '../exchange-list/statuses.ts';
import { encodeValue, type Value } from '../exchange-list/values.ts';
import type { SxlVersion } from '../exchange-list/versions.ts';
import type { Equipment, SiteNames } from './equipment.ts';
import { type StatusName, SUBSCRIPTIONS_MAX, Subscriptions, type Update } from './subscriptions.ts';

interface Options {
  readonly equipment: Equipment;
  readonly names: SiteNames;
  readonly sxlVersion: SxlVersion;
  /** Codes of the statuses whose updates are buffered while the connection is down. */
  readonly bufferedStatuses: ReadonlySet<string>;
}

interface Item {
  readonly sCI: string;
  readonly n: string;
}
interface SubscribeItem extends Item {
  readonly uRt: string;
  readonly sOc?: boolean | string;
}

export type StatusResult =
  | { readonly problem: string }
  | { readonly updates: readonly Update[]; readonly isUnknownComponent?: true };

export class StatusProcessor {
  readonly #options: Options;
  readonly #subscriptions = new Subscriptions();

  constructor(options: Options) {
    this.#options = options;
  }

  read(component: string, items: readonly Item[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    const updates = items.map((item) => this.#update(toStatusName(component, item)));
    return { updates, ...this.#unknownComponentFlag(component) };
  }

  subscribe(component: string, items: readonly SubscribeItem[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    if (this.#subscriptions.size + items.length > SUBSCRIPTIONS_MAX) {
      return { problem: `Too many subscriptions (the limit is ${SUBSCRIPTIONS_MAX})` };
    }
    const unknown = this.#unknownComponentFlag(component);
    if (unknown.isUnknownComponent) return this.read(component, items);
    const nowMs = this.#options.equipment.nowMs();
    const newItems = items.filter((item) => {
      const request = {
        ...toStatusName(component, item),
        intervalMs: Number(item.uRt) * 1000,
        isOnChange: `${item.sOc}`.toLowerCase() === 'true',
        isCounted: statuses[item.sCI]?.isCounted === true,
      };
      return this.#subscriptions.add(request, nowMs);
    });
    const updates = newItems.map((item) => this.#update(toStatusName(component, item)));
    for (const update of updates) this.#subscriptions.recordSent(update);
    return { updates };
  }

  unsubscribe(component: string, items: readonly Item[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    for (const item of items) this.#subscriptions.remove(toStatusName(component, item));
    return { updates: [] };
  }

  /** Returns the status updates that are due, grouped into one message per component. */
  updates(): { readonly component: string; readonly updates: Update[] }[] {
    if (this.#subscriptions.size === 0) return [];
    const nowMs = this.#options.equipment.nowMs();
    const due = this.#subscriptions.collectDue(nowMs, (request) =>
      this.#value(request, request.intervalMs),
    );
    const byComponent = new Map<string, Update[]>();
    for (const update of due) {
      const { component } = update;
      byComponent.set(component, [...(byComponent.get(component) ?? []), update]);
    }
    return [...byComponent].map(([component, updates]) => ({ component, updates }));
  }

  /**
   * Cancels all subscriptions except those whose updates are buffered while the connection is down.
   */
  handleDisconnect(): void {
    this.#subscriptions.retain(({ code }) => this.#options.bufferedStatuses.has(code));
  }

  handleRestart(): void {
    this.#subscriptions.retain(() => false);
  }

  #unknownComponentFlag(component: string): { isUnknownComponent?: true } {
    return this.#options.names.componentOf(component) ? {} : { isUnknownComponent: true };
  }

  #validate(id: string, items: readonly Item[]): string | undefined {
    const { names, sxlVersion } = this.#options;
    const component = names.componentOf(id);
    if (!component) return undefined;
    const unknownItem = items.find(
      ({ sCI: code, n: name }) => !readerOf(sxlVersion, { kind: component.kind, code, name }),
    );
    return unknownItem && `Unknown status ${unknownItem.sCI} ${unknownItem.n}`;
  }

  #update(name: StatusName): Update {
    return { ...name, value: this.#value(name) };
  }

  #value({ component: id, code, name }: StatusName, intervalMs = 0): Value {
    const { names, sxlVersion, equipment } = this.#options;
    const component = names.componentOf(id);
    const read = component && readerOf(sxlVersion, { kind: component.kind, code, name });
    if (!read) return null;
    const query: StatusQuery = {
      sxlVersion,
      number: component.number,
      ...(intervalMs > 0 && { intervalMs }),
    };
    return encodeValue(read(equipment.controller(), query));
  }
}

const toStatusName = (component: string, { sCI: code, n: name }: Item): StatusName => ({
  component,
  code,
  name,
});
