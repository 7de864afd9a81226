/**
 * Validates messages against the official RSMP JSON Schemas, if these are available.
 * The schemas reference each other by file name, so each `$ref` is inlined.
 */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { Compile } from 'typebox/schema';
import { externalData } from '../../external-data.ts';

const FOLDER = externalData('field/rsmp/schemas');
const FILES = ['core/3.2.2/rsmp.json', 'tlc/1.2.1/rsmp.json'];

export const hasOfficialSchemas = existsSync(FOLDER);

type Json = Readonly<Record<string, unknown>>;

const readAtPointer = (file: string, pointer: string): unknown => {
  const whole: unknown = JSON.parse(readFileSync(file, 'utf8'));
  const steps = pointer.split('/').filter((step) => step !== '');
  return steps.reduce<unknown>((part, step) => (part as Json)[step], whole);
};

/**
 * Converts a pattern from Ruby syntax. A pattern with a subexpression call (`\g<…>`) is dropped,
 * because JavaScript cannot express it.
 */
const convertPattern = (pattern: unknown): { readonly pattern?: string } =>
  typeof pattern === 'string' && !pattern.includes('\\g<')
    ? { pattern: pattern.replaceAll('\\-', '-').replace('(?-mix:', '(?:') }
    : {};

const inlineRefs = (part: unknown, file: string): unknown => {
  if (Array.isArray(part)) return part.map((one) => inlineRefs(one, file));
  if (typeof part !== 'object' || part === null) return part;
  const { $ref, pattern, ...rest } = part as Json;
  const own = Object.fromEntries(
    Object.entries(rest).map(([key, value]) => [key, inlineRefs(value, file)]),
  );
  Object.assign(own, convertPattern(pattern));
  if (typeof $ref !== 'string') return own;
  const [name = '', pointer = ''] = $ref.split('#');
  const targetFile = name === '' ? file : resolve(dirname(file), name);
  return { ...own, allOf: [inlineRefs(readAtPointer(targetFile, pointer), targetFile)] };
};

const checks = hasOfficialSchemas
  ? FILES.map((name) => {
      const file = join(FOLDER, name);
      return Compile(inlineRefs(readAtPointer(file, ''), file) as object);
    })
  : [];

/** Returns the validation errors of a message. Throws if the schemas are not available. */
export const officialErrors = (message: unknown): string[] => {
  if (!hasOfficialSchemas) throw new Error(`${FOLDER} is missing`);
  return checks.flatMap((check) => {
    if (check.Check(message)) return [];
    const [, errors] = check.Errors(message);
    return errors.map(({ instancePath, message: text }) => `${instancePath} ${text}`);
  });
};
