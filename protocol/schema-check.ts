/**
 * Checks values against JSON Schemas, with the same results and messages as TypeBox.
 *
 * TypeBox turns a schema into the text of a program, which the page's content security policy
 * forbids. Here a schema becomes functions that call each other, so that a node, a simulated city
 * and the page check messages by the same code.
 *
 * It knows the keywords that our schemas use. A schema with others is refused, so that nothing
 * passes unchecked.
 */
import type { Static, TSchema } from './schema.ts';
import {
  type Demands,
  errorsIn,
  isObject,
  lengthOf,
  type Schema,
  type SchemaError,
} from './schema-errors.ts';

export interface SchemaCheck<T = unknown> {
  readonly isValid: (value: unknown) => value is T;
  /** The first errors of a value, at most so many. */
  readonly errors: (value: unknown, max?: number) => readonly SchemaError[];
}

/** More errors than these help nobody who reads why a message was refused. */
const ERRORS_MAX = 8;

/** Only whether a value is valid. The page loads nothing that says why it is not. */
export const schemaTest = <S extends TSchema>(
  schema: S,
): ((value: unknown) => value is Static<S>) => {
  const test = testOf(schema as Schema);
  return (value): value is Static<S> => test(value);
};

export const schemaCheck = <S extends TSchema>(schema: S): SchemaCheck<Static<S>> => {
  return {
    isValid: schemaTest(schema),
    errors: (value, max = ERRORS_MAX) => errorsIn(value, schema as Schema, max),
  };
};

type Test = (value: unknown) => boolean;

const testOf = (schema: Schema): Test => {
  if (typeof schema === 'boolean') return () => schema;
  const { type, ...others } = schema;
  const form = type === undefined ? FORMLESS : FORMS[type];
  if (!form) throw new Error(`the type ${type} of a schema cannot be checked`);
  const strange = Object.keys(others).find((key) => !form.keywords.includes(key) && !ANY.has(key));
  if (strange) throw new Error(`the keyword ${strange} of a schema cannot be checked`);
  // A constant has its type.
  if ('const' in schema) return (value) => value === schema.const;
  return form.test(schema);
};

/** A JSON Schema with a `type` says what values of this type have to be like. */
interface Form {
  readonly keywords: readonly string[];
  readonly test: (schema: Demands) => Test;
}

/** Each field of a value is looked at once, because most messages are valid. */
const objectTest = (schema: Demands): Test => {
  const { properties = {}, required = [], minProperties = 0, maxProperties = Infinity } = schema;
  const fields = new Map(
    Object.entries(properties).map(([key, inner]) => [
      key,
      { test: testOf(inner), isRequired: required.includes(key) },
    ]),
  );
  const isOtherValid = otherFieldsTest(schema);
  return (value) => {
    if (!isObject(value)) return false;
    let count = 0;
    let found = 0;
    for (const key in value) {
      const field = fields.get(key);
      const inner = value[key];
      count += 1;
      if (!field) {
        if (!isOtherValid(key, inner)) return false;
      } else if (field.isRequired) {
        if (!field.test(inner)) return false;
        found += 1;
        // In TypeScript an optional field may be there and undefined.
      } else if (inner !== undefined && !field.test(inner)) return false;
    }
    return found === required.length && count >= minProperties && count <= maxProperties;
  };
};

/** A test of the fields that `properties` does not name. */
const otherFieldsTest = ({ patternProperties = {}, additionalProperties = true }: Demands) => {
  const patterns = Object.entries(patternProperties).map(
    ([pattern, schema]) => [new RegExp(pattern, 'u'), testOf(schema)] as const,
  );
  const test = testOf(additionalProperties);
  return (key: string, value: unknown): boolean => {
    if (patterns.length === 0) return test(value);
    const matching = patterns.filter(([pattern]) => pattern.test(key));
    return matching.length > 0 ? matching.every(([, inner]) => inner(value)) : test(value);
  };
};

/** One schema for all items, or a list with one for each and another for those beyond. */
const arrayTest = (schema: Demands): Test => {
  const { items = true, additionalItems = true, minItems = 0, maxItems = Infinity } = schema;
  const isList = Array.isArray(items);
  const own = isList ? items.map(testOf) : [];
  const others = testOf(isList ? additionalItems : (items as Schema));
  return (value) => {
    if (!Array.isArray(value) || value.length < minItems || value.length > maxItems) return false;
    for (let k = 0; k < value.length; k += 1) {
      if (!((isList && own[k]) || others)(value[k])) return false;
    }
    return true;
  };
};

const textTest = ({ minLength = 0, maxLength = Infinity, pattern }: Demands): Test => {
  const expression = pattern === undefined ? undefined : new RegExp(pattern, 'u');
  return (value) => {
    if (typeof value !== 'string') return false;
    const { length } = value;
    // A character has one or two units. They are counted only where that decides, because parts of
    // snapshots are long.
    const isLong = length >= 2 * minLength || lengthOf(value) >= minLength;
    const isShort =
      length <= maxLength || (length <= 2 * maxLength && lengthOf(value) <= maxLength);
    return isLong && isShort && expression?.test(value) !== false;
  };
};

const numberTest = (schema: Demands): Test => {
  const { exclusiveMinimum = -Infinity, minimum = -Infinity, maximum = Infinity } = schema;
  const isNumber = schema.type === 'integer' ? Number.isInteger : Number.isFinite;
  return (value) =>
    isNumber(value) &&
    (value as number) > exclusiveMinimum &&
    (value as number) >= minimum &&
    (value as number) <= maximum;
};

/**
 * Schemas of objects that differ in the value of one field, such as `kind`, are told apart by it
 * instead of trying one after another.
 */
const anyOfTest = (anyOf: readonly Schema[]): Test => {
  const tests = anyOf.map(testOf);
  const kindsBy = (key: string) =>
    anyOf.flatMap((schema) => {
      const kind = typeof schema === 'object' && schema.properties?.[key];
      return typeof kind === 'object' && 'const' in kind ? [kind.const] : [];
    });
  const [first = true] = anyOf;
  const keys = typeof first === 'object' ? Object.keys(first.properties ?? {}) : [];
  const key = keys.find((one) => new Set(kindsBy(one)).size === anyOf.length);
  if (key === undefined) return (value) => tests.some((test) => test(value));
  const byKind = new Map(kindsBy(key).map((kind, k) => [kind, tests[k]]));
  return (value) => isObject(value) && byKind.get(value[key])?.(value) === true;
};

const FORMS: Readonly<Record<string, Form>> = {
  object: {
    keywords: [
      'properties',
      'required',
      'patternProperties',
      'additionalProperties',
      'minProperties',
      'maxProperties',
    ],
    test: objectTest,
  },
  array: { keywords: ['items', 'additionalItems', 'minItems', 'maxItems'], test: arrayTest },
  string: { keywords: ['minLength', 'maxLength', 'pattern'], test: textTest },
  number: { keywords: ['exclusiveMinimum', 'minimum', 'maximum'], test: numberTest },
  integer: { keywords: ['exclusiveMinimum', 'minimum', 'maximum'], test: numberTest },
  boolean: { keywords: [], test: () => (value) => typeof value === 'boolean' },
};

const FORMLESS: Form = {
  keywords: ['enum', 'anyOf'],
  test: ({ enum: allowed, anyOf }) => {
    const isAny = anyOf ? anyOfTest(anyOf) : () => true;
    return allowed ? (value) => allowed.includes(value) && isAny(value) : isAny;
  },
};

/** A constant, and what demands nothing. */
const ANY = new Set(['const', '$id', 'title', 'description', 'default', 'examples']);
