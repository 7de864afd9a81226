/** Handles a supervisor's status requests and status subscriptions. */
import { type Asked, readerOf, statuses } from '../exchange-list/statuses.ts';
import { toValue, type Value } from '../exchange-list/values.ts';
import type { ListVersion } from '../exchange-list/versions.ts';
import type { Equipment, SiteNames } from './equipment.ts';
import { type StatusName, SUBSCRIPTIONS_MAX, Subscriptions, type Update } from './subscriptions.ts';

interface Options {
  readonly equipment: Equipment;
  readonly names: SiteNames;
  readonly list: ListVersion;
  /** Codes of the statuses whose updates are buffered while the connection is down. */
  readonly kept: ReadonlySet<string>;
}

interface Item {
  readonly sCI: string;
  readonly n: string;
}
interface WishedItem extends Item {
  readonly uRt: string;
  readonly sOc?: boolean | string;
}

export type StatusAnswer =
  | { readonly problem: string }
  | { readonly updates: readonly Update[]; readonly isUnknownComponent?: true };

export class StatusDesk {
  readonly #options: Options;
  readonly #subscriptions = new Subscriptions();

  constructor(options: Options) {
    this.#options = options;
  }

  read(component: string, items: readonly Item[]): StatusAnswer {
    const problem = this.#problemOf(component, items);
    if (problem !== undefined) return { problem };
    const updates = items.map((item) => this.#update(nameOf(component, item)));
    return { updates, ...this.#known(component) };
  }

  subscribe(component: string, items: readonly WishedItem[]): StatusAnswer {
    const problem = this.#problemOf(component, items);
    if (problem !== undefined) return { problem };
    if (this.#subscriptions.size + items.length > SUBSCRIPTIONS_MAX) {
      return { problem: `Too many subscriptions (the limit is ${SUBSCRIPTIONS_MAX})` };
    }
    const unknown = this.#known(component);
    if (unknown.isUnknownComponent) return this.read(component, items);
    const nowMs = this.#options.equipment.nowMs();
    const fresh = items.filter((item) => {
      const wish = {
        ...nameOf(component, item),
        intervalMs: Number(item.uRt) * 1000,
        isOnChange: `${item.sOc}`.toLowerCase() === 'true',
        isCounted: statuses[item.sCI]?.isCounted === true,
      };
      return this.#subscriptions.add(wish, nowMs);
    });
    const updates = fresh.map((item) => this.#update(nameOf(component, item)));
    for (const update of updates) this.#subscriptions.told(update);
    return { updates };
  }

  unsubscribe(component: string, items: readonly Item[]): StatusAnswer {
    const problem = this.#problemOf(component, items);
    if (problem !== undefined) return { problem };
    for (const item of items) this.#subscriptions.remove(nameOf(component, item));
    return { updates: [] };
  }

  /** Returns the status updates that are due, grouped into one message per component. */
  updates(): { readonly component: string; readonly updates: Update[] }[] {
    if (this.#subscriptions.size === 0) return [];
    const nowMs = this.#options.equipment.nowMs();
    const due = this.#subscriptions.due(nowMs, (wish) => this.#value(wish, wish.intervalMs));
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
  disconnected(): void {
    this.#subscriptions.keepOnly(({ code }) => this.#options.kept.has(code));
  }

  restarted(): void {
    this.#subscriptions.keepOnly(() => false);
  }

  #known(component: string): { isUnknownComponent?: true } {
    return this.#options.names.componentOf(component) ? {} : { isUnknownComponent: true };
  }

  #problemOf(id: string, items: readonly Item[]): string | undefined {
    const { names, list } = this.#options;
    const component = names.componentOf(id);
    if (!component) return undefined;
    const strange = items.find(
      ({ sCI: code, n: name }) => !readerOf(list, { kind: component.kind, code, name }),
    );
    return strange && `Unknown status ${strange.sCI} ${strange.n}`;
  }

  #update(name: StatusName): Update {
    return { ...name, value: this.#value(name) };
  }

  #value({ component: id, code, name }: StatusName, intervalMs = 0): Value {
    const { names, list, equipment } = this.#options;
    const component = names.componentOf(id);
    const read = component && readerOf(list, { kind: component.kind, code, name });
    if (!read) return null;
    const asked: Asked = {
      list,
      number: component.number,
      ...(intervalMs > 0 && { intervalMs }),
    };
    return toValue(read(equipment.controller(), asked));
  }
}

const nameOf = (component: string, { sCI: code, n: name }: Item): StatusName => ({
  component,
  code,
  name,
});
