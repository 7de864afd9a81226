/** Extracts the example programs of the library's pages, each with its documented output. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../source-text.ts';

export interface LibraryExample {
  /** The heading of the example's section. */
  readonly title: string;
  /** The heading in kebab case, for use as a file name. */
  readonly name: string;
  readonly source: string;
  readonly output: string;
}

export const LIBRARY_PAGES = ['library', 'leader-election', 'cluster-simulation'].map(
  (name) => `docs/reference/${name}.md`,
);

export const libraryText = LIBRARY_PAGES.map((page) => readFileSync(join(ROOT, page), 'utf8')).join(
  '',
);

/**
 * Each section has at most one example: a `ts` block directly followed by a `text` block with its
 * output.
 */
export const libraryExamples: readonly LibraryExample[] = libraryText
  .split(/^## /m)
  .flatMap((section) => {
    const [title = ''] = section.split('\n');
    const [, source, output] =
      /^```ts\n([\s\S]*?)^```\n\n```text\n([\s\S]*?)^```$/m.exec(section) ?? [];
    if (source === undefined || output === undefined) return [];
    return [{ title, name: title.toLowerCase().replaceAll(' ', '-'), source, output }];
  });
