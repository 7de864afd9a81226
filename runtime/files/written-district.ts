/** Writes district files in chunks, because a city file can exceed the maximum string length. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { districtPieces } from './district-text.ts';
import { installed } from './installation.ts';
import { OperatorError } from './operator-error.ts';
import { writeFailure } from './system-errors.ts';

/** Number of characters to buffer before each write. */
const CHARACTERS = 1_000_000;

/** Writes a district file. Throws an `OperatorError` if the file cannot be written. */
export const writeDistrict = (file: string, district: DistrictFile): void =>
  writing(file, () => {
    const target = openSync(file, 'w');
    try {
      let text = '';
      for (const piece of districtPieces(district)) {
        text += piece;
        if (text.length < CHARACTERS) continue;
        writeFileSync(target, text);
        text = '';
      }
      writeFileSync(target, text);
    } finally {
      closeSync(target);
    }
  });

/**
 * Runs `write`, and converts any failure into an `OperatorError` that gives the path and the cause.
 */
export const writing = (file: string, act: () => void): void => {
  try {
    act();
  } catch (error) {
    throw new OperatorError(writeFailure(file, error));
  }
};

/** Returns the path of the installed district schema relative to `file`, for use by editors. */
export const schemaFrom = (file: string): string => {
  const schema = installed('protocol/schema/district.json');
  return relative(dirname(resolve(file)), schema).replaceAll('\\', '/');
};
