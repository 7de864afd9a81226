/** Validates an entry of a module's `alphabets` export, which is usually untyped JavaScript. */
import { isRecord } from '../../../protocol/json.ts';
import type { EventDomain } from '../event-domain.ts';

type Check = (value: unknown) => boolean;

const isEvent: Check = (value) => isRecord(value) && typeof value['type'] === 'string';
const isString: Check = (value) => typeof value === 'string';
const isBoolean: Check = (value) => typeof value === 'boolean';
const isAmount: Check = (value) => typeof value === 'number' && value >= 0;
const isListOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const isRecordOf =
  (check: Check): Check =>
  (value) =>
    isRecord(value) && Object.values(value).every(check);
const isFunctionOr =
  (check: Check): Check =>
  (value) =>
    typeof value === 'function' || check(value);

const PROPERTIES: Readonly<Record<keyof EventDomain, readonly [Check, expected: string]>> = {
  starts: [isRecord, "an object of named inputs, such as { 'a room': { seats: 4 } }"],
  events: [isFunctionOr(isListOf(isEvent)), "a list of events, such as [{ type: 'pay' }]"],
  values: [
    isRecordOf(isFunctionOr(Array.isArray)),
    "an object of lists, such as { 'pay cents': [1] }",
  ],
  leaves: [isListOf(isString), 'a list of event types'],
  openings: [isListOf(isListOf(isEvent)), 'a list of lists of events'],
  cases: [isListOf(isListOf(isEvent)), 'a list of lists of events'],
  stallsMs: [isListOf(isAmount), 'a list of durations in milliseconds'],
  contextsMax: [isAmount, 'a number'],
  stepsMax: [isAmount, 'a number'],
  fakeGlobals: [isBoolean, 'true or false'],
  masked: [isListOf(isString), 'a list of field names'],
  bus: [isBoolean, 'true or false'],
  unreachable: [isRecordOf(isString), 'an object that maps element names to reasons'],
};

/** Throws if a property has the wrong type. `name` is how the message refers to the entry. */
export const assertValidAlphabet = (alphabet: EventDomain, name: string): void => {
  const values = new Map(Object.entries(alphabet));
  for (const [key, [isValid, expected]] of Object.entries(PROPERTIES)) {
    const value = values.get(key);
    if (value !== undefined && !isValid(value))
      throw new Error(`${name}.${key} must be ${expected}`);
  }
};
