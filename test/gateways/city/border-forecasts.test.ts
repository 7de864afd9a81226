/**
 * Tests the arrival forecasts that districts exchange for vehicles that cross a district border.
 */
import { describe, expect, test } from 'vitest';
import { BorderForecasts } from '../../../gateways/city/border-forecasts.ts';
import { encodeJson } from '../../../gateways/city/messages.ts';
import type { Border } from '../../../protocol/district/district.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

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
const { intersections } = createDistrict(2);
const createEast = () => new BorderForecasts({ intersections, borders });
const NOW_MS = Date.UTC(2026, 0, 5, 8);
const departures = (to: string, ...departS: number[]) => ({ to, departS });

/** Builds a forecast message as it is sent between districts. */
const forecast = (intersection: string, ...streets: ReturnType<typeof departures>[]) => ({
  atMs: NOW_MS,
  intersection,
  streets,
});

describe('outgoing border forecasts', () => {
  test('each neighbouring district receives only the vehicles on streets that lead to it', () => {
    const streets = [departures('x2', 1), departures('y1', 2, 4), departures('z1', 3)];
    expect(createEast().exportForecast({ intersection: 'x1', streets }, NOW_MS)).toEqual([
      { district: 'west', message: forecast('x1', departures('y1', 2, 4)) },
      { district: 'south', message: forecast('x1', departures('z1', 3)) },
    ]);
  });

  test('an empty forecast is sent only once after the last vehicle', () => {
    const east = createEast();
    const none = { intersection: 'x1', streets: [departures('x2', 1)] };
    expect(east.exportForecast(none, NOW_MS)).toEqual([]);
    east.exportForecast({ intersection: 'x1', streets: [departures('y1', 2)] }, NOW_MS);
    expect(east.exportForecast(none, NOW_MS)).toEqual([
      { district: 'west', message: forecast('x1') },
    ]);
    expect(east.exportForecast(none, NOW_MS)).toEqual([]);
  });

  test('a received forecast is not echoed back to its sender', () => {
    const received = createEast().importForecast(
      encodeJson(forecast('y1', departures('x1', 2))),
      'west',
      NOW_MS,
    );
    expect(received).toBeDefined();
    expect(received && createEast().exportForecast(received, NOW_MS)).toEqual([]);
  });
});

describe('a forecast from another district', () => {
  const receive = (message: object, { by = createEast(), from = 'west', atMs = NOW_MS } = {}) =>
    by.importForecast(encodeJson(message), from, atMs);
  const plain = forecast('y1', departures('x1', 2, 4));

  test('is converted to an arrivals.forecast event that marks no street as full', () => {
    expect(receive(plain)).toEqual({
      type: 'arrivals.forecast',
      intersection: 'y1',
      full: [],
      streets: [departures('x1', 2, 4)],
    });
    expect(receive({ ...plain, full: ['x1'] })).toMatchObject({ full: [] });
  });

  test.each([
    ['is more than five seconds old', plain, { atMs: NOW_MS + 5_001 }],
    ['has a timestamp more than five seconds in the future', plain, { atMs: NOW_MS - 5_001 }],
    ['comes from a district that shares no border', plain, { from: 'north' }],
    ['refers to an intersection of a third district', plain, { from: 'south' }],
    ['refers to a local intersection', forecast('x2', departures('x1', 2)), {}],
    ['has a negative departure time', { ...plain, streets: [{ to: 'x1', departS: [-1] }] }, {}],
    [
      'exceeds the vehicle limit for one street',
      forecast('y1', departures('x1', ...Array.from({ length: 65 }, () => 1))),
      {},
    ],
    ['exceeds the message size limit', { ...plain, more: 'x'.repeat(20_000) }, {}],
  ])('is dropped if it %s', (_, message, how) => {
    expect(receive(message, how)).toBeUndefined();
  });

  test('is dropped if it is not valid JSON', () => {
    expect(
      createEast().importForecast(new Uint8Array([123, 0, 255]), 'west', NOW_MS),
    ).toBeUndefined();
  });

  test('applies only to streets that lead from the sender’s intersection into this district', () => {
    const streets = [departures('x2', 1), departures('x1', 2)];
    expect(receive(forecast('y1', ...streets))?.streets).toEqual([departures('x1', 2)]);
  });

  test('is rate limited per district, so a flood does not block other districts', () => {
    const by = new BorderForecasts({
      intersections,
      borders: [...borders, { from: 'z1', to: 'x1', ...street, district: 'south' }],
    });
    const flood = Array.from({ length: 1_000 }, () => receive(plain, { by }));
    // The rate limit is four messages per second for each of the two western intersections that
    // send traffic into this district.
    expect(flood.filter((one) => one !== undefined)).toHaveLength(8);
    const other = forecast('z1', departures('x1', 3));
    expect(receive(other, { by, from: 'south' })).toBeDefined();
    expect(receive(plain, { by, atMs: NOW_MS + 1_000 })).toBeDefined();
  });
});
