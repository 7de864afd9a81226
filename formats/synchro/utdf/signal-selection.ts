/** Selects the controllers of a UTDF file by street name or by node number. */

import { formatList } from '../../../protocol/list-text.ts';
import type { Controller } from './controller.ts';
import { listControllerIds, readControllerNodes } from './controller-reader.ts';
import { ALL_HEADINGS } from './movements.ts';
import { SynchroError, type Tables } from './tables.ts';

export type SignalNodes = Pick<Controller, 'id' | 'nodes'>;

export interface SignalSelection {
  /** Street names. Letter case, punctuation and abbreviations such as `Rd` do not matter. */
  readonly streets?: readonly string[] | undefined;
  /** Node numbers, or ranges such as `5..9`. Any node of a controller selects the controller. */
  readonly signals?: readonly string[] | undefined;
}

/** Lists the controllers of a file with their nodes, including placeholders. Never throws. */
export const listSignals = (tables: Tables): SignalNodes[] =>
  listControllerIds(tables).map((id) => ({ id, nodes: readControllerNodes(tables, id, () => {}) }));

const ABBREVIATIONS = new Map(
  Object.entries({
    av: 'avenue',
    ave: 'avenue',
    blvd: 'boulevard',
    dr: 'drive',
    hwy: 'highway',
    ln: 'lane',
    pkwy: 'parkway',
    rd: 'road',
    st: 'street',
  }),
);

/** Returns a name in a form in which different spellings of one street are equal. */
export const normaliseStreet = (name: string): string =>
  (name.toLowerCase().match(/\p{L}+|\p{N}+/gu) ?? [])
    .map((word) => ABBREVIATIONS.get(word) ?? word)
    .join(' ');

/**
 * Returns the controllers that are on one of the streets or have one of the numbers, in file order.
 * An empty selection selects all. Throws `SynchroError` for a street or number without a signal.
 */
export const selectControllers = (
  tables: Tables,
  controllers: readonly SignalNodes[],
  { streets = [], signals = [] }: SignalSelection,
): SignalNodes[] => {
  const selected = new Set([
    ...streets.flatMap((street) => selectStreet(tables, controllers, street)),
    ...signals.flatMap((signal) => selectNumbers(controllers, signal)),
  ]);
  return controllers.filter((one) => selected.size === 0 || selected.has(one));
};

const selectStreet = (tables: Tables, controllers: readonly SignalNodes[], street: string) => {
  const namesOf = ({ nodes }: SignalNodes) =>
    nodes.flatMap((node) =>
      ALL_HEADINGS.flatMap((key) => tables.links.get(node)?.get('name')?.get(key) ?? []),
    );
  const wanted = normaliseStreet(street);
  const matches = (name: string) => ` ${normaliseStreet(name)} `.includes(` ${wanted} `);
  const found = controllers.filter((one) => namesOf(one).some(matches));
  if (found.length > 0) return found;
  const names = [...new Set(controllers.flatMap(namesOf))].sort();
  const similar = names.filter((name) => normaliseStreet(name).includes(wanted.slice(0, 3)));
  const listed = formatList(similar.length > 0 ? similar : names);
  // The warning about a guessed code page is not printed after an error.
  const doubt = /[^ -~]/.test(listed) ? '; if a name is misspelt, save the file as UTF-8' : '';
  const remedy =
    names.length === 0
      ? 'the file has no street names, so use --signals'
      : `the file has ${listed}${doubt}`;
  throw new SynchroError(`no signal is on a street named “${street}”; ${remedy}`);
};

const selectNumbers = (controllers: readonly SignalNodes[], signal: string) => {
  const [first, last = first] = signal.split('..');
  const matches = (node: string) => Number(node) >= Number(first) && Number(node) <= Number(last);
  const found = controllers.filter(({ id, nodes }) => [id, ...nodes].some(matches));
  if (found.length > 0) return found;
  const ids = formatList(controllers.map(({ id }) => id));
  throw new SynchroError(`no signal has the number ${signal}; the file has ${ids}`);
};
