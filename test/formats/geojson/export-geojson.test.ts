/** The GeoJSON export contains a district's intersections and links at the correct coordinates. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { exportGeojson } from '../../../formats/geojson/export-geojson.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { removeFolder } from '../../remove-folder.ts';

const district = readDistrict(shippedDistrict);

interface Feature {
  readonly geometry: { readonly type: string; readonly coordinates: readonly unknown[] };
  readonly properties: Readonly<Record<string, unknown>>;
}

test('intersections are points with their groups and plans, and links are lines, in degrees', () => {
  const { text, count } = exportGeojson(district, { origin: '50, 8' });
  const { features } = JSON.parse(text) as { readonly features: readonly Feature[] };
  expect(features).toHaveLength(count);
  expect(count).toBe(district.intersections.length + district.links.length);
  const [first, second] = features;
  expect(first?.geometry).toEqual({ type: 'Point', coordinates: [8, 50] });
  expect(first?.properties).toMatchObject({
    id: 'a1',
    number: 1,
    groups: expect.arrayContaining([expect.anything()]),
    plans: [{ id: district.plans[0]?.id }],
  });
  const [from, to] = district.intersections;
  const eastM = (to?.position[0] ?? 0) - (from?.position[0] ?? 0);
  // One degree of longitude is 71.7 km at this latitude.
  expect(second?.geometry.coordinates[0]).toBeCloseTo(8 + eastM / 71_700, 4);
  expect(features.at(-1)?.geometry.type).toBe('LineString');
});

describe('with a status file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-status-'));
  afterAll(() => removeFolder(folder));
  const writeStatus = (text: string) => {
    const file = join(folder, 'now.json');
    writeFileSync(file, text);
    return { origin: '50,8', status: file };
  };
  const status = {
    nodes: [
      { node: 'n1', district: district.name, intersection: 'a1', role: 'leader' },
      { node: 'n2', district: 'elsewhere', intersection: 'a2', role: 'backup' },
    ],
    forecasts: [
      {
        intersection: 'a1',
        groups: [
          { group: 'W-s', isGreen: true },
          { group: 'W-l', isGreen: false },
        ],
      },
    ],
    alarms: [{ alarm: 'lampsLost', sinceMs: 5, nodes: ['n1'] }],
    orders: [{ intersection: 'a1', order: 'stage', of: 'main' }],
  };

  test('intersections include their green signal groups, alarms and operator orders', () => {
    const { text } = exportGeojson(district, writeStatus(JSON.stringify(status)));
    const { features } = JSON.parse(text) as { readonly features: readonly Feature[] };
    const [first, second] = features.map(({ properties }) => properties['now']);
    expect(first).toEqual({
      nodes: ['n1'],
      green: ['W-s'],
      alarms: ['n1 has no lamp driver'],
      orders: ['stage main'],
    });
    expect(second).toEqual({ nodes: [], green: [], alarms: [], orders: [] });
  });

  test.each([
    ['unrelated JSON', '{}', 'is not the output of greenwave status --json'],
    ['invalid JSON', 'group 1', ':1:1 is not valid JSON'],
    [
      'the status of another district',
      JSON.stringify({ ...status, nodes: [] }),
      'the status contains no node of arterial',
    ],
  ])('%s is rejected with the reason', (_, text, reason) => {
    expect(() => exportGeojson(district, writeStatus(text))).toThrow(reason);
  });
});

test.each([undefined, '', '50', '91,8', '50,8,3', 'north,west'])(
  'an origin of %s is rejected with a remedy',
  (origin) => {
    expect(() => exportGeojson(district, { origin })).toThrow(
      'specify the position of intersection a1',
    );
  },
);

test('an intersection that runs free has no cycle and no offset', () => {
  const plans = district.plans.map((plan) => ({
    ...plan,
    intersections: plan.intersections.map((one) => ({ ...one, offsetS: 5, free: true })),
  }));
  const { features } = JSON.parse(exportGeojson({ ...district, plans }, { origin: '50, 8' }).text);
  expect(features[0].properties.plans).toMatchObject([{ free: true, cycleS: 0, offsetS: 0 }]);
});

test('an intersection under actuated control runs free under a plan without the mark', () => {
  const intersections = district.intersections.map((one) => ({
    ...one,
    control: 'actuated' as const,
  }));
  const { text } = exportGeojson({ ...district, intersections }, { origin: '50, 8' });
  expect(JSON.parse(text).features[0].properties.plans).toMatchObject([
    { free: true, cycleS: 0, offsetS: 0 },
  ]);
});
