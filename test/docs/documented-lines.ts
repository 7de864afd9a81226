/** Reads the `greenwave` commands of a page of the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../source-text.ts';
import { blocksOf } from './blocks.ts';

/** Returns the commands in a document, each on one line, without the program name and comments. */
export const commandsOf = (page: string): string[] =>
  blocksOf(page, '\\w*').flatMap((block) =>
    [
      ...block.replaceAll(/\\\n */g, '').matchAll(/^(?:\$ )?(?:npx )?greenwave (.*?)(?: *#.*)?$/gm),
    ].map(([, line = '']) => line),
  );

/** Returns the `npm` and `npx` commands in the tables of a document, in their order. */
export const listTableCommands = (page: string): string[] =>
  readFileSync(join(ROOT, page), 'utf8').match(/(?<=^\|.*`)np[mx] [^`]+/gm) ?? [];

export const splitWords = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
