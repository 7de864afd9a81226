/** Keeps what the user has selected in the query of the page's address, so that a reload restores it. */

export const readParameter = (name: string): string | undefined =>
  new URLSearchParams(location.search).get(name) ?? undefined;

/** Sets the given parameters, removes those that are undefined, and adds no history entry. */
export const writeParameters = (values: Readonly<Record<string, string | undefined>>): void => {
  const url = new URL(location.href);
  for (const [name, value] of Object.entries(values)) {
    if (value === undefined) url.searchParams.delete(name);
    else url.searchParams.set(name, value);
  }
  // Browsers limit the rate of these calls.
  if (url.href !== location.href) history.replaceState(history.state, '', url);
};
