/**
 * What the districts of a corridor tell each other: each its own part of the streets that lead from
 * one to the other, and the plan that it knows. So a plan outlives whoever proposed it, and a gateway
 * that starts learns everything from any other.
 *
 * Offsets count from the beginning of Unix time, in every district alike. So a plan needs no
 * reference of its own, and two proposers who know the same propose the same.
 */
import {
  borderSchema,
  idSchema,
  intersectionSchema,
  linkSchema,
} from '../../../protocol/district/district.ts';
import { planSchema } from '../../../protocol/district/plan.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';

/** The most intersections that one district has in a corridor, and the most districts. */
export const STOPS_MAX = 100;
export const DISTRICTS_MAX = 32;

const instant = Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });
const name = Type.String({ minLength: 1, maxLength: 64 });
const { cycleS, intersections } = planSchema.properties;

/** The part of a district: all that the offsets of a corridor depend on. */
const partSchema = Type.Object({
  /** The cycle that the district would choose for itself. */
  cycleS,
  intersections: Type.Array(intersectionSchema, { maxItems: STOPS_MAX }),
  /** The splits of these intersections in that cycle. */
  planned: intersections,
  /** The streets between them. */
  links: Type.Array(linkSchema, { maxItems: 4 * STOPS_MAX }),
  /** The streets to and from other districts of the corridor. */
  borders: Type.Array(borderSchema, { maxItems: 4 * STOPS_MAX }),
});
export type CorridorPart = Static<typeof partSchema>;

const corridorPlanSchema = Type.Object({
  /** Unix time of the proposal in seconds. The plan with the greatest number counts. */
  number: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  /** The district that proposed it. */
  by: name,
  /** It is not valid from then on. In Unix time. */
  untilMs: instant,
  cycleS,
  districts: Type.Array(
    Type.Object({
      district: name,
      /** Of the part for which this was computed. */
      digest,
      /** Offsets and splits of its intersections. */
      intersections,
    }),
    { maxItems: DISTRICTS_MAX },
  ),
});
export type CorridorPlan = Static<typeof corridorPlanSchema>;

const corridorMessageSchema = Type.Object({
  district: idSchema,
  /** By the sender's time of day. */
  atMs: instant,
  part: partSchema,
  plan: Type.Optional(corridorPlanSchema),
});
export type CorridorMessage = Static<typeof corridorMessageSchema>;

export const corridorCheck = schemaCheck(corridorMessageSchema);
