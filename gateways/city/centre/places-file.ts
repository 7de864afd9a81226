/** Reads the `--places` file, which positions districts on the city map. */

import { isRecord } from '../../../protocol/json.ts';
import { parseFile } from '../../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { DistrictOffset } from './layout.ts';

const EXAMPLE = '{ "north": [0, 0], "south": [250, -1800] }';

/** Reads a JSON object that maps each district name to the offset of its origin, in metres. */
export const readPlacesFile = (file: string): Record<string, DistrictOffset> => {
  const { value } = parseFile(file, 'places');
  const formatError = (reason: string) =>
    new OperatorError(`${file}: ${reason}. Expected format: ${EXAMPLE}`);
  if (!isRecord(value)) {
    throw formatError('the content is not a JSON object');
  }
  for (const [name, offset] of Object.entries(value)) {
    if (!isOffset(offset))
      throw formatError(`the offset of ${name} must be an array of two numbers`);
  }
  return value as Record<string, DistrictOffset>;
};

const isOffset = (value: unknown): value is DistrictOffset =>
  Array.isArray(value) && value.length === 2 && value.every((one) => Number.isFinite(one));
