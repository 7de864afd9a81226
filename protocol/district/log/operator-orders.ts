/**
 * Operator overrides, such as flashing during roadworks, which apply to an intersection until
 * further notice. Overrides are part of the replicated state, so they persist across operator
 * sessions, leader changes and power cuts.
 *
 * A timed override states its duration, which every node counts down (`machines/district/orders`). Its
 * expiry time is for display, and identifies the override when it is removed.
 */

import { auditFields } from '../../cluster/audit.ts';
import { ORDERS_IN_FORCE_MAX } from '../../cluster/consensus-messages.ts';
import { idSchema } from '../../cluster/id.ts';
import { type Static, Type } from '../../schema.ts';

/** Maximum number of operator overrides per intersection. Further overrides are rejected. */
export const ORDERS_MAX = ORDERS_IN_FORCE_MAX;
/**
 * Maximum number of overrides that one override can suspend. Each repetition of a timed override
 * counts as one. Beyond the limit, the oldest ones and the newest are kept, so that a crew's
 * override without a duration always survives.
 */
export const SUSPENDED_MAX = 8;
/** Maximum number of further intersections in one command. */
const TARGETS_MAX = 1000;

/**
 * Kinds of operator override. Only one of `flash`, `dark` and `stage` can be active at a time. Each
 * forced sensor, input or output has its own override.
 */
export const ORDER_KINDS = [
  'flash',
  'dark',
  'stage',
  'fixed',
  'sensor',
  'input',
  'output',
  'sensitivity',
] as const;
export type OrderKind = (typeof ORDER_KINDS)[number];

const kindSchema = Type.Enum(ORDER_KINDS, {
  description:
    '`flash`: the signals flash, each as its signal group’s `flash` states. `dark`: all lamps are switched off. `stage`: one stage stays green until the next override (manual control). `fixed`: the intersection uses fixed-time control. `sensor`, `input`, `output`: the target is forced on or off. `sensitivity`: sets the sensitivity of a loop detector, to be applied by the software that reads the detector’s amplifier.',
});

const targetSchema = Type.String({
  minLength: 1,
  maxLength: 210,
  description:
    'Target of the override: a stage, a sensor, an input or an output. An input is written as `preempt:GROUP` or `call:GROUP`.',
});

const orderFields = {
  intersection: idSchema,
  order: kindSchema,
  of: Type.Optional(targetSchema),
  on: Type.Optional(Type.Boolean({ description: 'Forced state of the sensor, input or output.' })),
  value: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: 1000,
      description: 'Sensitivity setting of the loop detector.',
    }),
  ),
  untilMs: Type.Optional(
    Type.Number({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description:
        'Expiry time, in milliseconds since the Unix epoch. If absent, the override lasts until it is ended or replaced.',
    }),
  ),
  forMs: Type.Optional(
    Type.Number({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description:
        'Duration in milliseconds, which requires `untilMs`. If absent, the nodes derive the duration from `untilMs` and the majority time.',
    }),
  ),
  basedOn: Type.Optional(
    Type.String({
      maxLength: 64,
      description:
        'Digest of the overrides that the author expected this one to displace. The leader refuses the command if it would displace others.',
    }),
  ),
  ...auditFields,
};

const alsoAtSchema = Type.Array(idSchema, {
  maxItems: TARGETS_MAX,
  description: 'Further intersections to which the command applies in the same log entry.',
});

export const orderGiveFields = {
  ...orderFields,
  alsoAt: Type.Optional(alsoAtSchema),
  allowsAbsent: Type.Optional(
    Type.Boolean({
      description:
        'If true, the override is also accepted for an intersection without a registered node, and takes effect when the node returns.',
    }),
  ),
  suspends: Type.Optional(
    Type.Boolean({
      description: 'If true, the override that this one replaces returns when this one expires.',
    }),
  ),
};

export const orderEndFields = {
  intersection: idSchema,
  order: Type.Optional(kindSchema),
  of: Type.Optional(targetSchema),
  untilMs: Type.Optional(
    Type.Number({
      description:
        'If this field is set, the command ends only the overrides with this expiry time. Nodes use the field to remove expired overrides without affecting newer ones.',
    }),
  ),
  alsoAt: Type.Optional(alsoAtSchema),
  alsoEnds: Type.Optional(
    Type.Array(kindSchema, {
      maxItems: ORDER_KINDS.length,
      description: 'Further kinds of override that the command ends.',
    }),
  ),
  ...auditFields,
};

/** Returns the intersections to which an `order.give` or `order.end` command applies. */
export const targetsOf = ({
  intersection,
  alsoAt = [],
}: {
  readonly intersection: string;
  readonly alsoAt?: readonly string[];
}): string[] => [...new Set([intersection, ...alsoAt])];

export const orderSchema = Type.Object(
  {
    ...orderFields,
    suspended: Type.Optional(
      Type.Array(Type.Object(orderFields), {
        maxItems: SUSPENDED_MAX,
        description: 'The overrides that return when this one expires. The last one returns first.',
      }),
    ),
    ready: Type.Optional(
      Type.Array(Type.Object({ node: idSchema, incarnation: Type.Integer({ minimum: 0 }) }), {
        description:
          'The nodes of a shared intersection whose lamp drivers have stopped the normal signal cycle. The lamps may flash amber or go dark only after all nodes of the intersection are in this list.',
      }),
    ),
  },
  {
    title: 'Order',
    description: 'An operator override, which applies to an intersection until further notice.',
  },
);
export type Order = Static<typeof orderSchema>;

/**
 * Returns the lamp state that an operator override imposes on all lamps of an intersection, if any.
 */
export const orderedLamps = (
  orders: readonly Pick<Order, 'order'>[],
): 'amber' | 'dark' | undefined => {
  const ordered = orders.find(({ order }) => order === 'flash' || order === 'dark');
  return ordered && (ordered.order === 'flash' ? 'amber' : 'dark');
};

/** Refusal code: the overrides that a conditional order displaces have changed, so it is sent again. */
export const ORDERS_CHANGED = 'ordersChanged';

/**
 * The overrides that replace normal signal control. Returning an intersection to normal control
 * (`normal`) ends these overrides, but does not reset forced sensor, input or output values.
 */
export const CONTROL_ORDERS = ['flash', 'dark', 'stage', 'fixed'] as const;

export const isControlOrder = (order: OrderKind): boolean =>
  CONTROL_ORDERS.some((kind) => kind === order);
