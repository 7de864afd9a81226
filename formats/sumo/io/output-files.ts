/**
 * Names and formats output files as SUMO does (https://sumo.dlr.de/docs/TabularOutputs.html), for
 * the outputs that Greenwave reads first and then writes on SUMO's behalf.
 */
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { SumoConfig } from './config.ts';
import { SumoError } from './error.ts';
import { createXmlReader } from './xml.ts';

/** What the options `output-prefix` and `output-suffix` add to the name of a file. */
export interface Affixes {
  readonly prefix: string;
  readonly suffix: string;
}

/** Finds the XML file that SUMO was asked to write as `name`. */
export const findOutput = async (
  folder: string,
  name: string,
): Promise<Affixes & { file: string }> => {
  const stem = basename(name, '.xml');
  const found = (await readdir(folder, { recursive: true })).find((file) => file.includes(stem));
  if (found === undefined) throw new SumoError('SUMO did not write its result files');
  const [prefix = '', rest = ''] = found.split(stem);
  return { file: join(folder, found), prefix, suffix: rest.replace('.xml', '') };
};

/** Greenwave cannot write Parquet, so such an output gets XML under a name that says so. */
export const nameOutput = (path: string, { prefix, suffix }: Affixes): string => {
  const name = basename(path).replace(/(\.[^.]+(\.gz)?)?$/, (extension) => suffix + extension);
  return join(dirname(path), `${prefix}${name}${name.endsWith('.parquet') ? '.xml' : ''}`);
};

export const isCsvOutput = (path: string, values: SumoConfig['values']): boolean =>
  /\.csv(\.gz)?$/.test(path) ||
  (values.get('output.format') === 'csv' && !path.endsWith('.parquet'));

/** Writes one row for each innermost element, with the attributes of the elements around it. */
export async function* convertToCsv(
  xml: AsyncIterable<string> | Iterable<string>,
  values: SumoConfig['values'],
): AsyncGenerator<string> {
  const columns = new Map<string, { index: number; attribute: string }>();
  const rows: string[][] = [];
  const open: string[][] = [];
  let isInnermost = false;
  const reader = createXmlReader({
    open: (name, attributes) => {
      const row = [...(open.at(-1) ?? [])];
      isInnermost = open.length > 0;
      for (const [attribute, value] of isInnermost ? Object.entries(attributes) : []) {
        const column = columns.getOrInsert(`${name}_${attribute}`, {
          index: columns.size,
          attribute,
        });
        row[column.index] = value;
      }
      open.push(row);
    },
    content: () => {
      const row = open.pop();
      if (row && isInnermost) rows.push(row);
      isInnermost = false;
    },
  });
  for await (const chunk of xml) reader.write(chunk);
  reader.end();
  const separator = values.get('output.column-separator') ?? ';';
  const header = values.get('output.column-header');
  const plain = [...columns.values()].map(({ attribute }) => attribute);
  const isPlain = header === 'plain' || (header === 'auto' && new Set(plain).size === plain.length);
  if (header !== 'none') rows.unshift(isPlain ? plain : [...columns.keys()]);
  const quote = (text = '') =>
    text.includes(separator) ? `"${text.replaceAll('"', '""')}"` : text;
  for (const row of rows) yield `${plain.map((_, k) => quote(row[k])).join(separator)}\n`;
}
