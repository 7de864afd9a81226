/**
 * Tests the arrival forecasts that districts exchange for vehicles that cross a district border.
 */
import { describe, expect, test } from 'vitest';
import { BorderForecasts } from '../../../integrations/nats/border-forecasts.ts';
import { bytesOf } from '../../../integrations/nats/messages.ts';
import type { Border } from '../../../protocol/district/district.ts';
import { town } from '../../../simulation/district/town.ts';

/**
 * The east district contains x1 and x2. A two-way street connects x1 to y1 in the west district, a
 * one-way street leads from y2 to x2, and another leads from x1 to the south district.
 */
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

/** Builds a forecast message as it is sent between districts. */
const told = (intersection: string, ...streets: ReturnType<typeof leaves>[]) => ({
  atMs: NOW_MS,
  intersection,
  streets,
});

describe('outgoing border forecasts', () => {
  test('each neighbouring district receives only the vehicles on streets that lead to it', () => {
    const streets = [leaves('x2', 1), leaves('y1', 2, 4), leaves('z1', 3)];
    expect(inTheEast().tell({ intersection: 'x1', streets }, NOW_MS)).toEqual([
      { district: 'west', message: told('x1', leaves('y1', 2, 4)) },
      { district: 'south', message: told('x1', leaves('z1', 3)) },
    ]);
  });

  test('an empty forecast is sent only once after the last vehicle', () => {
    const east = inTheEast();
    const none = { intersection: 'x1', streets: [leaves('x2', 1)] };
    expect(east.tell(none, NOW_MS)).toEqual([]);
    east.tell({ intersection: 'x1', streets: [leaves('y1', 2)] }, NOW_MS);
    expect(east.tell(none, NOW_MS)).toEqual([{ district: 'west', message: told('x1') }]);
    expect(east.tell(none, NOW_MS)).toEqual([]);
  });

  test('a received forecast is not echoed back to its sender', () => {
    const heard = inTheEast().hear(bytesOf(told('y1', leaves('x1', 2))), 'west', NOW_MS);
    expect(heard).toBeDefined();
    expect(heard && inTheEast().tell(heard, NOW_MS)).toEqual([]);
  });
});

describe('a forecast from another district', () => {
  const heardBy = (message: object, { by = inTheEast(), from = 'west', atMs = NOW_MS } = {}) =>
    by.hear(bytesOf(message), from, atMs);
  const plain = told('y1', leaves('x1', 2, 4));

  test('is converted to an arrivals.forecast event that marks no street as full', () => {
    expect(heardBy(plain)).toEqual({
      type: 'arrivals.forecast',
      intersection: 'y1',
      full: [],
      streets: [leaves('x1', 2, 4)],
    });
    expect(heardBy({ ...plain, full: ['x1'] })).toMatchObject({ full: [] });
  });

  test.each([
    ['is more than five seconds old', plain, { atMs: NOW_MS + 5_001 }],
    ['has a timestamp more than five seconds in the future', plain, { atMs: NOW_MS - 5_001 }],
    ['comes from a district that shares no border', plain, { from: 'north' }],
    ['refers to an intersection of a third district', plain, { from: 'south' }],
    ['refers to a local intersection', told('x2', leaves('x1', 2)), {}],
    ['has a negative departure time', { ...plain, streets: [{ to: 'x1', departS: [-1] }] }, {}],
    [
      'exceeds the vehicle limit for one street',
      told('y1', leaves('x1', ...Array.from({ length: 65 }, () => 1))),
      {},
    ],
    ['exceeds the message size limit', { ...plain, more: 'x'.repeat(20_000) }, {}],
  ])('is dropped if it %s', (_, message, how) => {
    expect(heardBy(message, how)).toBeUndefined();
  });

  test('is dropped if it is not valid JSON', () => {
    expect(inTheEast().hear(new Uint8Array([123, 0, 255]), 'west', NOW_MS)).toBeUndefined();
  });

  test('applies only to streets that lead from the sender’s intersection into this district', () => {
    const streets = [leaves('x2', 1), leaves('x1', 2)];
    expect(heardBy(told('y1', ...streets))?.streets).toEqual([leaves('x1', 2)]);
  });

  test('is rate limited per district, so a flood does not block other districts', () => {
    const by = new BorderForecasts({
      intersections,
      borders: [...borders, { from: 'z1', to: 'x1', ...street, district: 'south' }],
    });
    const flood = Array.from({ length: 1_000 }, () => heardBy(plain, { by }));
    // The limit is four messages per second for each of the two western intersections with a street
    // into this district.
    expect(flood.filter((one) => one !== undefined)).toHaveLength(8);
    const other = told('z1', leaves('x1', 3));
    expect(heardBy(other, { by, from: 'south' })).toBeDefined();
    expect(heardBy(plain, { by, atMs: NOW_MS + 1_000 })).toBeDefined();
  });
});
