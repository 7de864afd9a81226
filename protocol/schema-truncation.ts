/**
 * Shortens large invalid arrays and objects before TypeBox lists their errors. TypeBox visits every
 * element even after it has reached its error limit, so an invalid file with millions of elements
 * would take many seconds and gigabytes to reject.
 */
import { isRecord } from './json.ts';
import { Check } from './typebox.ts';

/** The JSON Schema keywords that limit the size of a value or describe its children. */
interface Shape {
  readonly items?: Shape | Shape[];
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly patternProperties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: unknown;
}

/** Yields each array that exceeds its `maxItems`, without visiting its items. Skips unions. */
export function* findOversizedArrays(
  value: object,
  { items, maxItems = Number.POSITIVE_INFINITY, properties, patternProperties = {} }: Shape,
  path: readonly (string | number)[] = [],
): Generator<{ path: readonly (string | number)[]; maxItems: number }> {
  if (Array.isArray(value) && value.length > maxItems) return yield { path, maxItems };
  const [valueSchema] = Object.values(patternProperties);
  const keys = Array.isArray(value)
    ? value.keys()
    : Object.keys(properties ?? (valueSchema ? value : {}));
  for (const key of keys) {
    const child: unknown = Reflect.get(value, key);
    const schema = typeof key === 'number' ? items : (properties?.[key] ?? valueSchema);
    if (typeof child === 'object' && child !== null && schema && !Array.isArray(schema))
      yield* findOversizedArrays(child, schema, [...path, key]);
  }
}

/** Below this length, compiling a validator for the items takes longer than it saves. */
const LONG_ARRAY_LENGTH = 50;

/**
 * Returns a schema that gives the same errors, but accepts the valid items of the value's long
 * top-level arrays without visiting them. Listing errors is much slower than validating.
 */
export const skipValidItems = (
  value: unknown,
  schema: Shape,
  options: {
    readonly errorsMax: number;
    readonly validatorOf: (schema: Shape) => (value: unknown) => boolean;
  },
): Shape => {
  if (!isRecord(value) || !schema.properties) return schema;
  const narrow = (array: unknown, shape: Shape): Shape => {
    const { items, maxItems } = shape;
    if (!Array.isArray(array) || array.length < LONG_ARRAY_LENGTH) return shape;
    if (!items || Array.isArray(items) || maxItems === undefined) return shape;
    const isValid = options.validatorOf(items);
    const retained = array.slice(0, maxItems + options.errorsMax);
    return { ...shape, items: retained.map((item) => (isValid(item) ? {} : items)) };
  };
  const entries = Object.entries(schema.properties);
  const properties = entries.map(([key, shape]) => [key, narrow(value[key], shape)]);
  return { ...schema, properties: Object.fromEntries(properties) };
};

/**
 * Returns a truncated copy of the value. Each array or object is cut off once it contains
 * `errorsMax` items that are invalid or beyond its size limit. An invalid value therefore stays
 * invalid. Values with a union schema are left unchanged.
 */
export const truncateInvalid = (value: unknown, schema: Shape, errorsMax: number): unknown => {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return truncateArray(value, schema, errorsMax);
  return schema.patternProperties
    ? truncateRecord(value, schema.patternProperties, errorsMax)
    : truncateObject(value, schema, errorsMax);
};

const truncateArray = (array: unknown[], { items, maxItems }: Shape, errorsMax: number) => {
  if (items === undefined) return array;
  if (Array.isArray(items)) {
    const retained = array.slice(0, items.length + errorsMax);
    return retained.map((item, k) => truncateInvalid(item, items[k] ?? {}, errorsMax));
  }
  const retained =
    maxItems === undefined
      ? takeUntilErrors(array, errorsMax, (item) => Check(items, item))
      : array.slice(0, maxItems + errorsMax);
  return retained.map((item) => truncateInvalid(item, items, errorsMax));
};

/**
 * A record schema (`recordOf`) has a single key pattern, and that pattern's schema applies to all
 * values.
 */
const truncateRecord = (
  record: object,
  patternProperties: Readonly<Record<string, Shape>>,
  errorsMax: number,
) => {
  const [valueSchema = {}] = Object.values(patternProperties);
  const retained = takeUntilErrors(Object.entries(record), errorsMax, ([key, child]) =>
    Check({ patternProperties }, { [key]: child }),
  );
  return Object.fromEntries(
    retained.map(([key, child]) => [key, truncateInvalid(child, valueSchema, errorsMax)]),
  );
};

const truncateObject = (object: object, schema: Shape, errorsMax: number) => {
  const { properties = {}, additionalProperties } = schema;
  const entries = Object.entries(object);
  const declared = entries
    .filter(([key]) => Object.hasOwn(properties, key))
    .map(([key, child]) => [key, truncateInvalid(child, properties[key] ?? {}, errorsMax)]);
  const undeclared = entries.filter(([key]) => !Object.hasOwn(properties, key));
  const retained = additionalProperties === false ? undeclared.slice(0, errorsMax) : undeclared;
  return Object.fromEntries([...declared, ...retained]);
};

const takeUntilErrors = <T>(children: T[], errorsMax: number, isValid: (child: T) => boolean) => {
  let errors = 0;
  for (const [index, child] of children.entries()) {
    if (!isValid(child)) errors += 1;
    if (errors === errorsMax) return children.slice(0, index + 1);
  }
  return children;
};
