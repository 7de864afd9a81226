/** Selects the tests that changed files reach through imports. */
import { type Import, importsOf, type Source } from './source-text.ts';

/** Returns the paths of the tests that are in `changed`, or that load a file in it. */
export const selectChangedTests = (
  sources: readonly Source[],
  changed: readonly string[],
): string[] => {
  const importers = new Map<string, Import[]>();
  for (const one of sources.flatMap(importsOf)) {
    if (one.isLocal && !one.isType) importers.set(one.to, [...(importers.get(one.to) ?? []), one]);
  }
  const reached = new Set(changed);
  // A set also visits the elements that are added during the iteration.
  for (const file of reached) for (const { from } of importers.get(file) ?? []) reached.add(from);
  return sources
    .map(({ path }) => path)
    .filter((path) => reached.has(path) && path.endsWith('.test.ts'));
};
