/**
 * Reads and writes the page's address, which holds what the user has selected, so that a reload or
 * a shared link shows the same. The query has the source and the selection, such as
 * `?district=town9&node=n1`. The fragment has the open views, such as `#view=streets+cluster`.
 */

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
  if (url.href !== location.href) history.replaceState(null, '', url);
};

/** Changes the query in place, without a new entry in the browser's history. */
export const writeQuery = (changes: Changes): void => writePart('search', changes);

export const writeFragment = (changes: Changes): void => writePart('hash', changes);
