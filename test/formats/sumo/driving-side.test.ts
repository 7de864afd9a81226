/** How the tags of a map and the user's choice decide the driving side. */
import { expect, test } from 'vitest';
import { countSideTag, decideSide, type SideTags } from '../../../formats/sumo/driving-side.ts';

const road = (side?: string) => ({ highway: 'primary', ...(side && { driving_side: side }) });
const driveway = { highway: 'service', driving_side: 'left' };
const boundary = (side: string) => ({ boundary: 'administrative', driving_side: side });

test.each([
  ['no tag', [road()], undefined, 'right', /no driving_side tag/],
  ['no tag and an option', [road()], 'left', 'left', undefined],
  [
    'all roads tagged',
    [road('left'), road('Left'), { highway: 'footway' }],
    undefined,
    'left',
    undefined,
  ],
  ['most roads tagged', [road('left'), road('left'), road()], undefined, 'left', /only some roads/],
  ['half of the roads tagged', [road('left'), road()], undefined, 'right', /driving_side=left/],
  ['tagged driveways beside a road', [driveway, driveway, road()], undefined, 'right', /2 of 2/],
  ['nothing but tagged driveways', [driveway, driveway], undefined, 'left', undefined],
  ['one exception in an untagged map', [road('right'), road()], undefined, 'right', /only some/],
  ['a boundary only', [road(), boundary('left')], undefined, 'left', undefined],
  [
    'roads against the boundary',
    [road('right'), road('right'), boundary('left')],
    undefined,
    'left',
    /2 of 3/,
  ],
  ['mixed roads', [road('left'), road('left'), road('right')], undefined, 'left', /1 of 3/],
  ['a border', [boundary('left'), boundary('right')], undefined, 'right', /1 of 2/],
  ['an unknown value', [road('opposite')], undefined, 'right', /driving_side=opposite/],
  ['an option against the tags', [road('left')], 'right', 'right', /driving_side=left/],
] as const)('a map with %s', (_, elements, chosen, side, doubt) => {
  const found: SideTags = { areas: [], roads: [], others: [], untaggedRoads: 0 };
  for (const tags of elements) countSideTag(found, new Map(Object.entries(tags)));
  expect(decideSide(found, chosen)).toEqual({ side, doubt: doubt && expect.stringMatching(doubt) });
});
