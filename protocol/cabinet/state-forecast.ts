/**
 * The line that a node serves to `greenwave spat` on the same host: when the current lamp state of
 * each signal group ends. Unlike `signal-forecast.ts`, it covers amber and red-amber, distinguishes
 * protected from permissive green, and its bounds also hold across a change of plan.
 */

import { GROUPS_MAX } from '../district/district.ts';
import { parseValidJson } from '../json.ts';
import { type Static, Type } from '../schema.ts';
import { schemaCheck } from '../schema-check.ts';
import { lampSchema } from './lamp.ts';

const STATES_MAX = 16;

const forecastStateSchema = Type.Object({
  lamp: lampSchema,
  earliestMs: Type.Number(),
  latestMs: Type.Optional(Type.Number()),
  likelyMs: Type.Optional(Type.Number()),
  confidence: Type.Optional(Type.Number({ minimum: 0, maximum: 100 })),
  durationMs: Type.Optional(Type.Number()),
});
/**
 * A lamp state and its end, relative to the time of the forecast. Flashing green counts as part of
 * the green before it. Amber and red-amber also have a fixed duration.
 */
export type ForecastState = Static<typeof forecastStateSchema>;

const stateForecastSchema = Type.Object({
  isFixedTime: Type.Boolean(),
  call: Type.Optional(Type.Enum(['preemption', 'priority', 'manual'])),
  groups: Type.Array(
    Type.Object({
      group: Type.String({ maxLength: 200 }),
      states: Type.Array(forecastStateSchema, { maxItems: STATES_MAX }),
    }),
    { maxItems: GROUPS_MAX },
  ),
});
/**
 * `states` lists the states that a group shows around the time of the forecast, in order, so that a
 * reader can match them with what the lamp driver reports.
 */
export type StateForecast = Static<typeof stateForecastSchema>;

const forecastLineSchema = Type.Object({
  type: Type.Literal('node.states'),
  hostMs: Type.Number(),
  forecast: Type.Optional(stateForecastSchema),
});
/**
 * `hostMs` is the time of the forecast on the host's monotonic clock. There is no forecast while
 * the lamps do not follow a sequence of the node.
 */
export type ForecastLine = Static<typeof forecastLineSchema>;

const validator = schemaCheck(forecastLineSchema);

/** Returns undefined if the line is invalid, and never throws. */
export const parseForecastLine = (text: string): ForecastLine | undefined =>
  parseValidJson(text, validator.isValid);
