/**
 * Lists the pages of the manual, and reads their links and anchors. Paths start at the repository.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { LAYERS } from '../layers.ts';
import { ROOT } from '../source-text.ts';

/** Returns the files in a folder and its subfolders. */
export const listFiles = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name).slice(ROOT.length).replaceAll(sep, '/'));

export const manualPages = listFiles('docs').filter((file) => file.endsWith('.md'));

/** The guides beside the source. The npm package does not contain them. */
export const sourceGuides = [
  ...Object.keys(LAYERS).map((folder) => `${folder}/README.md`),
  'gateways/ntcip/virtual-controller/README.md',
  'gateways/rsmp/README.md',
  'machines/cluster/README.md',
  'machines/district/alarms/README.md',
  'test/README.md',
  'test/mutcd-index.md',
];

const readProse = (page: string): string =>
  readFileSync(join(ROOT, page), 'utf8').replace(/^```[\s\S]*?^```$/gm, '');

/** Returns the anchors that GitHub generates for the headings of a page. */
export const readAnchors = (page: string): string[] =>
  [...readProse(page).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .trim()
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );

/** Returns the targets of a page's relative links, each as `path` or `path#anchor`. */
export const readLinks = (page: string): string[] =>
  [...readProse(page).matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)].map(([, link = '']) =>
    link.startsWith('#') ? page + link : posix.join(posix.dirname(page), link),
  );
