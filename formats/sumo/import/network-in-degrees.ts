/**
 * Detects a network whose longitudes and latitudes `netconvert` has interpreted as metres. SUMO
 * loads such a network without a warning, jams immediately, and may crash.
 */
import type { Warning } from '../../import/imported-district.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';

/**
 * If the network's width and height are below this value, its coordinates are assumed to be in
 * degrees. The value is larger than any city measured in degrees, and smaller than any street
 * measured in metres.
 */
const EXTENT_M_MIN = 3;

export const checkCoordinateUnits = ({ junctions }: SumoNetwork): Warning[] => {
  // Skip internal junctions: they are offset from the junction centre by the lane width, in metres.
  const [first, ...others] = junctions.filter(({ type }) => type !== 'internal');
  const [x0, y0] = first?.position ?? [0, 0];
  const isNear = others.every(({ position: [x, y] }) => Math.hypot(x - x0, y - y0) < EXTENT_M_MIN);
  if (others.length === 0 || !isNear) return [];
  const message =
    `all junctions are within ${EXTENT_M_MIN} m of each other; if the coordinates are in degrees, ` +
    'rebuild the network with netconvert --proj.utm';
  return [{ place: 'the network', message }];
};
