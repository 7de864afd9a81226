/** Tests that the web UI displays the intersection names from the district file. */
import { expect, test } from 'vitest';
import { town } from '../../../simulation/district/town.ts';
import { emptyView, placeOf, streetsOf } from '../../../visualizer/model/district-view.ts';
import { snapshotOf, viewOf } from '../../../visualizer/model/snapshot.ts';

test('an intersection is shown with its name, even to a client that connects late', () => {
  const plain = town(2);
  const [first, second] = plain.intersections;
  if (!first || !second) throw new Error('two intersections expected');
  const named = [{ ...first, name: 'Main St / 1st' }, second];
  const district = { ...plain, numbered: { intersections: named, plans: [] } };
  const view = emptyView(district.name, streetsOf(district));
  const { streets } = viewOf(JSON.parse(JSON.stringify(snapshotOf(view))));
  expect(placeOf(streets, first.id)).toBe(`${first.id} Main St / 1st`);
  expect(placeOf(streets, second.id)).toBe(second.id);
});
