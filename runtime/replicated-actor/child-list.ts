/**
 * Derives one `snapshot.children` from the previous one. Copying a list of 10,000 takes milliseconds,
 * so a long list is a `Proxy` of an earlier list and the changes since. It is copied only after many
 * changes, or when somebody enumerates it.
 */
import type { AnyActorRef } from 'xstate';

export type ChildList = Readonly<Record<string, AnyActorRef>>;
/** A child without a reference is removed. */
export type ListChange = readonly [id: string, ref?: AnyActorRef];

/** A shorter list is a plain object. It also limits the changes that a look-up searches. */
const CHANGES_MAX = 256;

const longLists = new WeakMap<ChildList, { base: ChildList; changes: readonly ListChange[] }>();

const applyChanges = (base: ChildList, changes: readonly ListChange[]): ChildList => {
  const list = { ...base };
  for (const [id, ref] of changes) {
    if (ref) list[id] = ref;
    else delete list[id];
  }
  return list;
};

const createProxy = (base: ChildList, changes: readonly ListChange[]): ChildList => {
  let whole: ChildList | undefined;
  const readWhole = () => (whole ??= applyChanges(base, changes));
  const find = (key: string | symbol) => {
    const change = changes.findLast(([id]) => id === key);
    return change ? change[1] : Object.hasOwn(base, key) ? Reflect.get(base, key) : undefined;
  };
  // `console.log` reads the target of a proxy.
  const target = Object.defineProperty({}, Symbol.for('nodejs.util.inspect.custom'), {
    value: readWhole,
    configurable: true,
  });
  return new Proxy(target, {
    get: (_, key) => find(key) ?? Reflect.get(target, key),
    has: (_, key) => find(key) !== undefined || key in target,
    ownKeys: () => Object.keys(readWhole()),
    getOwnPropertyDescriptor: (_, key) => {
      const value = (whole && Object.hasOwn(whole, key) && Reflect.get(whole, key)) || find(key);
      return value && { value, enumerable: true, configurable: true };
    },
  });
};

export const changeChildren = (list: ChildList, added: readonly ListChange[]): ChildList => {
  const known = longLists.get(list);
  const [base, changes] = [known?.base ?? list, [...(known?.changes ?? []), ...added]];
  if (known && changes.length <= CHANGES_MAX) {
    const proxy = createProxy(base, changes);
    longLists.set(proxy, { base, changes });
    return proxy;
  }
  const copy = applyChanges(base, changes);
  if (Object.keys(copy).length > CHANGES_MAX) longLists.set(copy, { base: copy, changes: [] });
  return copy;
};
