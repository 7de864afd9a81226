/** Reads the `greenwave` commands of a page of the manual. */
import { blocksOf } from './blocks.ts';

/** Returns the commands in a document, each on one line, without the program name and comments. */
export const commandsOf = (page: string): string[] =>
  blocksOf(page, '\\w*').flatMap((block) =>
    [...block.replaceAll(/\\\n */g, '').matchAll(/^(?:npx )?greenwave (.*?)(?: *#.*)?$/gm)].map(
      ([, line = '']) => line,
    ),
  );

export const splitWords = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
