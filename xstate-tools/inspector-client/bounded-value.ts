/**
 * Converts any value into JSON of a bounded size, at a bounded cost.
 *
 * The conversion is breadth-first, and reads a collection one page at a time. So a value that fits
 * is complete, and a long list never displaces the short fields beside it. It calls no getter of a field
 * and no `toJSON`, because those could change the application. Errors, collections and other built-in
 * types are read through their standard members, which a subclass such as `ZodError` may override.
 *
 * Plain objects and arrays stay as they are, so any inspector can show them. `LABEL` says what
 * another value is, and `OMITTED` counts the entries that were left out.
 */

export const LABEL = 'greenwave$label';
/** In an array, the last item is an object with only this field. */
export const OMITTED = 'greenwave$omitted';
/** The end of a truncated string, with its whole length. */
export const TRUNCATION = /… \(\d+ characters\)$/;

export const VALUE_CHARS_MAX = 50_000;
const DEPTH_MAX = 40;
const PAGE_ENTRIES = 100;
/** A string gets the first length at once, and the second if there is room. */
const SHORT_TEXT_CHARS = 200;
const TEXT_CHARS_MAX = 10_000;
/** The size of an object whose entries are all omitted. */
const CONTAINER_CHARS = 45;
/** Listing the keys of an object takes time in proportion to their number, so these are cached. */
const WIDE_OBJECT_KEYS = 10_000;
/** The time to print a big integer grows faster than its length. */
const BIGINT_MAX = 10n ** BigInt(TEXT_CHARS_MAX);
/** Examples are a revoked proxy, and a window of another origin. */
const UNREADABLE = 'unreadable object';

type Entry = readonly [key: string, value: unknown];
type Fields = Record<string, unknown>;

interface Contents {
  /** Absent for a plain object or an array. */
  readonly label?: string | undefined;
  readonly size: number;
  /** The number of entries that an earlier conversion has left out. */
  readonly omittedCount?: number;
  readonly entries: Iterator<Entry>;
}

interface Ancestor {
  readonly value: object;
  readonly parent: Ancestor | undefined;
  readonly depth: number;
}

export const truncateText = (text: string, charsMax: number): string =>
  text.length > charsMax ? `${text.slice(0, charsMax)}… (${text.length} characters)` : text;

/** The result exceeds `charsMax` by at most the first page of the outermost value. */
export const boundValue = (root: unknown, charsMax = VALUE_CHARS_MAX): unknown => {
  const tasks: (() => void)[] = [];
  let chars = 0;

  const convert = (value: unknown, parent: Ancestor | undefined): unknown => {
    const contents = readContents(value, parent);
    if (typeof contents === 'string') {
      const label = truncateText(contents, SHORT_TEXT_CHARS);
      chars += CONTAINER_CHARS + label.length;
      return { [LABEL]: label };
    }
    if (contents) return convertContainer(value as object, contents, parent);
    const plain = typeof value === 'string' ? truncateText(value, SHORT_TEXT_CHARS) : value;
    chars += JSON.stringify(plain).length;
    return plain;
  };

  const extendText = (target: Fields, key: string, text: string): void => {
    const longer = truncateText(text, TEXT_CHARS_MAX);
    const addedChars = JSON.stringify(longer).length - SHORT_TEXT_CHARS;
    if (chars + addedChars <= charsMax) target[key] = longer;
    chars += addedChars;
  };

  const convertContainer = (value: object, contents: Contents, parent: Ancestor | undefined) => {
    const { label, size, entries, omittedCount = 0 } = contents;
    const self = { value, parent, depth: (parent?.depth ?? 0) + 1 };
    const list: unknown[] | undefined = Array.isArray(value) ? [] : undefined;
    // Without a prototype, `__proto__` is a key like any other.
    const result: Fields = list ?? Object.create(null);
    if (label !== undefined) result[LABEL] = truncateText(label, SHORT_TEXT_CHARS);
    // Without a label, an object that is omitted whole would look like the end of an array.
    else if (!list && size > 0) result[LABEL] = '';
    chars += CONTAINER_CHARS + Math.min(label?.length ?? 0, SHORT_TEXT_CHARS);
    let count = 0;
    const markRest = () => {
      const rest = size + omittedCount - count;
      if (rest === 0) return;
      if (list) list.push({ [OMITTED]: rest });
      else result[OMITTED] = rest;
    };
    const readPage = () => {
      if (list) list.pop();
      else delete result[OMITTED];
      const end = Math.min(size, count + PAGE_ENTRIES);
      const isFirstPage = !parent && count === 0;
      for (; count < end && (isFirstPage || chars < charsMax); count += 1) {
        const [name, child] = readEntry(entries, count);
        const key = truncateText(name, SHORT_TEXT_CHARS);
        chars += list ? 1 : key.length + 4;
        result[key] = convert(child, self);
        if (typeof child === 'string' && child.length > SHORT_TEXT_CHARS)
          tasks.push(() => extendText(result, key, child));
      }
      if (label === undefined && count > 0) delete result[LABEL];
      markRest();
      if (count < size) tasks.push(readPage);
    };
    markRest();
    if (size > 0 && self.depth <= DEPTH_MAX) tasks.push(readPage);
    return result;
  };

  if (typeof root === 'string') return truncateText(root, Math.min(charsMax, TEXT_CHARS_MAX));
  const result = convert(root, undefined);
  // The loop also visits the tasks that are added meanwhile.
  for (const task of tasks) {
    task();
    if (chars >= charsMax) break;
  }
  return result;
};

/** An iterator runs the application's code if it belongs to a proxy or a subclass. */
const readEntry = (entries: Iterator<Entry>, index: number): Entry => {
  try {
    const { done, value } = entries.next();
    if (!done) return value;
  } catch {
    // The iterator has ended, so the remaining entries are unreadable too.
  }
  return [String(index), { [LABEL]: UNREADABLE }];
};

/** Returns a label for a value without entries, and undefined for a primitive that JSON has. */
const readContents = (
  value: unknown,
  parent: Ancestor | undefined,
): Contents | string | undefined => {
  if (typeof value === 'bigint')
    return value < BIGINT_MAX && value > -BIGINT_MAX
      ? `${value}n`
      : `BigInt of over ${TEXT_CHARS_MAX} digits`;
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value === 'symbol' || value === undefined) return String(value);
  if ((typeof value !== 'object' && typeof value !== 'function') || value === null)
    return undefined;
  for (let ancestor = parent; ancestor; ancestor = ancestor.parent)
    if (ancestor.value === value) return 'circular reference';
  try {
    return readObject(value);
  } catch {
    return UNREADABLE;
  }
};

const readObject = (value: object): Contents | string => {
  if (typeof value === 'function') return `function ${readName(value)}`.trim();
  if (Array.isArray(value)) {
    const omittedCount = countOmittedItems(value);
    return {
      size: value.length - Math.sign(omittedCount),
      omittedCount,
      entries: listFields(value, listIndices(value.length)),
    };
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) === null) {
    if (readField(value, '$$typeof') && 'props' in value) return describeReactElement(value);
    // A snapshot refers to its whole machine.
    if ('machine' in value && '_nodes' in value)
      return pickFields(value, 'snapshot', ['status', 'value', 'context', 'output', 'error']);
    return LABEL in value || OMITTED in value ? readConverted(value) : readFields(value, undefined);
  }
  const name = readClassName(prototype);
  if (value instanceof Map)
    return { label: `${name}(${value.size})`, size: value.size, entries: listPairs(value) };
  if (value instanceof Set)
    return { label: `${name}(${value.size})`, size: value.size, entries: listItems(value) };
  if (value instanceof Error) return readError(value);
  if (value instanceof Date) return `Date ${new Date(value).toJSON() ?? 'invalid'}`;
  if ([RegExp, URL, String, Number, Boolean].some((type) => value instanceof type))
    return `${name} ${value}`;
  if (value instanceof ArrayBuffer || ArrayBuffer.isView(value))
    return `${name} of ${value.byteLength} bytes`;
  if (value === globalThis) return name;
  if ('nodeType' in value && 'nodeName' in value) return describeElement(value);
  if (typeof Event === 'function' && value instanceof Event) return `${name} ${value.type}`;
  if ('sessionId' in value && 'getSnapshot' in value) return `actor ${readField(value, 'id')}`;
  return readFields(value, name);
};

/** Stands for a getter, which is not called. */
const GETTER = { [LABEL]: 'getter' };

const readField = (value: object, key: string): unknown => {
  const descriptor = Object.getOwnPropertyDescriptor(value, key);
  return descriptor?.get ? GETTER : descriptor?.value;
};

const readName = (value: unknown): string => {
  const name = typeof value === 'function' ? readField(value, 'name') : undefined;
  return typeof name === 'string' ? name : '';
};

const readClassName = (prototype: object | null): string =>
  prototype
    ? readName(readField(prototype, 'constructor')) ||
      readClassName(Object.getPrototypeOf(prototype))
    : 'Object';

const wideObjects = new WeakMap<object, readonly string[]>();

const readFields = (value: object, label: string | undefined): Contents => {
  const keys = wideObjects.get(value) ?? Object.keys(value);
  if (keys.length > WIDE_OBJECT_KEYS) wideObjects.set(value, keys);
  return { label, size: keys.length, entries: listFields(value, keys) };
};

/** The inspector converts a value again, if it must reduce it further. */
const readConverted = (value: object): Contents => {
  const label = readField(value, LABEL);
  const keys = Object.keys(value).filter((key) => key !== LABEL && key !== OMITTED);
  return {
    label: typeof label === 'string' ? label : undefined,
    size: keys.length,
    omittedCount: countOmittedFields(value),
    entries: listFields(value, keys),
  };
};

export const countOmittedFields = (value: unknown): number => {
  const count = typeof value === 'object' && value !== null ? readField(value, OMITTED) : 0;
  return typeof count === 'number' ? count : 0;
};

export const countOmittedItems = (list: readonly unknown[]): number => {
  const last = readField(list, String(list.length - 1));
  const count = countOmittedFields(last);
  return count > 0 && Object.keys(last ?? {}).length === 1 ? count : 0;
};

const pickFields = (value: object, label: string, keys: readonly string[]): Contents => {
  const present = keys.filter((key) => readField(value, key) !== undefined);
  return { label, size: present.length, entries: listFields(value, present) };
};

const readError = (error: Error): Contents => {
  const { name, message, stack } = error;
  const keys = new Set([...Object.keys(error), 'cause', 'errors']);
  const own = [...listFields(error, [...keys])].filter(([, field]) => field !== undefined);
  const entries = Object.entries({ message, ...Object.fromEntries(own), ...(stack && { stack }) });
  return { label: `${name}: ${message}`, size: entries.length, entries: entries.values() };
};

const describeElement = (node: { nodeName: unknown; id?: unknown; className?: unknown }) => {
  const attributes = Object.entries({ id: node.id, class: node.className }).map(([name, text]) =>
    typeof text === 'string' && text !== '' ? ` ${name}="${text}"` : '',
  );
  return `<${String(node.nodeName).toLowerCase()}${attributes.join('')}>`;
};

const describeReactElement = (element: object): string => {
  const type = readField(element, 'type');
  const name = typeof type === 'string' ? type : readName(type);
  return name === '' ? 'React element' : `React element <${name}>`;
};

function* listIndices(length: number): Generator<string> {
  for (let index = 0; index < length; index += 1) yield String(index);
}

function* listFields(value: object, keys: Iterable<string>): Generator<Entry> {
  for (const key of keys) yield [key, readField(value, key)];
}

function* listItems(items: Iterable<unknown>): Generator<Entry> {
  let index = 0;
  for (const item of items) yield [String(index++), item];
}

/** A string key is quoted, so that `1` and `"1"` differ. An object cannot be a key in JSON. */
function* listPairs(map: ReadonlyMap<unknown, unknown>): Generator<Entry> {
  let index = 0;
  for (const [key, value] of map) {
    if (typeof key === 'string') yield [`"${key}"`, value];
    else if (Object(key) !== key) yield [String(key), value];
    else yield [`entry ${index}`, { key, value }];
    index += 1;
  }
}
