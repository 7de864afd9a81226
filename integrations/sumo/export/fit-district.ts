/**
 * Matches a district to a SUMO network by assigning a signal group to each link index of each
 * traffic light. One intersection may have several traffic lights, for example where one controller
 * serves both sides of a motorway.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { type Light, lightsOf, type Signal } from '../import/lights.ts';
import type { Head } from '../signal-heads.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import { signalPlaces } from './signal-places.ts';

/** A traffic light of the network, and the intersection that controls it. */
export interface FittedLight {
  readonly intersection: Intersection;
  readonly light: Light;
  /**
   * Signal heads by link index. The value is undefined for an unsignalised turn, which is always
   * permissive.
   */
  readonly heads: ReadonlyMap<number, Head | undefined>;
}

export interface Fit {
  readonly lights: readonly FittedLight[];
  /** Warnings about elements that exist only in the district or only in the network. */
  readonly warnings: readonly Warning[];
}

export const fitDistrict = (intersections: readonly Intersection[], network: SumoNetwork): Fit => {
  const known = new Map(lightsOf(network).lights.map((light) => [light.id, light]));
  const placesOf = signalPlaces(network);
  const fitted = new Map<string, FittedLight>();
  const warnings: Warning[] = [];
  for (const intersection of intersections) {
    const { id: place, groups } = intersection;
    const found = new Map<Light, Map<number, Head>>();
    const missing: string[] = [];
    for (const { id: group, kind, movements = [] } of groups) {
      for (const movement of movements) {
        const places = placesOf(movement);
        if (places.length === 0) missing.push(`${group} (${movement.from} → ${movement.to})`);
        for (const { light: id, link } of places) {
          const light = known.get(id);
          if (!light) continue;
          const heads = found.get(light) ?? new Map<number, Head>();
          const mayTurn = movement.stopThenTurn === true && heads.get(link)?.mayTurn !== false;
          found.set(light, heads.set(link, { group, kind, mayTurn, hasPriority: false }));
        }
      }
    }
    if (found.size === 0) warnings.push({ place, message: 'has no traffic light in the network' });
    else if (missing.length > 0) {
      warnings.push({ place, message: `the network has no connection for ${missing.join(', ')}` });
    }
    for (const [light, heads] of found) {
      const other = fitted.get(light.id)?.intersection.id;
      if (other === undefined) {
        const rest = restOf(light, heads);
        warnings.push(...rest.warnings);
        fitted.set(light.id, { intersection, light, heads: new Map([...heads, ...rest.heads]) });
      } else
        warnings.push({
          place,
          message: `traffic light ${light.id} is already assigned to ${other}`,
        });
    }
  }
  for (const place of known.keys()) {
    const message =
      'no intersection of the district matches this traffic light; SUMO keeps its program';
    if (!fitted.has(place)) warnings.push({ place, message });
  }
  return { lights: [...fitted.values()], warnings };
};

/**
 * Assigns the links that no signal group controls. A link that yields to all its foes needs no
 * signal head; any other link follows the signal of the adjacent traffic.
 */
const restOf = (light: Light, heads: ReadonlyMap<number, Head>) => {
  const rest = new Map<number, Head | undefined>();
  const warnings: Warning[] = [];
  for (const signal of light.signals.filter(({ link }) => !heads.has(link))) {
    const beside = yieldsToAll(light, signal) ? undefined : besideIt(light, signal, heads);
    rest.set(signal.link, beside);
    const [{ from = '?', to = '?' } = {}] = signal.movements;
    const shown = beside ? `follows the signal of ${beside.group}` : 'always yields';
    const message = `no signal group controls ${from} → ${to}: it ${shown}`;
    warnings.push({ place: light.id, message });
  }
  return { heads: rest, warnings };
};

const yieldsToAll = ({ signals, relation }: Light, { link }: Signal): boolean =>
  signals.every((other) => {
    const { isFoe, mustYield } = relation(link, other.link);
    return !isFoe || (mustYield && !relation(other.link, link).mustYield);
  });

/** Returns the signal head of a link from the same edge, preferring the straight movement. */
const besideIt = (
  { signals }: Light,
  { movements }: Signal,
  heads: ReadonlyMap<number, Head>,
): Head | undefined => {
  const streets = movements.map(({ from }) => from);
  const beside = signals.filter(
    (one) => heads.has(one.link) && one.movements.some(({ from }) => streets.includes(from)),
  );
  const ahead = beside.find((one) => one.movements.some(({ direction }) => direction === 's'));
  return heads.get((ahead ?? beside[0])?.link ?? -1);
};
