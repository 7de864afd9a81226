/**
 * Validates messages against the official RSMP JSON Schemas, if these are available next to the
 * repository. The schemas reference each other by file name, so each `$ref` is inlined.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Compile } from 'typebox/schema';
import { ROOT } from '../../source-text.ts';

const FOLDER = join(ROOT, '..', 'shared', 'field', 'rsmp', 'schemas');
const FILES = ['core/3.2.2/rsmp.json', 'tlc/1.2.1/rsmp.json'];

export const hasOfficialSchemas = existsSync(FOLDER);

type Json = Readonly<Record<string, unknown>>;

const partAt = (file: string, pointer: string): unknown => {
  const whole: unknown = JSON.parse(readFileSync(file, 'utf8'));
  const steps = pointer.split('/').filter((step) => step !== '');
  return steps.reduce<unknown>((part, step) => (part as Json)[step], whole);
};

/**
 * Converts a pattern from Ruby syntax. A pattern with a subexpression call (`\g<…>`) is dropped,
 * because JavaScript cannot express it.
 */
const patternOf = (pattern: unknown): { readonly pattern?: string } =>
  typeof pattern === 'string' && !pattern.includes('\\g<')
    ? { pattern: pattern.replaceAll('\\-', '-').replace('(?-mix:', '(?:') }
    : {};

const withParts = (part: unknown, file: string): unknown => {
  if (Array.isArray(part)) return part.map((one) => withParts(one, file));
  if (typeof part !== 'object' || part === null) return part;
  const { $ref, pattern, ...rest } = part as Json;
  const own = Object.fromEntries(
    Object.entries(rest).map(([key, value]) => [key, withParts(value, file)]),
  );
  Object.assign(own, patternOf(pattern));
  if (typeof $ref !== 'string') return own;
  const [name = '', pointer = ''] = $ref.split('#');
  const there = name === '' ? file : resolve(dirname(file), name);
  return { ...own, allOf: [withParts(partAt(there, pointer), there)] };
};

const checks = hasOfficialSchemas
  ? FILES.map((name) => {
      const file = join(FOLDER, name);
      return Compile(withParts(partAt(file, ''), file) as object);
    })
  : [];

/**
 * Returns the validation errors of a message. The result is empty if the official schemas are not
 * available.
 */
export const officialErrors = (message: unknown): string[] =>
  checks.flatMap((check) => {
    if (check.Check(message)) return [];
    const [, errors] = check.Errors(message);
    return errors.map(({ instancePath, message: text }) => `${instancePath} ${text}`);
  });
