/** A copier gives what a spread gives, before and after it has learnt the shapes of objects. */
import { expect, test } from 'vitest';
import { random } from '../../../simulation/district/random.ts';
import { copier } from '../../../simulation/stepper/copier.ts';

const MARK = Symbol('mark');

const OBJECTS: readonly object[] = [
  {},
  { a: 1, b: [2] },
  { b: 1, a: 2 },
  { a: 1 },
  { a: 1, b: 2, c: undefined },
  { class: 1, constructor: 2 },
  { 'a: process.exit(), b': 1 },
  { 0: 'first', a: 1 },
  { c: 1, [MARK]: 2 },
  JSON.parse('{"__proto__":{"a":1}}'),
];

const fieldsOf = (object: object) =>
  Reflect.ownKeys(object).map((key) => [key, Reflect.get(object, key)]);

test.each([1, 2, 3, 4, 5, 6, 7, 8])('with objects in the order of seed %i', (seed) => {
  const draw = random(seed, 'objects');
  const copy = copier();
  const wrong = new Set<object>();
  for (let k = 0; k < 2_000; k += 1) {
    const object = draw.pick(OBJECTS);
    const made = copy(object);
    const [fields, expected] = [fieldsOf(made), fieldsOf({ ...object })];
    const isSame =
      made !== object &&
      Object.getPrototypeOf(made) === Object.prototype &&
      fields.length === expected.length &&
      fields.flat().every((part, place) => part === expected.flat()[place]);
    if (!isSame) wrong.add(object);
  }
  expect([...wrong]).toEqual([]);
});

test('added keys come last and have no value, and the original stays as it is', () => {
  const copy = copier('at');
  const event = Object.freeze({ type: 'a', term: 1 });
  const texts = new Set(Array.from({ length: 300 }, () => `${Object.entries(copy(event))}`));
  expect([...texts]).toEqual(['type,a,term,1,at,']);
});
