/**
 * Tests the map geometry: signal heads are placed on their approaches, and the map pans and zooms
 * correctly.
 */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { layOutIntersections } from '../../../simulation/traffic/intersection-layout.ts';
import type { Streets } from '../../../visualizer/model/district-view.ts';
import { toPane } from '../../../visualizer/model/geometry.ts';
import { createDemoDistrict } from '../../../visualizer/sources/districts.ts';
import {
  fitCamera,
  panCamera,
  toMapCoordinates,
  zoomCamera,
} from '../../../visualizer/views/map/camera.ts';
import { splitNodesByLine } from '../../../visualizer/views/map/partition-line.ts';
import { buildMapScene } from '../../../visualizer/views/map/scene.ts';

const side = ({ x, y }: { x: number; y: number }) =>
  Math.abs(x) > Math.abs(y) ? (x > 0 ? 'E' : 'W') : y > 0 ? 'N' : 'S';

const heads = ({ intersections, links }: Streets, id: string) => {
  const crossing = layOutIntersections(intersections, links).find((one) => one.id === id);
  return (crossing?.heads ?? [])
    .filter(({ hasUnknownApproach }) => !hasUnknownApproach)
    .map(({ group, towards, lane }) => `${group} ${side(towards)}${lane}`)
    .sort();
};

test('signal groups named after compass directions are placed on the streets in those directions', () => {
  expect(heads(createDistrict(9), 'x5')).toEqual(['EW E0', 'EW W0', 'NS N0', 'NS S0']);
});

test('the lanes of an approach are ordered left, straight, right from the centre line to the kerb', () => {
  const labels = heads(createDemoDistrict('arterial'), 'a1');
  expect(labels.filter((head) => head.startsWith('W-'))).toEqual(['W-l W0', 'W-r W2', 'W-s W1']);
  expect(labels).toContain('N-ped N0');
});

test.each(['arterial', 'shared'] as const)('every signal group of %s has a signal head', (name) => {
  const { intersections, links } = createDemoDistrict(name);
  for (const crossing of layOutIntersections(intersections, links)) {
    const groups = intersections.find(({ id }) => id === crossing.id)?.groups ?? [];
    const shown = new Set(crossing.heads.map(({ group }) => group));
    expect(groups.map(({ id }) => id).filter((id) => !shown.has(id))).toEqual([]);
  }
});

const size = { width: 800, height: 600 };

test('the point under the pointer stays fixed while the map zooms', () => {
  const camera = { at: { x: 40, y: -10 }, scale: 0.7 };
  const pixel = { x: 123, y: 456 };
  const before = toMapCoordinates(camera, size, pixel);
  const after = toMapCoordinates(zoomCamera(camera, size, pixel, 2.5), size, pixel);
  expect(after.x).toBeCloseTo(before.x);
  expect(after.y).toBeCloseTo(before.y);
});

test('a dragged point follows the pointer, and north is up', () => {
  const camera = { at: { x: 0, y: 0 }, scale: 2 };
  const point = { x: 10, y: 10 };
  const [was, is] = [camera, panCamera(camera, 30, 20)].map((one) => toPane(one, size, point));
  expect([is!.x - was!.x, is!.y - was!.y]).toEqual([30, 20]);
  expect(was!.y).toBeLessThan(size.height / 2);
});

test('the fitted map shows all intersections with a margin', () => {
  const { layouts, blockM } = buildMapScene(createDistrict(200));
  const camera = fitCamera(
    layouts.map(({ at }) => at),
    size,
    blockM / 2,
  );
  for (const { at } of layouts) {
    const { x, y } = toPane(camera, size, at);
    expect(x > 20 && y > 20 && x < size.width - 20 && y < size.height - 20).toBe(true);
  }
});

test('a line across the map separates the nodes on its two sides', () => {
  const scene = buildMapScene(createDistrict(4, { shape: 'line' }));
  const camera = fitCamera(
    scene.layouts.map(({ at }) => at),
    size,
    100,
  );
  const line = [
    { x: 400, y: 0 },
    { x: 400, y: 600 },
  ] as const;
  const sides = splitNodesByLine(scene, { camera, size }, line).map((nodes) => nodes.join(' '));
  expect(sides.sort()).toEqual(['n1 n2', 'n3 n4']);
});
