/** Reads the `--places` file, which positions districts on the city map. */

import { contentOf } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Place } from './layout.ts';

const FORM = '{ "north": [0, 0], "south": [250, -1800] }';

/** Reads a JSON object that maps each district name to the offset of its origin, in metres. */
export const placesIn = (file: string): Record<string, Place> => {
  const bytes = contentOf(file);
  const refuse = (why: string) => new OperatorError(`${file}: ${why}. Expected format: ${FORM}`);
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    throw refuse((error as Error).message);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw refuse('the content is not a JSON object');
  }
  for (const [name, place] of Object.entries(value)) {
    if (!isPlace(place)) throw refuse(`the offset of ${name} must be an array of two numbers`);
  }
  return value as Record<string, Place>;
};

const isPlace = (value: unknown): value is Place =>
  Array.isArray(value) && value.length === 2 && value.every((one) => Number.isFinite(one));
