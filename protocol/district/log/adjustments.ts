/**
 * The leader's adjustments of plans to measured traffic. An adjustment is a layer on a plan, and never
 * changes the plan itself. Offsets are relative to each other, so one adjustment covers a whole set
 * of linked intersections, and ends as a whole.
 */

import { idSchema } from '../../cluster/id.ts';
import { MEMBERS_MAX } from '../../cluster/log-commands.ts';
import { formatList } from '../../list-text.ts';
import { type Static, Type } from '../../schema.ts';
import { planSchema } from '../plan.ts';
import { leaderTimeField, PLAN_SET_FEATURE } from './plan-settings.ts';

const { id, offsetS, cycleS, splits } = planSchema.properties.intersections.items.properties;

const timingsSchema = Type.Array(
  Type.Object({ id, offsetS, cycleS, splits: Type.Optional(splits) }),
  { maxItems: MEMBERS_MAX, description: 'The values that replace those of the plan.' },
);
export type AdjustedTiming = Static<typeof timingsSchema>[number];

const amount = Type.Number({ minimum: 0 });

const measurementSchema = Type.Object(
  { waitS: amount, perHour: amount },
  { description: 'The measured wait per vehicle at a signal, and the sum of all flows.' },
);
export type Measurement = Static<typeof measurementSchema>;

const scopeFields = {
  plan: planSchema.properties.id,
  intersections: Type.Array(idSchema, { minItems: 1, maxItems: MEMBERS_MAX }),
  basedOn: Type.String({
    pattern: '^[0-9a-f]{16}$',
    description: 'The digest of the timings of `intersections` in the plan.',
  }),
};

export const proposedAdjustmentSchema = Type.Object({
  ...scopeFields,
  timings: timingsSchema,
  reason: Type.Enum(['delay', 'risk']),
  predicted: Type.Object(
    { fromS: amount, toS: amount },
    { description: 'The predicted delay per vehicle at a signal, before and after.' },
  ),
  measured: measurementSchema,
});
export type ProposedAdjustment = Static<typeof proposedAdjustmentSchema>;

export const adjustCommandSchema = Type.Object({
  ...proposedAdjustmentSchema.properties,
  ...leaderTimeField,
});

export const assessCommandSchema = Type.Object({
  ...scopeFields,
  isKept: Type.Boolean(),
  before: measurementSchema,
  after: measurementSchema,
  ...leaderTimeField,
});
type Assessment = Static<typeof assessCommandSchema>;

export const adjustmentSchema = Type.Object(
  {
    ...scopeFields,
    timings: timingsSchema,
    trial: Type.Optional(Type.Object({ measured: measurementSchema, timings: timingsSchema })),
    isUndone: Type.Optional(Type.Boolean()),
  },
  {
    title: 'Adjustment',
    description:
      'Until an adjustment is assessed, `trial` has the measurement and the timings from before it. `isUndone` is true if those timings were restored.',
  },
);
export type Adjustment = Static<typeof adjustmentSchema>;

/** The same release introduces both, so members announce one feature for the two. */
export const ADJUSTMENTS_FEATURE = {
  name: PLAN_SET_FEATURE.name,
  description: 'adjustments by the leader',
  stateField: 'adjustments',
} as const;

const NAMES_MAX = 5;

const formatScope = ({ plan, intersections }: Assessment | ProposedAdjustment): string =>
  `plan ${plan} at ${formatList(intersections, NAMES_MAX)}`;

const formatChange = (fromS: number, toS: number): string =>
  `${fromS.toFixed(1)} → ${toS.toFixed(1)} s`;

const REASONS = {
  delay: 'to the measured flows',
  risk: 'because the last adjustment exceeds the plan’s risks',
};

export const formatAdjustment = (command: ProposedAdjustment): string => {
  const { fromS, toS } = command.predicted;
  return `adjusts ${formatScope(command)} ${REASONS[command.reason]}: predicted delay ${formatChange(fromS, toS)}`;
};

export const formatAssessment = (command: Assessment): string => {
  const { isKept, before, after } = command;
  return `${isKept ? 'keeps' : 'undoes'} the adjustment of ${formatScope(command)}: measured wait ${formatChange(before.waitS, after.waitS)}`;
};
