/**
 * Builds and parses RSMP site and component ids. The site id is the component id of the controller,
 * such as `KK+AG0001=001TC000`. The suffix `SG001` denotes signal group 1, and `DL001` detector
 * logic 1.
 */
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Component, SiteNames } from '../session/equipment.ts';

const LETTERS = { controller: 'TC', group: 'SG', detector: 'DL' } as const;
const PARTS = /^(.*)(TC|SG|DL)(\d{3})$/s;

export const SITE_PATTERN = '{district}+{intersection}=001';

interface Named {
  readonly district: string;
  readonly intersection: string;
  /** The intersection's number. */
  readonly number: number;
}

/** Substitutes the placeholders in a site id pattern. */
const prefixOf = (pattern: string, { district, intersection, number }: Named): string =>
  pattern
    .replaceAll('{district}', district)
    .replaceAll('{intersection}', intersection)
    .replaceAll('{number}', `${number}`.padStart(4, '0'));

interface Parts {
  readonly groups: ReadonlySet<number>;
  readonly detectors: ReadonlySet<number>;
}

export const siteNames = (
  pattern: string,
  named: Named,
  { groups, detectors }: Parts,
): SiteNames => {
  const prefix = prefixOf(pattern, named);
  const known = { controller: new Set([0]), group: groups, detector: detectors };
  const idOf = ({ kind, number }: Component) =>
    `${prefix}${LETTERS[kind]}${`${number}`.padStart(3, '0')}`;
  return {
    site: idOf({ kind: 'controller', number: 0 }),
    idOf,
    componentOf: (id) => {
      const [, start, letters, digits] = PARTS.exec(id) ?? [];
      const kinds = Object.keys(LETTERS) as Component['kind'][];
      const kind = kinds.find((one) => LETTERS[one] === letters);
      if (start !== prefix || !kind || !known[kind].has(Number(digits))) return undefined;
      return { kind, number: Number(digits) };
    },
  };
};

/** Throws an `OperatorError` if the pattern gives two intersections the same site id. */
export const assertDistinct = (
  pattern: string,
  district: string,
  { intersections }: DistrictNumbers,
): void => {
  const prefixes = [...intersections].map(([intersection, { device }]) =>
    prefixOf(pattern, { district, intersection, number: device }),
  );
  if (new Set(prefixes).size === prefixes.length) return;
  throw new OperatorError(
    `--site-id ${pattern} gives several intersections the same id; ` +
      'include {intersection} or {number} in the pattern',
  );
};
