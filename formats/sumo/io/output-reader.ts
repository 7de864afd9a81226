/**
 * Parses the outputs that SUMO has just written. They have no text, and SUMO escapes `>` and `"` in
 * values, so a search for delimiters is enough. That is several times faster than `sax`, and every
 * run of a study reads megabytes. Files of users go through the strict parser in `xml.ts`.
 */
import { SumoError } from './error.ts';
import type { XmlReader } from './xml.ts';

const ENTITIES: Readonly<Record<string, string>> = {
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&apos;': "'",
};

const decodeEntities = (value: string): string =>
  value.includes('&') ? value.replaceAll(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity) : value;

const parseAttributes = (tag: string, from: number): Record<string, string> => {
  const attributes: Record<string, string> = {};
  const parts = tag.slice(from).split('"');
  for (let k = 1; k < parts.length; k += 2)
    attributes[(parts[k - 1] ?? '').slice(0, -1).trim()] = decodeEntities(parts[k] ?? '');
  return attributes;
};

/** Calls `open` for each opening tag. `end` throws `SumoError` if the output is truncated. */
export const createOutputReader = (
  open: (name: string, attributes: Readonly<Record<string, string>>) => void,
): XmlReader => {
  let rest = '';
  let depth = 0;
  const readTag = (tag: string) => {
    if (tag.startsWith('/')) depth -= 1;
    const [name] = /^\w[^\s/]*/.exec(tag) ?? [];
    if (name === undefined) return;
    if (!tag.endsWith('/')) depth += 1;
    open(name, parseAttributes(tag, name.length));
  };
  return {
    write: (chunk) => {
      const text = rest + chunk;
      let start = text.indexOf('<');
      while (start >= 0) {
        // The comment at the top contains the configuration as XML.
        const end = text.indexOf(text.startsWith('<!--', start) ? '-->' : '>', start);
        if (end < 0) break;
        readTag(text.slice(start + 1, end));
        start = text.indexOf('<', end);
      }
      rest = start < 0 ? '' : text.slice(start);
    },
    end: () => {
      if (depth !== 0 || rest !== '')
        throw new SumoError('an output of SUMO is truncated; check that the disk is not full');
    },
  };
};
