/** What districts tell each other of the vehicles that drive from one to the other. */
import { describe, expect, test } from 'vitest';
import { BorderForecasts } from '../../../integrations/nats/border-forecasts.ts';
import { bytesOf } from '../../../integrations/nats/messages.ts';
import type { Border } from '../../../protocol/district/district.ts';
import { town } from '../../../simulation/district/town.ts';

/** The east has x1 and x2. From the west and back leads a street to x1, and one from y1 to x2. */
const street = { lengthM: 300, speedMps: 14, district: 'west' };
const borders: Border[] = [
  { from: 'x1', to: 'y1', ...street },
  { from: 'y1', to: 'x1', ...street },
  { from: 'y2', to: 'x2', ...street },
  { from: 'x1', to: 'z1', ...street, district: 'south' },
];
const { intersections } = town(2);
const inTheEast = () => new BorderForecasts({ intersections, borders });
const NOW_MS = Date.UTC(2026, 0, 5, 8);
const leaves = (to: string, ...departS: number[]) => ({ to, departS });

/** A message of another district, or to one. */
const told = (intersection: string, ...streets: ReturnType<typeof leaves>[]) => ({
  atMs: NOW_MS,
  intersection,
  streets,
});

describe('the gateway of a district', () => {
  test('tells each neighbour of the vehicles on streets to it, and of no others', () => {
    const streets = [leaves('x2', 1), leaves('y1', 2, 4), leaves('z1', 3)];
    expect(inTheEast().tell({ intersection: 'x1', streets }, NOW_MS)).toEqual([
      { district: 'west', message: told('x1', leaves('y1', 2, 4)) },
      { district: 'south', message: told('x1', leaves('z1', 3)) },
    ]);
  });

  test('says once when no more vehicles follow, and then nothing', () => {
    const east = inTheEast();
    const none = { intersection: 'x1', streets: [leaves('x2', 1)] };
    expect(east.tell(none, NOW_MS)).toEqual([]);
    east.tell({ intersection: 'x1', streets: [leaves('y1', 2)] }, NOW_MS);
    expect(east.tell(none, NOW_MS)).toEqual([{ district: 'west', message: told('x1') }]);
    expect(east.tell(none, NOW_MS)).toEqual([]);
  });

  test('does not send back what it has heard from there itself', () => {
    const heard = inTheEast().hear(bytesOf(told('y1', leaves('x1', 2))), 'west', NOW_MS);
    expect(heard).toBeDefined();
    expect(heard && inTheEast().tell(heard, NOW_MS)).toEqual([]);
  });
});

describe('a forecast from another district', () => {
  const heardBy = (message: object, { by = inTheEast(), from = 'west', atMs = NOW_MS } = {}) =>
    by.hear(bytesOf(message), from, atMs);
  const plain = told('y1', leaves('x1', 2, 4));

  test('becomes that of a neighbour, and says of no street that it is full', () => {
    expect(heardBy(plain)).toEqual({
      type: 'arrivals.forecast',
      intersection: 'y1',
      full: [],
      streets: [leaves('x1', 2, 4)],
    });
    expect(heardBy({ ...plain, full: ['x1'] })).toMatchObject({ full: [] });
  });

  test.each([
    ['comes later than after five seconds', plain, { atMs: NOW_MS + 5_001 }],
    ['is from a clock that is far ahead', plain, { atMs: NOW_MS - 5_001 }],
    ['is from a district without a border to here', plain, { from: 'north' }],
    ['is about an intersection of a third district', plain, { from: 'south' }],
    ['is about an intersection here', told('x2', leaves('x1', 2)), {}],
    ['has a time that is none', { ...plain, streets: [{ to: 'x1', departS: [-1] }] }, {}],
    [
      'has more vehicles than one street can have',
      told('y1', leaves('x1', ...Array.from({ length: 65 }, () => 1))),
      {},
    ],
    ['is longer than any forecast', { ...plain, more: 'x'.repeat(20_000) }, {}],
  ])('is dropped if it %s', (_, message, how) => {
    expect(heardBy(message, how)).toBeUndefined();
  });

  test('is dropped if it is no JSON', () => {
    expect(inTheEast().hear(new Uint8Array([123, 0, 255]), 'west', NOW_MS)).toBeUndefined();
  });

  test('counts only for streets that lead from there to here', () => {
    const streets = [leaves('x2', 1), leaves('x1', 2)];
    expect(heardBy(told('y1', ...streets))?.streets).toEqual([leaves('x1', 2)]);
  });

  test('costs a bounded amount: of a flood, a few in a second are read, and other districts are still heard', () => {
    const by = new BorderForecasts({
      intersections,
      borders: [...borders, { from: 'z1', to: 'x1', ...street, district: 'south' }],
    });
    const flood = Array.from({ length: 1_000 }, () => heardBy(plain, { by }));
    // Two intersections of the west have streets to here.
    expect(flood.filter((one) => one !== undefined)).toHaveLength(8);
    const other = told('z1', leaves('x1', 3));
    expect(heardBy(other, { by, from: 'south' })).toBeDefined();
    expect(heardBy(plain, { by, atMs: NOW_MS + 1_000 })).toBeDefined();
  });
});
