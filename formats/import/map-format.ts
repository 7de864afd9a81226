/** Recognises an OpenStreetMap file by its content, before another reader takes it for a damaged one. */
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { TextFileError } from '../../runtime/files/text-file-error.ts';
import { readFirstChunk, streamBytes } from '../../runtime/files/text-stream.ts';
import { quoteForShell } from '../../runtime/io/child-processes.ts';

const XML_START = /^\s*(<\?xml[^>]*>\s*)?(<!--[\s\S]*?-->\s*)*<osm[\s>]/;
/** A PBF file starts with the length of its first header, which has the type `OSMHeader`. */
const PBF_START = /^.{6}OSMHeader/s;
const BZIP2_START = /^BZh\d/;

/**
 * True for a map in XML, which may be compressed with gzip. Throws `TextFileError` for a map in a
 * format that SUMO does not read. A pipe is not examined, because it can be read only once.
 */
export const isStreetMap = async (file: string): Promise<boolean> => {
  if (!(await stat(file)).isFile()) return false;
  for await (const bytes of streamBytes(file)) {
    const start = Buffer.from(bytes.subarray(0, 16)).toString('latin1');
    const [path, xml] = [quotePath(file), `${plainStemOf(file)}.osm`];
    if (PBF_START.test(start)) throw unpackError('PBF', `osmium cat -F pbf ${path} -o ${xml}`);
    if (BZIP2_START.test(start) && /\.osm\b/i.test(file))
      throw unpackError('bzip2', `bzip2 -dk ${path}`);
    break;
  }
  return XML_START.test(await readFirstChunk(file));
};

const unpackError = (format: string, command: string): TextFileError =>
  new TextFileError(
    `the file is an OpenStreetMap extract in ${format} format, which netconvert does not read; ` +
      `convert it with “${command}”, and name the new file instead`,
  );

/** Returns a name for the files made from a map, which neither a shell nor SUMO interprets. */
export const plainStemOf = (file: string): string =>
  basename(file)
    .replace(/(\.(osm|xml|gz|pbf|bz2))+$/i, '')
    .replace(/[^\w.]+/g, '-')
    .replace(/^[-.]+|-+$/g, '') || 'town';

/** Quotes a path for the shell, in a form that no program takes for an option. */
export const quotePath = (file: string): string =>
  quoteForShell(file.startsWith('-') ? `./${file}` : file);
