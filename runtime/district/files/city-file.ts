/**
 * Reads a city file, which describes several districts. This code is kept out of `district-file.ts`
 * so that nodes, which all import that module, do not have to load it.
 */
import { checkCity } from '../../../protocol/district/check-city.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { problemsError } from '../../files/json-text.ts';
import { parseFile } from './district-file.ts';

/** Reads and validates a city file. Throws a single `OperatorError` that lists all problems. */
export const readCity = (file: string): DistrictFile => {
  const { value, list } = parseFile(file, 'city');
  const result = checkCity(value);
  if ('city' in result) return result.city;
  throw problemsError(file, list(result.problems), 'nothing was done');
};
