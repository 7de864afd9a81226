/** Formats district files for writing, in chunks, because a city file can exceed the maximum string length. */
import { dirname, relative, resolve } from 'node:path';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { resolvePackagePath } from '../../files/installation.ts';
import type { OutputFile } from '../../files/output-file.ts';
import { formatDistrictChunks } from './district-text.ts';

/** Number of characters to buffer before each write. */
const BUFFER_CHARS = 1_000_000;

/** Returns a district file for `writeOutputFiles`. */
export const toDistrictOutput = (file: string, district: DistrictFile): OutputFile => ({
  path: file,
  *contents() {
    let text = '';
    for (const chunk of formatDistrictChunks(district)) {
      text += chunk;
      if (text.length < BUFFER_CHARS) continue;
      yield text;
      text = '';
    }
    yield text;
  },
});

/** Returns the path of the installed district schema relative to `file`, for use by editors. */
export const relativeSchemaPath = (file: string): string => {
  const schema = resolvePackagePath('protocol/schema/district.json');
  return relative(dirname(resolve(file)), schema).replaceAll('\\', '/');
};
