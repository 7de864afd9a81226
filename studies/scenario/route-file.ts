/** Formats routes as SUMO flows with random arrivals, so that each seed has its own traffic. */
import { memoise } from '../../protocol/memoise.ts';
import type { Route } from './demand.ts';
import type { Road } from './layout.ts';
import type { EdgesOf } from './road-edges.ts';
import { formatDocument, formatElement } from './xml-elements.ts';

export const HOUR_S = 3600;
/**
 * A flow departs with a probability in each second, which is close to a Poisson process only if the
 * flow is small. SUMO's own Poisson flows cannot be used: version 1.15 hangs at one vehicle per hour.
 */
const FLOW_VPH_MAX = 360;

/**
 * Lengths with gaps are Synchro's 25 and 45 feet. `tau` and `sigma` make a queue of cars discharge
 * at about 1,900 vehicles per hour and lane. Drivers on city streets do not keep right.
 */
const DRIVER = { minGap: 2.5, tau: 1.25, sigma: 0.2, speedDev: 0.05, lcKeepRight: 0 };
/**
 * A yielding driver needs no margin beyond the gap in which the turn is safe, and does not dawdle in
 * it. SUMO's `impatience` would add capacity too, but by making oncoming traffic brake.
 */
const GAP_ACCEPTANCE = { jmTimegapMinor: 0, jmSigmaMinor: 0 };
const VEHICLE_TYPES = [
  { id: 'car', vClass: 'passenger', length: 5.1, ...DRIVER, ...GAP_ACCEPTANCE },
  { id: 'heavy', vClass: 'truck', length: 11.2, ...DRIVER, ...GAP_ACCEPTANCE },
];

export const formatRouteFile = (
  routes: readonly Route[],
  edgesOf: EdgesOf,
  durationS = HOUR_S,
): string => {
  const formatEdges = memoise((road: Road) =>
    edgesOf(road)
      .all.map(({ id }) => id)
      .join(' '),
  );
  const flows = routes.flatMap(({ turns, isHeavy, volumeVph }, k) => {
    const { node, key } = turns[0].column;
    const id = `${node}-${key.toUpperCase()}-${k}`;
    const { to } = turns.at(-1) ?? turns[0];
    const exit = edgesOf(to).first;
    const edges = [...turns.map(({ from }) => formatEdges(from)), exit.id].join(' ');
    const parts = Math.ceil(volumeVph / FLOW_VPH_MAX);
    return [
      formatElement('route', { id, edges }),
      ...Array.from({ length: parts }, (_, part) =>
        formatElement('flow', {
          id: `${id}-${part}`,
          route: id,
          type: isHeavy ? 'heavy' : 'car',
          begin: 0,
          end: durationS,
          probability: (volumeVph / parts / HOUR_S).toPrecision(5),
          departLane: 'best',
          departSpeed: 'max',
          // A vehicle that leaves between two signals must not wait at the second.
          arrivalPos: to.lanes.length > 0 ? exit.lengthM / 2 : undefined,
        }),
      ),
    ];
  });
  const types = VEHICLE_TYPES.map((type) => formatElement('vType', type));
  return formatDocument('routes', [...types, ...flows]);
};
