/**
 * The messages that a site sends. They are built and buffered in the form of the latest core
 * version, and converted when they are sent, because the next connection may use another version.
 */
import { type CoreVersion, isCoreAtLeast } from '../exchange-list/versions.ts';

export type Message = { readonly type: string } & Readonly<Record<string, unknown>>;

type Item = Readonly<{ s?: unknown; q?: unknown; age?: unknown }> &
  Readonly<Record<string, unknown>>;

/** Applies `convert` to the values of a status message. Other messages are returned unchanged. */
export const mapStatusItems = (message: Message, convert: (item: Item) => Item): Message => {
  const { sS } = message;
  return Array.isArray(sS) ? { ...message, sS: sS.map(convert) } : message;
};

/** Converts a message to the form that a core version defines. */
export const encodeForCore = (message: Message, core: CoreVersion): Message => {
  if (isCoreAtLeast(core, '3.2')) return message;
  // Arrays as status values exist since core 3.2.
  const withoutArrays = mapStatusItems(message, (item) =>
    Array.isArray(item.s) ? { ...item, s: null, q: 'unknown' } : item,
  );
  return isCoreAtLeast(core, '3.1.3') ? withoutArrays : encodeAsStrings(withoutArrays);
};

/** Core 3.1.2 has no booleans, no null values and no quality `undefined`. */
const encodeAsStrings = (message: Message): Message => {
  const { type, se, rvs } = message;
  if (type === 'AggregatedStatus' && Array.isArray(se)) {
    return { ...message, fP: '', fS: '', se: se.map(String) };
  }
  if (type === 'CommandResponse' && Array.isArray(rvs)) {
    const convert = (item: Item) =>
      item.age === 'recent' ? item : { ...item, v: '', age: 'unknown' };
    return { ...message, rvs: rvs.map(convert) };
  }
  return mapStatusItems(message, (item) =>
    item.s === null ? { ...item, s: '', q: 'unknown' } : item,
  );
};
