/**
 * The messages that districts exchange to coordinate their signals along a corridor. Each district
 * publishes its own section of the corridor (`part`) and the latest plan that it has seen. A plan
 * therefore survives the failure of the district that proposed it, and a gateway that starts can
 * obtain the plan from any other gateway. All offsets are relative to the Unix epoch, so a plan
 * needs no time reference of its own, and two districts with the same inputs propose the same plan.
 */

import { idSchema } from '../../../protocol/cluster/id.ts';
import {
  borderSchema,
  intersectionSchema,
  linkSchema,
} from '../../../protocol/district/district.ts';
import { planSchema } from '../../../protocol/district/plan.ts';
import { type Static, Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';

/** Maximum number of intersections per district in a corridor, and maximum number of districts. */
export const STOPS_MAX = 100;
export const DISTRICTS_MAX = 32;

const timestamp = Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const digest = Type.String({ pattern: '^[0-9a-f]{16}$' });
const name = Type.String({ minLength: 1, maxLength: 64 });
const { cycleS, intersections } = planSchema.properties;

/** The data that one district contributes to the computation of a corridor's signal offsets. */
const partSchema = Type.Object({
  /** The cycle length that the district would use without the corridor. */
  cycleS,
  intersections: Type.Array(intersectionSchema, { maxItems: STOPS_MAX }),
  /**
   * The splits of the district's intersections on the corridor. They are based on the cycle length
   * that the district would use without the corridor.
   */
  planned: intersections,
  /** The streets between the district's corridor intersections. */
  links: Type.Array(linkSchema, { maxItems: 4 * STOPS_MAX }),
  /** The streets to and from other districts of the corridor. */
  borders: Type.Array(borderSchema, { maxItems: 4 * STOPS_MAX }),
});
export type CorridorPart = Static<typeof partSchema>;

const corridorPlanSchema = Type.Object({
  /** Unix time of the proposal, in seconds. The plan with the latest proposal time wins. */
  number: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  /** The district that proposed the plan. */
  by: name,
  /** Unix time at which the plan expires. */
  untilMs: timestamp,
  cycleS,
  districts: Type.Array(
    Type.Object({
      district: name,
      /**
       * Hash of the street and signal timing data that this district contributed to the corridor
       * plan.
       */
      digest,
      /** Offsets and splits of the district's intersections. */
      intersections,
    }),
    { maxItems: DISTRICTS_MAX },
  ),
});
export type CorridorPlan = Static<typeof corridorPlanSchema>;

const corridorMessageSchema = Type.Object({
  district: idSchema,
  /** Send time, on the sender's wall clock. */
  atMs: timestamp,
  part: partSchema,
  plan: Type.Optional(corridorPlanSchema),
});
export type CorridorMessage = Static<typeof corridorMessageSchema>;

export const corridorCheck = schemaCheck(corridorMessageSchema);
