/** Finds the directions of the street whose progression the user favours. */
import { normaliseStreet } from '../../formats/synchro/utdf/signal-selection.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Arterial, SynchroRoute } from './analysis/arterials.ts';

export interface NamedStreet {
  /** A street's name, words of it, or the title of one section. */
  readonly street: string;
  /** For example `eastbound`, `east` or `EB`. By default, both directions are meant. */
  readonly direction?: string | undefined;
}

/** Throws `OperatorError`, with the valid names, for an unknown street or direction. */
export const findNamedRoutes = (
  arterials: readonly Arterial[],
  { street, direction }: NamedStreet,
): Set<SynchroRoute> => {
  const routes = selectArterials(arterials, street).flatMap((one) => one.routes);
  if (direction === undefined) return new Set(routes);
  const wanted = normaliseStreet(direction).replaceAll(' ', '');
  const named = routes.filter(({ way: { name } }) =>
    [name, name.replace('bound', ''), `${name[0]}b`, name[0]].includes(wanted),
  );
  if (named.length > 0) return new Set(named);
  const valid = [...new Set(routes.map(({ way }) => way.name))].join(' or ');
  throw new OperatorError(`“${street}” has no direction “${direction}”; use --direction ${valid}`);
};

/** A full name wins, so that Main Street can be named without Old Main Street. */
const selectArterials = (arterials: readonly Arterial[], street: string): Arterial[] => {
  const wanted = normaliseStreet(street);
  const exact = arterials.filter(({ title, names }) =>
    [title, ...names].map(normaliseStreet).includes(wanted),
  );
  if (exact.length > 0) return exact;
  const partial = arterials.filter(({ names }) =>
    names.some((name) => ` ${normaliseStreet(name)} `.includes(` ${wanted} `)),
  );
  if (partial.length > 0) return partial;
  const names = [...new Set(arterials.flatMap((one) => one.names))].sort();
  const remedy =
    names.length > 0
      ? `name one of these with --progression: ${names.join(', ')}`
      : 'choose at least two neighbouring signals, or omit --progression';
  throw new OperatorError(
    `no street named “${street}” passes two of the chosen signals; ${remedy}`,
  );
};
