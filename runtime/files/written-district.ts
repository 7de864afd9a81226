/** Writes district files, piece by piece: that of a city is longer than a text may be. */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { districtPieces } from './district-text.ts';
import { installed } from './installation.ts';
import { OperatorError } from './operator-error.ts';
import { writeFailure } from './system-errors.ts';

/** So many characters are written at once. */
const CHARACTERS = 1_000_000;

/** Throws `OperatorError` when the host refuses the file. */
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

/** Does something to a file of the operator, who learns why if it fails. */
export const writing = (file: string, act: () => void): void => {
  try {
    act();
  } catch (error) {
    throw new OperatorError(writeFailure(file, error));
  }
};

/** The relative path from a written file to the installed schema, for editors. */
export const schemaFrom = (file: string): string => {
  const schema = installed('protocol/schema/district.json');
  return relative(dirname(resolve(file)), schema).replaceAll('\\', '/');
};
