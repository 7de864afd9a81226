/**
 * Finds out whether vehicles pass two signals of one intersection in a row. Its timing then holds a
 * green wave between them, which no link describes.
 */
import { memoise } from '../memoise.ts';
import type { Intersection } from './district.ts';
import { listRoutes, recoverGeometry } from './movement-geometry.ts';
import { streetOf } from './queries.ts';

const listStreetRoutes = ({ groups }: Intersection) =>
  listRoutes(groups.filter(({ kind }) => kind !== 'pedestrian')).map(({ from, to }) => ({
    from: streetOf(from),
    to: streetOf(to),
  }));

/** True if one movement ends on a street of the same name as that on which another begins. */
const continuesOnSameStreet = (intersection: Intersection): boolean => {
  const routes = listStreetRoutes(intersection);
  const entered = new Set(routes.map(({ to }) => to));
  return routes.some(({ from }) => entered.has(from));
};

export const hasInnerStopLines = memoise((intersection: Intersection): boolean => {
  // A SUMO edge has one direction, so a shared name shows an inner stop line. Other files give both
  // directions of an arm one name, such as `a1.W`, which also names the junction.
  const routes = listStreetRoutes(intersection);
  const hasTwoWayNames = routes.some((one) =>
    routes.some(({ from, to }) => from === one.to && to === one.from),
  );
  const geometry = hasTwoWayNames ? recoverGeometry(intersection) : undefined;
  if (!geometry || geometry.isEstimated) return continuesOnSameStreet(intersection);
  return new Set(geometry.routes.map(({ junction }) => junction)).size > 1;
});
