/** Descriptions of sites for the tests of `greenwave new`. */

import { COMPASS } from '../../../formats/import/group-names.ts';
import type { Description } from '../../../formats/intersection-design/description.ts';
import { designIntersection } from '../../../formats/intersection-design/design.ts';
import { createRandom } from '../../../simulation/district/random.ts';

/** Designs a site, and returns its intersection as the file states it. */
export const design = (description: Description) => {
  const result = designIntersection(description);
  const intersection = result.district.numbered?.intersections[0];
  if (!intersection) throw new Error('the district has no intersection');
  const group = (id: string) => intersection.groups.find((one) => one.id === id);
  return { ...result, intersection, group };
};

const LANES = ['1', '2', 'l/sr', 'ls/r', 'l/s/r', 'l/s/sr', 'l/l/s/s/r', 'l/ls/sr/r', 's/r', 'l/s'];

/** Returns a crossroads or T-junction with skewed arms and random lanes, crossings and speeds. */
export const createRandomJunction = (seed: number, side: string): Description => {
  const { pick } = createRandom(seed, 'junction');
  const country = pick(['US', 'DE', 'GB']);
  const layout = pick(['crossroads', 'crossroads', 't-junction']);
  const rotation = pick([0, 1, 2, 3, 4, 5, 6, 7]);
  const arms = [0, 4, 2, 6].slice(0, layout === 'crossroads' ? 4 : 3).map((step, k) => {
    const point = (rotation + step) % 8;
    const skewDeg = pick(k < 2 ? [0, 0, -10, 10] : [0, -25, -15, 15, 25]);
    return { id: COMPASS[point] ?? '', bearingDeg: (45 * point + skewDeg + 360) % 360 };
  });
  const permissions =
    country === 'GB' ? ['none', 'oncoming'] : ['none', 'oncoming', 'pedestrians', 'all'];
  const permissive = pick(permissions);
  return {
    layout,
    country,
    side,
    lanes: pick(LANES.slice(0, 8)),
    crossings: arms.map(({ id }) => pick([id, id, 'none'])).join(','),
    arm: arms.map(({ id, bearingDeg }) =>
      [
        `${id}:bearing=${bearingDeg}`,
        `speed=${pick([10, 20, 30, 45, 60])}`,
        `permissive=${pick([permissive, permissive, pick(permissions)])}`,
        ...(layout === 'crossroads' ? pick([[], [`lanes=${pick(LANES)}`]]) : []),
      ].join(','),
    ),
  };
};
