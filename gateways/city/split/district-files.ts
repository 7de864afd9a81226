/** Writes the districts of a split city into a directory, one file per district. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { formatProblemPath } from '../../../protocol/assert.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import {
  relativeSchemaPath,
  toDistrictOutput,
} from '../../../runtime/district/files/district-writer.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import {
  assertReplaceable,
  type ForceOption,
  writeOutputFiles,
} from '../../../runtime/files/output-file.ts';
import { makeWritableFolder, withWriteErrors } from '../../../runtime/files/system-errors.ts';

export interface DistrictFilesOptions extends ForceOption {
  /** The path of the city file, for error messages. */
  readonly cityFile: string;
  readonly directory: string;
  /** Called with the number of files after all checks have passed, before the first write. */
  readonly onStart: (fileCount: number) => void;
}

/** Throws `OperatorError` before writing any file if a district or the directory is unusable. */
export const writeDistrictFiles = (
  districts: readonly DistrictFile[],
  { cityFile, directory, onStart, force }: DistrictFilesOptions,
): void => {
  for (const district of districts) assertValid(district, cityFile);
  const files = new Map(districts.map((district) => [fileNameOf(district), district]));
  withWriteErrors(directory, () => makeWritableFolder(directory));
  assertNoStaleFiles(directory, files);
  const outputs = [...files].map(([name, district]) => {
    const path = join(directory, name);
    return toDistrictOutput(path, { $schema: relativeSchemaPath(path), ...district });
  });
  assertReplaceable(outputs, { force });
  onStart(files.size);
  writeOutputFiles(outputs, { force });
};

/** Some limits, such as the number of links, apply to a district but not to the whole city. */
const assertValid = (district: DistrictFile, file: string): void => {
  const result = checkDistrict(district);
  if (!('problems' in result)) return;
  const list = result.problems.map(
    ({ path, message }) => `  ${formatProblemPath(path)}: ${message}`,
  );
  throw new OperatorError(
    `splitting ${file} produces an invalid district ${district.name}:\n${list.join('\n')}`,
  );
};

const fileNameOf = ({ name }: DistrictFile): string =>
  `${name.replaceAll(/[\s/\\:*?"<>|\p{Cc}]+/gu, '_')}.json`;

/**
 * Rejects a directory with files from an earlier split, which would overlap with the new districts.
 */
const assertNoStaleFiles = (folder: string, files: ReadonlyMap<string, unknown>): void => {
  const first = readdirSync(folder).find((name) => name.endsWith('.json') && !files.has(name));
  if (first === undefined) return;
  throw new OperatorError(
    `${folder} contains ${first}, which is not one of the new districts; ` +
      'specify an empty directory, or remove the files of the previous split',
  );
};
