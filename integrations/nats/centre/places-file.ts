/** Reads where districts stand on the map of their city. */

import { contentOf } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Place } from './layout.ts';

const FORM = '{ "north": [0, 0], "south": [250, -1800] }';

/** A JSON object: the name of each district, and where its point 0, 0 is, in metres. */
export const placesIn = (file: string): Record<string, Place> => {
  const bytes = contentOf(file);
  const refuse = (why: string) => new OperatorError(`${file}: ${why}. It must be like ${FORM}`);
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    throw refuse((error as Error).message);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw refuse('it has no object');
  }
  for (const [name, place] of Object.entries(value)) {
    if (!isPlace(place)) throw refuse(`the place of ${name} is not two numbers`);
  }
  return value as Record<string, Place>;
};

const isPlace = (value: unknown): value is Place =>
  Array.isArray(value) && value.length === 2 && value.every((one) => Number.isFinite(one));
