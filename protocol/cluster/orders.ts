/**
 * Orders: what people have told an intersection to do until further notice, such as flashing while
 * somebody works in the junction. They stand in the replicated state, so that they outlast whoever
 * gave them, every leader and a power cut.
 *
 * An order ends at an instant in time of day, and not after a duration: a node that starts again
 * could not know how much of a duration is left.
 */
import { idSchema } from '../district/district.ts';
import { type Static, Type } from '../schema.ts';

/** More orders than this at one intersection are refused. */
export const ORDERS_MAX = 300;

/**
 * What can be ordered. `flash`, `dark` and `stage` replace each other; of the forced things each has
 * an order of its own.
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
    '`flash`: yellow flash. `dark`: lamps off. `stage`: this stage until the next order (manual control). `fixed`: fixed-time control. `sensor`, `input`, `output`: forced on or off. `sensitivity`: of a loop, for the program that reads its amplifier.',
});

const ofSchema = Type.String({
  minLength: 1,
  maxLength: 210,
  description: 'The stage, the sensor or the output. For an input `preempt:GROUP` or `call:GROUP`.',
});

export const orderFields = {
  intersection: idSchema,
  order: kindSchema,
  of: Type.Optional(ofSchema),
  on: Type.Optional(Type.Boolean({ description: 'To what it is forced.' })),
  value: Type.Optional(
    Type.Integer({ minimum: 0, maximum: 1000, description: 'How sensitive the loop is to be.' }),
  ),
  untilMs: Type.Optional(
    Type.Number({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description:
        'When it ends, in milliseconds since the Unix epoch. Without it, another order ends it.',
    }),
  ),
};

export const orderEndFields = {
  intersection: idSchema,
  order: Type.Optional(kindSchema),
  of: Type.Optional(ofSchema),
  untilMs: Type.Optional(
    Type.Number({
      description:
        'Only orders with this end. Nodes tidy up with it what is over, and no newer order.',
    }),
  ),
};

export const orderSchema = Type.Object(
  {
    ...orderFields,
    ready: Type.Optional(
      Type.Array(Type.Object({ node: idSchema, incarnation: Type.Integer({ minimum: 0 }) }), {
        description:
          'The nodes of a shared intersection whose lamp driver has left the signals. Nobody flashes amber or is dark before all have.',
      }),
    ),
  },
  {
    title: 'Order',
    description: 'What an intersection does by order until further notice.',
  },
);
export type Order = Static<typeof orderSchema>;

/** Returns the aspect that an operator order imposes on all lamps of an intersection, if any. */
export const orderedLamps = (
  orders: readonly Pick<Order, 'order'>[],
): 'amber' | 'dark' | undefined => {
  const ordered = orders.find(({ order }) => order === 'flash' || order === 'dark');
  return ordered && (ordered.order === 'flash' ? 'amber' : 'dark');
};
