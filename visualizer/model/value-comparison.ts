/**
 * Reads a context or an event as a tree, and compares it with an earlier one. The values are JSON,
 * with the labels and omissions of `bounded-value.ts`. A part that either side omits is not compared.
 */
import {
  countOmittedFields,
  countOmittedItems,
  LABEL,
  OMITTED,
  TRUNCATION,
} from '../../xstate-tools/inspector-client/bounded-value.ts';
import { alignLists } from './list-alignment.ts';

export interface ValueNode {
  readonly key: string;
  /** A primitive as JSON, or the label of a value. Empty for a plain object. */
  readonly text: string;
  /** Undefined for a value that cannot be unfolded. */
  readonly children: readonly ValueNode[] | undefined;
  readonly omittedCount: number;
  /** `inside` means that only a descendant differs. */
  readonly change: 'added' | 'removed' | 'replaced' | 'inside' | undefined;
  /** The summary of the earlier value, if it was replaced. */
  readonly previousText?: string;
}

const SUMMARY_CHARS_MAX = 80;
/** No string is truncated to less. */
const IDENTITY_CHARS_MAX = 200;
/** The labels of an array and a set. The keys of their entries are only positions. */
const LIST_LABEL = /^(Array|\w*Set)\(\d+\)$/;
/** The key of a map's entry is also a position, if its real key is an object. */
const POSITION_KEY = /^entry \d+$/;

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

export const readValue = (value: unknown, key = ''): ValueNode => {
  const leaf = { key, children: undefined, omittedCount: 0, change: undefined };
  if (!isObject(value)) return { ...leaf, text: JSON.stringify(value) };
  if (Array.isArray(value)) {
    const omittedCount = countOmittedItems(value);
    const items = omittedCount > 0 ? value.slice(0, -1) : value;
    const children = items.map((item, index) => readValue(item, String(index)));
    return { ...leaf, text: `Array(${items.length + omittedCount})`, children, omittedCount };
  }
  const label = value[LABEL];
  const text = typeof label === 'string' ? label : '';
  const omittedCount = countOmittedFields(value);
  const children = Object.entries(value)
    .filter(([name]) => name !== LABEL && name !== OMITTED)
    .map(([name, child]) => readValue(child, name));
  // An empty set or map is a collection, to which entries can be added.
  const isLeaf = text !== '' && !text.endsWith('(0)') && children.length + omittedCount === 0;
  return isLeaf ? { ...leaf, text } : { ...leaf, text, children, omittedCount };
};

/** Returns one line for a folded value. */
export const summarise = ({ text, children, omittedCount }: ValueNode): string => {
  if (text !== '' || !children) return text;
  const fields = children
    .slice(0, 10)
    .map((child) => `${child.key}: ${child.text.slice(0, SUMMARY_CHARS_MAX) || '{…}'}`);
  const all = [...fields, ...(omittedCount + children.length > fields.length ? ['…'] : [])].join(
    ', ',
  );
  return `{${all.length > SUMMARY_CHARS_MAX ? `${all.slice(0, SUMMARY_CHARS_MAX)}…` : all}}`;
};

/** The same string can be truncated at two lengths. */
const isSameText = (a: string, b: string): boolean => {
  if (a === b) return true;
  const [first = '', second = ''] = [a, b]
    .map((text) => text.slice(0, -1))
    .sort((x, y) => x.length - y.length);
  const [suffix] = TRUNCATION.exec(first) ?? [];
  if (suffix === undefined || !second.startsWith(first.slice(0, -suffix.length))) return false;
  const wholeLength = TRUNCATION.test(second)
    ? undefined
    : second.startsWith('"') && JSON.parse(`${second}"`).length;
  return second.endsWith(suffix) || suffix.includes(`(${wholeLength} `);
};

const isComplete = ({ omittedCount, children = [] }: ValueNode): boolean =>
  omittedCount === 0 && children.every(isComplete);

const formatContent = ({ text, children = [] }: ValueNode): string =>
  `${text.slice(0, IDENTITY_CHARS_MAX)}{${children.map((one) => one.key + formatContent(one))}}`;

/** An item of a list is recognised by its field `id`, or else by all of its content. */
const identify = (item: ValueNode): string | undefined => {
  const part = item.children?.find(({ key }) => key === 'id') ?? item;
  return isComplete(part) ? formatContent(part) : undefined;
};

const isList = ({ text, children = [] }: ValueNode): boolean =>
  LIST_LABEL.test(text) || children.every(({ key }) => POSITION_KEY.test(key));

type EntryPair = readonly [before: ValueNode | undefined, after: ValueNode | undefined];

const pairItems = (before: readonly ValueNode[], after: readonly ValueNode[]): EntryPair[] =>
  alignLists(before.map(identify), after.map(identify)).map(([x = -1, y = -1]) => [
    before[x],
    after[y],
  ]);

const pairFields = (before: readonly ValueNode[], after: readonly ValueNode[]): EntryPair[] => {
  const [earlier, later] = [before, after].map((all) => new Map(all.map((one) => [one.key, one])));
  return [
    ...after.map((one): EntryPair => [earlier?.get(one.key), one]),
    ...before.filter(({ key }) => !later?.has(key)).map((one): EntryPair => [one, undefined]),
  ];
};

/** Returns the current tree with the changes marked. It includes the entries that were removed. */
export const markChanges = (current: ValueNode, previous: ValueNode): ValueNode => {
  const isReplaced =
    !isSameText(current.text, previous.text) || !current.children !== !previous.children;
  const own = isReplaced
    ? ({ change: 'replaced', previousText: summarise(previous) } as const)
    : {};
  if (!current.children || !previous.children) return { ...current, ...own };
  const isOrdered = isList(current) && isList(previous);
  const pairs = (isOrdered ? pairItems : pairFields)(previous.children, current.children);
  // An entry without a partner may have one among the omitted entries, which are the last of a list.
  const lastPaired = isOrdered ? pairs.findLastIndex(([before, after]) => before && after) : -1;
  const children = pairs.flatMap(([before, after], index): ValueNode | [] => {
    if (before && after) return markChanges(after, before);
    const isCertain = index < lastPaired || (after ? previous : current).omittedCount === 0;
    if (after) return isCertain ? { ...after, change: 'added' } : after;
    return before && isCertain ? { ...before, change: 'removed' } : [];
  });
  const change = children.some((child) => child.change) ? 'inside' : undefined;
  return { ...current, children, change, ...own };
};
