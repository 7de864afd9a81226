/**
 * Detects a district file in the place of an omitted name, as in `priority x3 town.json`. The
 * command would otherwise take the file for the name, and address the default district.
 */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { OperatorError } from '../../runtime/files/operator-error.ts';

/** The arguments that are names within a district, and may be followed by its optional file. */
const NAME_ARGUMENTS = ['about', 'group', 'ids', 'intersection'];

/** Throws an `OperatorError` if `value`, the last argument of a command line, is a JSON file. */
export const rejectFileAsName = (argument: string, value: string): void => {
  if (!/\.json$/i.test(value) || !existsSync(value)) return;
  throw new OperatorError(`missing <${argument}>; specify it before the district file ${value}`);
};

/** Applies `rejectFileAsName` to a command whose optional district file seems to be omitted. */
export const rejectOmittedName = ({ args, registeredArguments }: Command): void => {
  const [last, next] = registeredArguments.slice(args.length - 1).map((one) => one.name());
  if (last !== undefined && NAME_ARGUMENTS.includes(last) && next === 'district')
    rejectFileAsName(last, args.at(-1) ?? '');
};
