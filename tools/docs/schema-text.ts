/**
 * Formats a JSON Schema as a short type description for reference tables: type, unit and bounds.
 */

/** The subset of JSON Schema that the documentation generators read. */
export interface Schema {
  readonly type?: string;
  readonly title?: string;
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema | readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly pattern?: string;
}

export interface Field {
  readonly name: string;
  readonly isOptional: boolean;
  readonly schema: Schema;
}

export const fieldsOf = (schema: object): Field[] => {
  const { properties = {}, required = [] } = schema as Schema;
  return Object.entries(properties).map(([name, field]) => ({
    name,
    isOptional: !required.includes(name),
    schema: field,
  }));
};

const UNITS: readonly (readonly [RegExp, string])[] = [
  [/Ms$/, 'ms'],
  [/PpmMax$/, 'ppm'],
  [/S$/, 's'],
];

/** Formats the type of a schema. `name` is the field name, whose suffix determines the unit. */
export const formatType = (schema: Schema, name = ''): string => {
  if (schema.title) return `*${schema.title}*`;
  if (schema.const !== undefined) return `\`${schema.const}\``;
  if (schema.enum) return schema.enum.map((value) => `\`${value}\``).join(' or ');
  if (schema.anyOf) return schema.anyOf.map((one) => formatType(one, name)).join(' or ');
  if (schema.type === 'array') return formatArray(schema);
  if (schema.type === 'object') return formatObject(schema, name);
  if (schema.type === 'integer' || schema.type === 'number') return formatNumber(schema, name);
  if (schema.type === 'string') return formatString(schema);
  return schema.type ?? 'any';
};

/** Like `formatType`, but without the lengths of strings, which the JSON Schemas state. */
export const formatShortType = (schema: Schema, name: string): string =>
  formatType(schema, name).replace(/string, [^|,;]*? characters/g, 'string');

const formatArray = ({ items, minItems, maxItems }: Schema): string => {
  if (Array.isArray(items)) return formatTuple(items);
  const range = formatRange(minItems, maxItems);
  const unit = (maxItems ?? minItems) === 1 ? 'item' : 'items';
  return `array${range && ` (${range} ${unit})`} of ${formatType((items as Schema | undefined) ?? {})}`;
};

/** Formats a tuple. Semicolons separate the item types, which can themselves contain commas. */
const formatTuple = (items: readonly Schema[]): string => {
  const types = items.map((one) => formatType(one));
  if (types.length === 2 && types[0] === types[1]) return `pair of values (each: ${types[0]})`;
  return `tuple (${types.join('; ')})`;
};

const formatObject = (schema: Schema, objectName: string): string => {
  const [values] = Object.values(schema.patternProperties ?? {});
  if (values) return `map of ${formatType(values, objectName)}`;
  const inner = fieldsOf(schema).map(
    ({ name, isOptional, schema: field }) =>
      `\`${name}\`${isOptional ? '?' : ''}: ${formatType(field, name)}`,
  );
  return `{ ${inner.join('; ')} }`;
};

const formatNumber = (
  { type, minimum, exclusiveMinimum, maximum }: Schema,
  name: string,
): string => {
  const unit = UNITS.find(([suffix]) => suffix.test(name))?.[1];
  const max = maximum === Number.MAX_SAFE_INTEGER ? undefined : maximum;
  const min = minimum === -Number.MAX_SAFE_INTEGER ? undefined : minimum;
  const exclusiveBound = exclusiveMinimum === undefined ? '' : `, greater than ${exclusiveMinimum}`;
  const bounds = formatRange(min, max);
  return `${type}${unit ? ` (${unit})` : ''}${bounds && `, ${bounds}`}${exclusiveBound}`;
};

const formatString = ({ minLength, maxLength, pattern }: Schema): string => {
  if (pattern && maxLength === undefined) return `string matching \`${pattern}\``;
  const lengths = formatRange(minLength, maxLength);
  return lengths ? `string, ${lengths} characters` : 'string';
};

const formatRange = (min?: number, max?: number): string => {
  if (min === undefined) return max === undefined ? '' : `at most ${max}`;
  if (max === undefined) return `at least ${min}`;
  return min === max ? `${min}` : `${min} to ${max}`;
};
