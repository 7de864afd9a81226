/**
 * Generates example values for a JSON Schema. The values are deterministic and chosen where
 * behaviour is likely to change. The first value of each list is the default; the others are
 * boundary values or alternatives.
 */

/** The subset of JSON Schema keywords that the protocol uses. */
export interface Schema {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema | readonly Schema[];
  readonly prefixItems?: readonly Schema[];
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minProperties?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
}

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the candidate values for a field, with the default first, or undefined to derive them
 * from the schema. An `undefined` candidate omits the field.
 */
export type Choose = (field: string, sofar: Fields) => readonly unknown[] | undefined;

/**
 * Maximum number of field value combinations to enumerate in full. Above this limit, only one field
 * is varied at a time.
 */
const COMBINATIONS_MAX = 12;

/** A matching example string for each regular expression in the protocol's schemas. */
const FITTING: readonly (readonly [RegExp, string])[] = [
  [/\[0-9a-f\]\{16\}/, '0123456789abcdef'],
  [/\{22\}/, 'abcdefghijklmnopqrstuv'],
  [/22\[4-9\]/, '239.255.255.250'],
];

const fittingText = ({ pattern = '' }: Schema): string =>
  FITTING.find(([known]) => known.test(pattern))?.[1] ?? 'x';

export const valuesOf = (schema: Schema, choose: Choose): readonly unknown[] => {
  if (schema.const !== undefined) return [schema.const];
  if (schema.enum) return schema.enum;
  if (schema.anyOf) return schema.anyOf.flatMap((one) => valuesOf(one, choose));
  const least = schema.minimum ?? schema.exclusiveMinimum;
  switch (schema.type) {
    case 'boolean':
      return [true, false];
    case 'integer':
      return least !== undefined && least > 0 ? [least, least + 1] : [1, 0, 2];
    case 'number':
      return least !== undefined && least >= 0 ? [least + 1] : [0, 1];
    case 'array':
      return listsOf(schema, choose);
    case 'object':
      return objectsOf(schema, choose);
    default:
      return [fittingText(schema)];
  }
};

/**
 * Generates example arrays: one of the minimum length (at least one element), and an empty one if
 * the schema allows it.
 */
const listsOf = ({ items, prefixItems, minItems = 0 }: Schema, choose: Choose): unknown[] => {
  const places = prefixItems ?? (Array.isArray(items) ? (items as readonly Schema[]) : undefined);
  if (places) return [places.map((place) => valuesOf(place, choose)[0])];
  const values = valuesOf((items ?? {}) as Schema, choose);
  const full = Array.from({ length: Math.max(1, minItems) }, () => values[0]);
  return minItems === 0 ? [full, []] : [full];
};

type Lists = readonly (readonly [field: string, values: readonly unknown[]])[];

/** An example object and the fields in which it differs from the default example. */
export interface Example {
  readonly object: Fields;
  readonly varies: readonly string[];
}

const objectsOf = (schema: Schema, choose: Choose): Fields[] =>
  examplesOf(schema, choose).map(({ object }) => object);

export const examplesOf = (schema: Schema, choose: Choose): Example[] => {
  const { properties = {}, required = [] } = schema;
  const valuesFor = (field: string, one: Schema, sofar: Fields): readonly unknown[] => {
    const chosen = choose(field, sofar);
    if (chosen) return chosen;
    const values = valuesOf(one, choose);
    return required.includes(field) ? values : [...values, undefined];
  };
  /**
   * Builds an object field by field. A field takes its value from `fixed` if present, and otherwise
   * its default, which may depend on the preceding fields.
   */
  const built = (fixed: Fields): { object: Fields; lists: Lists } => {
    const object: Record<string, unknown> = {};
    const lists: [string, readonly unknown[]][] = [];
    for (const [field, one] of Object.entries(properties)) {
      const values = valuesFor(field, one, object);
      lists.push([field, values]);
      const value = Object.hasOwn(fixed, field) ? fixed[field] : values[0];
      if (value !== undefined) object[field] = value;
    }
    return { object, lists };
  };
  const ordinary = built({});
  const others = variationsOf(ordinary.lists).map((fixed) => ({
    object: built(fixed).object,
    varies: Object.keys(fixed),
  }));
  return [{ object: ordinary.object, varies: [] }, ...others];
};

/**
 * Lists the variations of the default example. Each variation holds only the fields that differ
 * from the default.
 */
const variationsOf = (lists: Lists): Fields[] => {
  const count = lists.reduce((product, [, { length }]) => product * length, 1);
  if (count > COMBINATIONS_MAX) {
    return lists.flatMap(([field, values]) => values.slice(1).map((value) => ({ [field]: value })));
  }
  const all = lists.reduce<Fields[]>(
    (sofar, [field, values]) =>
      sofar.flatMap((one) =>
        values.map((value, k) => (k === 0 ? one : { ...one, [field]: value })),
      ),
    [{}],
  );
  return all.filter((one) => Object.keys(one).length > 0);
};
