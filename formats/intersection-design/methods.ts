/** Selects the method of a country. There is no default, because the rules differ. */
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Method } from './method.ts';
import { germany } from './method-germany.ts';
import { unitedKingdom } from './method-united-kingdom.ts';
import { unitedStates } from './method-united-states.ts';

const METHODS = [germany, unitedKingdom, unitedStates];

export const findMethod = (country: string | undefined): Method => {
  const name = country?.trim().toLowerCase() ?? '';
  const found = METHODS.find((one) => [one.country.toLowerCase(), ...one.aliases].includes(name));
  if (found) return found;
  const problem =
    country === undefined ? '--country is required' : `--country: no method for “${country}”`;
  const known = METHODS.map((method) => `\n  ${method.country}: ${method.name}`);
  throw new OperatorError(`${problem}; the known countries are:${known.join('')}`);
};
