/** Handles a supervisor's status requests and status subscriptions. */
import { type CountInterval, isCountIntervalSupported } from '../exchange-list/controller.ts';
import { readerOf, type StatusQuery, statuses } from '../exchange-list/statuses.ts';
import { encodeValue, type Value } from '../exchange-list/values.ts';
import type { SxlVersion } from '../exchange-list/versions.ts';
import type { Equipment, SiteNames } from './equipment.ts';
import { ReportedPriorities } from './reported-priorities.ts';
import {
  type StatusName,
  SUBSCRIPTIONS_MAX,
  type SubscriptionRequest,
  Subscriptions,
  type Update,
} from './subscriptions.ts';

/** Update interval for a traffic count subscription that specifies no interval. */
const DEFAULT_COUNT_INTERVAL_MS = 60_000;
const PRIORITY_STATUS = 'S0033';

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

/** The contents of one status update message. */
export interface UpdateBatch {
  readonly component: string;
  /** True if the updates are buffered until the supervisor has acknowledged them. */
  readonly isBuffered: boolean;
  readonly updates: Update[];
}

export class StatusProcessor {
  readonly #options: Options;
  readonly #subscriptions = new Subscriptions();
  readonly #reportedPriorities = new ReportedPriorities();

  constructor(options: Options) {
    this.#options = options;
  }

  read(component: string, items: readonly Item[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    const updates = items.map((item) => this.#update(toStatusName(component, item)));
    this.#recordSent(updates);
    return { updates, ...this.#unknownComponentFlag(component) };
  }

  subscribe(component: string, items: readonly SubscribeItem[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    if (this.#unknownComponentFlag(component).isUnknownComponent)
      return this.read(component, items);
    const rateProblem = items.map(findRateProblem).find((one) => one !== undefined);
    if (rateProblem !== undefined) return { problem: rateProblem };
    const requests = items.map((item) => toSubscriptionRequest(component, item));
    const added = requests.filter((request) => !this.#subscriptions.has(request));
    if (this.#subscriptions.size + added.length > SUBSCRIPTIONS_MAX) {
      return { problem: `Too many subscriptions (the limit is ${SUBSCRIPTIONS_MAX})` };
    }
    const nowMs = this.#options.equipment.nowMs();
    const updates = requests
      .filter((request) => this.#subscriptions.add(request, nowMs))
      .map(({ code, name }) => this.#update({ component, code, name }));
    this.#recordSent(updates);
    for (const update of updates) this.#subscriptions.recordSent(update);
    return { updates };
  }

  unsubscribe(component: string, items: readonly Item[]): StatusResult {
    const problem = this.#validate(component, items);
    if (problem !== undefined) return { problem };
    for (const item of items) this.#subscriptions.remove(toStatusName(component, item));
    return { updates: [] };
  }

  /** Returns the status updates that are due, grouped into messages. */
  updates(): UpdateBatch[] {
    if (this.#subscriptions.size === 0) return [];
    const { equipment, bufferedStatuses } = this.#options;
    const due = this.#subscriptions.collectDue(equipment.nowMs(), (name, interval) =>
      interval && !equipment.controller().count(interval) ? undefined : this.#value(name, interval),
    );
    this.#recordSent(due);
    const batches = new Map<string, UpdateBatch>();
    for (const update of due) {
      const { component, code } = update;
      const isBuffered = bufferedStatuses.has(code);
      const key = `${isBuffered} ${component}`;
      const batch = batches.get(key) ?? { component, isBuffered, updates: [] };
      batch.updates.push(update);
      batches.set(key, batch);
    }
    return [...batches.values()];
  }

  /**
   * Cancels all subscriptions except those whose updates are buffered while the connection is down.
   */
  handleDisconnect(): void {
    this.#subscriptions.retain(({ code }) => this.#options.bufferedStatuses.has(code));
  }

  cancelAll(): void {
    this.#subscriptions.retain(() => false);
  }

  #recordSent(updates: readonly Update[]): void {
    if (!updates.some(({ code }) => code === PRIORITY_STATUS)) return;
    this.#reportedPriorities.recordSent(this.#options.equipment.controller().priorities);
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

  #value({ component: id, code, name }: StatusName, interval?: CountInterval): Value {
    const { names, sxlVersion, equipment } = this.#options;
    const component = names.componentOf(id);
    const read = component && readerOf(sxlVersion, { kind: component.kind, code, name });
    if (!read) return null;
    const query: StatusQuery = {
      sxlVersion,
      number: component.number,
      ...(interval && { interval }),
    };
    const controller = equipment.controller();
    if (code !== PRIORITY_STATUS) return encodeValue(read(controller, query));
    const priorities = this.#reportedPriorities.filter(controller.priorities);
    return encodeValue(read({ ...controller, priorities }, query));
  }
}

const parseIntervalMs = ({ uRt }: SubscribeItem): number => Math.round(Number(uRt) * 1000);
const isCounted = ({ sCI }: Item): boolean => statuses[sCI]?.isCounted === true;
/** Before core 3.1.5 there is no `sOc`, and an update rate of 0 means on change. */
const isOnChange = (item: SubscribeItem): boolean =>
  item.sOc === undefined ? parseIntervalMs(item) === 0 : `${item.sOc}`.toLowerCase() === 'true';

const findRateProblem = (item: SubscribeItem): string | undefined => {
  const intervalMs = parseIntervalMs(item);
  if (intervalMs === 0) {
    return isOnChange(item) ? undefined : `${item.sCI} ${item.n}: uRt 0 requires sOc to be true`;
  }
  return isCounted(item) && !isCountIntervalSupported(intervalMs)
    ? `${item.sCI} ${item.n}: uRt must be whole seconds up to 900, or whole minutes up to one day`
    : undefined;
};

const toSubscriptionRequest = (component: string, item: SubscribeItem): SubscriptionRequest => ({
  ...toStatusName(component, item),
  intervalMs: parseIntervalMs(item) || (isCounted(item) ? DEFAULT_COUNT_INTERVAL_MS : 0),
  isOnChange: isOnChange(item),
  isCounted: isCounted(item),
});

const toStatusName = (component: string, { sCI: code, n: name }: Item): StatusName => ({
  component,
  code,
  name,
});
