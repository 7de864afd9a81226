/**
 * Generates example values for a JSON Schema. The values are deterministic and lie near the
 * boundaries at which behaviour is likely to change. The first value of each list is the default;
 * the others are boundary values or alternatives.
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
export type ChooseValues = (field: string, partial: Fields) => readonly unknown[] | undefined;

/**
 * Maximum number of field value combinations to enumerate in full. Above this limit, only one field
 * is varied at a time.
 */
const COMBINATIONS_MAX = 12;
/** The number of combinations that `listFurtherVariations` lists. */
export const FURTHER_COMBINATIONS_MAX = 1_000;

/** A matching example string for each regular expression in the protocol's schemas. */
const PATTERN_EXAMPLES: readonly (readonly [RegExp, string])[] = [
  [/\[0-9a-f\]\{16\}/, '0123456789abcdef'],
  [/\{22\}/, 'abcdefghijklmnopqrstuv'],
  [/\{42\}/, 'A'.repeat(43)],
  [/22\[4-9\]/, '239.255.255.250'],
];

const exampleString = ({ pattern = '' }: Schema): string =>
  PATTERN_EXAMPLES.find(([matcher]) => matcher.test(pattern))?.[1] ?? 'x';

export const generateValues = (schema: Schema, choose: ChooseValues): readonly unknown[] => {
  if (schema.const !== undefined) return [schema.const];
  if (schema.enum) return schema.enum;
  if (schema.anyOf) return schema.anyOf.flatMap((variant) => generateValues(variant, choose));
  const lowerBound = schema.minimum ?? schema.exclusiveMinimum;
  switch (schema.type) {
    case 'boolean':
      return [true, false];
    case 'integer':
      return lowerBound !== undefined && lowerBound > 0 ? [lowerBound, lowerBound + 1] : [1, 0, 2];
    case 'number':
      return lowerBound !== undefined && lowerBound >= 0 ? [lowerBound + 1] : [0, 1];
    case 'array':
      return generateArrays(schema, choose);
    case 'object':
      return generateObjects(schema, choose);
    default:
      return [exampleString(schema)];
  }
};

/**
 * Generates example arrays: one of the minimum length (at least one element), and an empty one if
 * the schema allows it.
 */
const generateArrays = (
  { items, prefixItems, minItems = 0 }: Schema,
  choose: ChooseValues,
): unknown[] => {
  const tupleItems =
    prefixItems ?? (Array.isArray(items) ? (items as readonly Schema[]) : undefined);
  if (tupleItems) return [tupleItems.map((item) => generateValues(item, choose)[0])];
  const values = generateValues((items ?? {}) as Schema, choose);
  const full = Array.from({ length: Math.max(1, minItems) }, () => values[0]);
  return minItems === 0 ? [full, []] : [full];
};

type FieldCandidates = readonly (readonly [field: string, values: readonly unknown[]])[];

/** Lists variations of the default example. Each holds only the fields that differ from it. */
export type Vary = (candidates: FieldCandidates) => Fields[];

/** An example object and the fields in which it differs from the default example. */
export interface Example {
  readonly object: Fields;
  readonly varies: readonly string[];
}

const generateObjects = (schema: Schema, choose: ChooseValues): Fields[] =>
  generateExamples(schema, choose).map(({ object }) => object);

export const generateExamples = (
  schema: Schema,
  choose: ChooseValues,
  vary: Vary = listVariations,
): Example[] => {
  const { properties = {}, required = [] } = schema;
  // Every variation needs these values again, at every level of a nested schema. Without the cache,
  // the time would grow exponentially with its depth.
  const derived = new Map<string, readonly unknown[]>();
  const valuesFor = (field: string, fieldSchema: Schema, partial: Fields): readonly unknown[] => {
    const chosen = choose(field, partial);
    if (chosen) return chosen;
    const values = derived.getOrInsertComputed(field, () => generateValues(fieldSchema, choose));
    return required.includes(field) ? values : [...values, undefined];
  };
  /**
   * Builds an object field by field. A field takes its value from `fixed` if present, and otherwise
   * its default, which may depend on the preceding fields.
   */
  const build = (fixed: Fields): { object: Fields; candidates: FieldCandidates } => {
    const object: Record<string, unknown> = {};
    const candidates: [string, readonly unknown[]][] = [];
    for (const [field, fieldSchema] of Object.entries(properties)) {
      const values = valuesFor(field, fieldSchema, object);
      candidates.push([field, values]);
      const value = Object.hasOwn(fixed, field) ? fixed[field] : values[0];
      if (value !== undefined) object[field] = value;
    }
    return { object, candidates };
  };
  const defaultExample = build({});
  const others = vary(defaultExample.candidates).map((fixed) => ({
    object: build(fixed).object,
    varies: Object.keys(fixed),
  }));
  return [{ object: defaultExample.object, varies: [] }, ...others];
};

export const countCombinations = (candidates: FieldCandidates): number =>
  candidates.reduce((product, [, { length }]) => product * length, 1);

/** Yields the variations in which exactly `count` fields differ from the default. */
function* varyFields(candidates: FieldCandidates, count: number): Generator<Fields> {
  if (count === 0) return yield {};
  for (const [k, [field, values]] of candidates.entries())
    for (const value of values.slice(1))
      for (const others of varyFields(candidates.slice(k + 1), count - 1))
        yield { [field]: value, ...others };
}

/** Varies one field, then two, and so on, up to the limit. */
export const listFurtherVariations: Vary = (candidates) => {
  const variations: Fields[] = [];
  for (let count = 1; count <= candidates.length; count += 1)
    for (const variation of varyFields(candidates, count))
      if (variations.push(variation) === FURTHER_COMBINATIONS_MAX - 1) return variations;
  return variations;
};

export const listVariations: Vary = (candidates) => {
  if (countCombinations(candidates) > COMBINATIONS_MAX) return [...varyFields(candidates, 1)];
  const all = candidates.reduce<Fields[]>(
    (partial, [field, values]) =>
      partial.flatMap((variation) =>
        values.map((value, k) => (k === 0 ? variation : { ...variation, [field]: value })),
      ),
    [{}],
  );
  return all.filter((variation) => Object.keys(variation).length > 0);
};
