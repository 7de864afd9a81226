/** Tests that the import measures a link of two edges between the junctions of one traffic light. */
import { expect, test } from 'vitest';
import { importText } from '../read-fixture.ts';
import { buildNetwork } from './network-sketch.ts';

test.each([
  ['continues an exit of its own light has the length of both', ['E-out-0'], 200],
  ['two streets feed is no internal link', ['E-out-0', 'S-out-2'], undefined],
  ['starts elsewhere is no internal link', [], undefined],
])('an approach that %s', async (_, feeding, lengthM) => {
  const xml = buildNetwork({
    links: ['W>E s A', 'W>E s B', 'N>S s A'],
    foes: ['2>0'],
    program: '30 GGr, 3 yyr, 30 rrG, 3 rry',
  });
  const connections = feeding.map(
    (from) => `<connection from="${from}" to="W-in-B" fromLane="0" toLane="0" dir="s"/>`,
  );
  const { district } = await importText(xml.replace('</net>', `${connections.join('')}</net>`));
  const lanes = district.intersections[0]?.lanes?.filter(({ id }) => id === 'W-in-B_0');
  expect(lanes?.map((lane) => lane.lengthM)).toEqual([lengthM]);
});
