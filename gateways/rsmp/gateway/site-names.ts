/**
 * Builds and parses RSMP site and component ids. The site id is the component id of the controller,
 * such as `KK+AG0001=001TC000`. The suffix `SG001` denotes signal group 1, and `DL001` detector
 * logic 1.
 */
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Component, SiteNames } from '../session/equipment.ts';

const TYPE_CODES = { controller: 'TC', group: 'SG', detector: 'DL' } as const;
const COMPONENT_ID = /^(.*)(TC|SG|DL)(\d{3})$/s;

export const SITE_PATTERN = '{district}+{intersection}=001';

interface PatternValues {
  readonly district: string;
  readonly intersection: string;
  /** The intersection's number. */
  readonly number: number;
}

/** Substitutes the placeholders in a site id pattern. */
const expandPattern = (
  pattern: string,
  { district, intersection, number }: PatternValues,
): string =>
  pattern
    .replaceAll('{district}', district)
    .replaceAll('{intersection}', intersection)
    .replaceAll('{number}', `${number}`.padStart(4, '0'));

interface ComponentNumbers {
  readonly groups: ReadonlySet<number>;
  readonly detectors: ReadonlySet<number>;
}

export const createSiteNames = (
  pattern: string,
  values: PatternValues,
  { groups, detectors }: ComponentNumbers,
): SiteNames => {
  const prefix = expandPattern(pattern, values);
  const numbersByKind = { controller: new Set([0]), group: groups, detector: detectors };
  const idOf = ({ kind, number }: Component) =>
    `${prefix}${TYPE_CODES[kind]}${`${number}`.padStart(3, '0')}`;
  return {
    site: idOf({ kind: 'controller', number: 0 }),
    idOf,
    componentOf: (id) => {
      const [, start, typeCode, digits] = COMPONENT_ID.exec(id) ?? [];
      const kinds = Object.keys(TYPE_CODES) as Component['kind'][];
      const kind = kinds.find((one) => TYPE_CODES[one] === typeCode);
      if (start !== prefix || !kind || !numbersByKind[kind].has(Number(digits))) return undefined;
      return { kind, number: Number(digits) };
    },
  };
};

/** Throws an `OperatorError` if the pattern gives two intersections the same site id. */
export const assertUniqueSiteIds = (
  pattern: string,
  district: string,
  { intersections }: DistrictNumbers,
): void => {
  const prefixes = [...intersections].map(([intersection, { device }]) =>
    expandPattern(pattern, { district, intersection, number: device }),
  );
  if (new Set(prefixes).size === prefixes.length) return;
  throw new OperatorError(
    `--site-id ${pattern} gives several intersections the same id; ` +
      'include {intersection} or {number} in the pattern',
  );
};
