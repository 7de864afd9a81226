/** Words the errors of a schema check for users. */
import type { Problem } from './assert.ts';
import type { SchemaCheck } from './schema-check.ts';

/** For a regular expression of a schema, the text that replaces it in a message. */
type PatternTexts = Readonly<Record<string, string>>;

/**
 * JSON Schema keywords whose violation does not imply a wrong type, so the semantic checks can
 * still run on the value. `maxItems` is excluded, because the last items of an oversized array may
 * not have been validated.
 */
const TYPE_PRESERVING_KEYWORDS = new Set([
  'boolean',
  'additionalProperties',
  'minimum',
  'exclusiveMinimum',
  'maximum',
  'pattern',
  'enum',
  'minLength',
  'maxLength',
  'minItems',
]);

/** Maximum number of schema errors that are reported for one file. */
const ERRORS_MAX = 1000;

/**
 * Returns the schema errors as readable problems, and the JSON pointers of all values with the
 * wrong type.
 */
export const findSchemaProblems = (
  value: unknown,
  validator: SchemaCheck,
  patternTexts: PatternTexts = {},
) => {
  // TypeBox lists the errors of the items first, which would hide the limit and take seconds.
  const oversized = validator.oversizedArrays(value, ERRORS_MAX);
  if (oversized.length > 0) return { problems: oversized, malformed: [''] };
  const problems: Problem[] = [];
  const malformed: string[] = [];
  const seen = new Set<string>();
  const errors = validator.errors(value, ERRORS_MAX);
  // Schema validation stops at the maximum number of errors. The rest of the file is then unchecked
  // and must be treated as malformed.
  if (errors.length >= ERRORS_MAX) malformed.push('');
  for (const error of errors) {
    if (!TYPE_PRESERVING_KEYWORDS.has(error.keyword)) malformed.push(error.instancePath);
    // Skip an `additionalProperties` error, because each unknown key is already reported
    // separately.
    if (error.keyword === 'additionalProperties') continue;
    const message = formatSchemaError(error, patternTexts);
    const text = `${error.instancePath} ${message}`;
    if (!seen.has(text)) problems.push({ path: pointerToPath(error.instancePath, value), message });
    seen.add(text);
  }
  return { problems, malformed };
};

/** Formats a schema error for operators. */
export const formatSchemaError = (
  {
    keyword,
    message,
    params,
  }: {
    keyword: string;
    message: string;
    params: object;
  },
  patternTexts: PatternTexts = {},
) => {
  if (keyword === 'boolean') return 'unknown key';
  const { requiredProperties, allowedValues, pattern } = params as Record<string, unknown>;
  if (Array.isArray(requiredProperties)) return `lacks ${requiredProperties.join(', ')}`;
  if (Array.isArray(allowedValues)) return `must be one of ${allowedValues.join(', ')}`;
  if (typeof pattern === 'string') return patternTexts[pattern] ?? `must match ${pattern}`;
  return message;
};

const pointerToPath = (pointer: string, root: unknown): (string | number)[] => {
  let current: unknown = root;
  return pointer
    .split('/')
    .slice(1)
    .map((part) => {
      const name = part.replaceAll('~1', '/').replaceAll('~0', '~');
      const step = Array.isArray(current) ? Number(name) : name;
      current = (current as Record<string | number, unknown> | undefined)?.[step];
      return step;
    });
};
