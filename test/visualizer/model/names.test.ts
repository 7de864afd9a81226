/** Tests that the web UI displays the intersection names from the district file. */
import { expect, test } from 'vitest';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import {
  createEmptyView,
  extractStreets,
  formatIntersection,
} from '../../../visualizer/model/district-view.ts';
import { createSnapshot, restoreView } from '../../../visualizer/model/snapshot.ts';

test('an intersection is shown with its name, even to a client that connects late', () => {
  const plain = createDistrict(2);
  const [first, second] = plain.intersections;
  if (!first || !second) throw new Error('two intersections expected');
  const named = [{ ...first, name: 'Main St / 1st' }, second];
  const district = { ...plain, numbered: { intersections: named, plans: [] } };
  const view = createEmptyView(district.name, extractStreets(district));
  const { streets } = restoreView(JSON.parse(JSON.stringify(createSnapshot(view))));
  expect(formatIntersection(streets, first.id)).toBe(`${first.id} Main St / 1st`);
  expect(formatIntersection(streets, second.id)).toBe(second.id);
});
