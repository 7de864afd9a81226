/**
 * Notices a network whose longitudes and latitudes netconvert has taken for metres. SUMO loads it
 * without a word, jams at once, and may crash.
 */
import type { Warning } from '../../../runtime/import/imported-district.ts';
import type { SumoNetwork } from '../sumo-network.ts';

/** No city spans so many degrees, and no street is so short. */
const SPAN_M = 3;

export const degreesWarnings = ({ junctions }: SumoNetwork): Warning[] => {
  // Places to wait within a junction lie as far from its middle as its lanes are wide.
  const [first, ...others] = junctions.filter(({ type }) => type !== 'internal');
  const [x0, y0] = first?.position ?? [0, 0];
  const isNear = others.every(({ position: [x, y] }) => Math.hypot(x - x0, y - y0) < SPAN_M);
  if (others.length === 0 || !isNear) return [];
  const message = `all junctions lie within ${SPAN_M} m; if their positions are degrees, make it again with netconvert --proj.utm`;
  return [{ place: 'the network', message }];
};
