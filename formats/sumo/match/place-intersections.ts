/** Replaces the movements of a district that names streets by the connections of a network. */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { SumoConnection, SumoNetwork } from '../network/sumo-network.ts';
import type { PlacedIntersection } from '../placed-intersection.ts';
import { type FittedLight, fitDistrict } from './fit-district.ts';
import { resolveFittedState } from './right-of-way.ts';
import { indexSignals } from './signal-links.ts';

/** Returns an intersection unchanged if it names SUMO's lanes, or has no light in the network. */
export const placeIntersections = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
): readonly PlacedIntersection[] => {
  const byStreets = intersections.filter(indexSignals(network).namesStreets);
  if (byStreets.length === 0) return intersections;
  const { lights } = fitDistrict(byStreets, network);
  return intersections.map((intersection) => {
    const fitted = lights.find((one) => one.intersection === intersection);
    return fitted ? place(fitted) : intersection;
  });
};

const fromLaneOf = ({ from, fromLane }: SumoConnection): string => `${from}_${fromLane}`;

const place = (fitted: FittedLight): PlacedIntersection => {
  const { intersection, light, heads } = fitted;
  // SUMO runs the last program. An unused one may allow turns on red that the baseline lacks.
  const states = light.programs.at(-1)?.phases.map(({ state }) => state) ?? [];
  const listMovements = (group: string) =>
    light.signals
      .filter(({ link }) => heads.get(link)?.group === group)
      .flatMap(({ link, movements }) =>
        movements.map((connection) => ({
          link,
          from: fromLaneOf(connection),
          to: `${connection.to}_${connection.toLane}`,
          direction: connection.direction,
          // Turning on red is a rule of the street, which the scenario states in its program.
          stopThenTurn: heads.get(link)?.mayTurn || states.some((state) => state[link] === 's'),
        })),
      );
  const groups = intersection.groups.map((one) => ({ ...one, movements: listMovements(one.id) }));
  const completeState = (state: string) => resolveFittedState(fitted, state).state;
  return { ...intersection, groups, completeState, laneNames: nameLanes(fitted) };
};

/**
 * Pairs the lanes of each turn from the kerb. If the network has more lanes than the district, the
 * further ones share the last name, like loops that are wired in parallel.
 */
export const nameLanes = ({ intersection, light, movements }: FittedLight): Map<string, string> => {
  const order = (intersection.lanes ?? []).map(({ id }) => id);
  const connections = light.signals
    .flatMap((signal) => signal.movements.map((one) => ({ ...one, link: signal.link })))
    .sort(
      (a, b) =>
        Number(b.direction === 's') - Number(a.direction === 's') || a.fromLane - b.fromLane,
    );
  const names = new Map<string, string>();
  for (const turn of Map.groupBy(connections, ({ from, to }) => `${from} ${to}`).values()) {
    const lanes = [...new Set(turn.map(fromLaneOf))];
    const own = turn
      .flatMap(({ link }) => movements.get(link) ?? [])
      .map(({ from }) => from)
      .sort((a, b) => order.indexOf(a) - order.indexOf(b));
    const candidates = [...new Set(own)];
    for (const [k, lane] of lanes.entries()) {
      const name = candidates[k] ?? candidates.at(-1);
      if (name !== undefined && !names.has(lane)) names.set(lane, name);
    }
  }
  return names;
};
