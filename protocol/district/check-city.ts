/**
 * Validates a city file. It has the format of a district file but may be larger. Nodes cannot run
 * it directly: `greenwave split` divides it into districts.
 */
import type { Problem } from '../assert.ts';
import { extendSchema, Type } from '../schema.ts';
import { schemaCheck } from '../schema-check.ts';
import { findDistrictProblems } from './check-district.ts';
import {
  CITY_INTERSECTIONS_MAX,
  type DistrictFile,
  districtSchema,
  linkSchema,
  numberedIntersectionSchema,
} from './district.ts';

const CITY_LINKS_MAX = 200_000;

const cityValidator = schemaCheck(
  extendSchema(
    districtSchema,
    {
      expect: Type.Optional(Type.Integer({ minimum: 1, maximum: CITY_INTERSECTIONS_MAX })),
      intersections: Type.Array(numberedIntersectionSchema, {
        minItems: 1,
        maxItems: CITY_INTERSECTIONS_MAX,
      }),
      links: Type.Optional(Type.Array(linkSchema, { maxItems: CITY_LINKS_MAX })),
    },
    { additionalProperties: false },
  ),
);

/** Validates a city file. Returns the file or all of its problems, and never throws. */
export const checkCity = (
  value: unknown,
): { city: DistrictFile } | { problems: readonly Problem[] } => {
  const problems = findDistrictProblems(value, cityValidator);
  return problems.length > 0 ? { problems } : { city: value as DistrictFile };
};
