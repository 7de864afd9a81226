/**
 * Reads and writes the page's address, which holds what the user has selected, so that a reload or
 * a shared link shows the same. The query has the source and the selection, such as
 * `?district=town9&node=n1`. The fragment has the open views, such as `#view=streets+cluster`.
 */
import { computed, signal } from '@preact/signals';

/** Counts the changes of the address, because `replaceState` fires no event. */
const revision = signal(0);

/** An undefined value removes its parameter. Parameters that are not named stay as they are. */
type Changes = Readonly<Record<string, string | undefined>>;

export const readQuery = (name: string): string | undefined =>
  new URLSearchParams(location.search).get(name) ?? undefined;

export const readFragment = (name: string): string | undefined =>
  new URLSearchParams(location.hash.slice(1)).get(name) ?? undefined;

/** Returns the parameters of a query or a fragment, such as `a=1&b=2`, after the changes. */
const changeParameters = (text: string, changes: Changes): string => {
  const parameters = new URLSearchParams(text);
  for (const [name, value] of Object.entries(changes)) {
    if (value === undefined) parameters.delete(name);
    else parameters.set(name, value);
  }
  return parameters.toString();
};

const writePart = (part: 'search' | 'hash', changes: Changes): void => {
  const url = new URL(location.href);
  url[part] = changeParameters(url[part].slice(1), changes);
  if (url.href === location.href) return;
  history.replaceState(null, '', url);
  revision.value = revision.peek() + 1;
};

/** Changes the query in place, without a new entry in the browser's history. */
export const writeQuery = (changes: Changes): void => writePart('search', changes);

export const writeFragment = (changes: Changes): void => writePart('hash', changes);

/**
 * A choice that changes what a view shows. The query is its only store, so it survives a reload and
 * a change of tab. A component that reads `value` is updated when it changes.
 */
export interface Choice<T> {
  value: T;
}

interface Encoding<T> {
  /** Returns the default for a text that is missing or invalid. */
  readonly parse: (text: string | undefined) => T;
  /** Returns undefined to remove the parameter. */
  readonly format: (value: T) => string | undefined;
}

/** Defines a choice, at the top level of a module. Its name must be unique among all views. */
export const defineChoice = <T>(name: string, { parse, format }: Encoding<T>): Choice<T> => {
  const text = computed(() => {
    void revision.value;
    return readQuery(name);
  });
  const parsed = computed(() => parse(text.value));
  return {
    get value() {
      return parsed.value;
    },
    set value(next) {
      writeQuery({ [name]: format(next) });
    },
  };
};

/** Any text, such as an id or a filter. It is empty by default. */
export const defineTextChoice = (name: string): Choice<string> =>
  defineChoice(name, { parse: (text = '') => text, format: (text) => text || undefined });

export const defineOptionChoice = <T extends string | number>(
  name: string,
  options: readonly T[],
  fallback: T,
): Choice<T> =>
  defineChoice(name, {
    parse: (text) => options.find((option) => `${option}` === text) ?? fallback,
    format: (option) => `${option}`,
  });

/** A switch that is off by default. */
export const defineFlagChoice = (name: string): Choice<boolean> =>
  defineChoice(name, { parse: (text) => text === '1', format: (isOn) => (isOn ? '1' : undefined) });

/** A list of names without spaces. It is empty by default. */
export const defineListChoice = (name: string): Choice<readonly string[]> =>
  defineChoice<readonly string[]>(name, {
    parse: (text) => (text ? text.split(' ') : []),
    format: (names) => names.join(' ') || undefined,
  });
