/**
 * Matches a district to a SUMO network by assigning a signal group to each link index of each
 * traffic light. One intersection may have several traffic lights, for example where one controller
 * serves both sides of a motorway.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import { extractLights, type Light, type Signal } from '../import/lights.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import type { SignalHead } from '../signal-heads.ts';
import { createSignalFinder } from './signal-links.ts';

/** A traffic light of the network, and the intersection that controls it. */
export interface FittedLight {
  readonly intersection: Intersection;
  readonly light: Light;
  /**
   * The signal heads, keyed by link index. The entry is undefined for an unsignalised turn, which
   * always has a permissive green.
   */
  readonly heads: ReadonlyMap<number, SignalHead | undefined>;
}

export interface DistrictMatch {
  readonly lights: readonly FittedLight[];
  /** Warnings about elements that exist only in the district or only in the network. */
  readonly warnings: readonly Warning[];
}

export const fitDistrict = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
): DistrictMatch => {
  const lightsById = new Map(extractLights(network).lights.map((light) => [light.id, light]));
  const findSignals = createSignalFinder(network);
  const fitted = new Map<string, FittedLight>();
  const warnings: Warning[] = [];
  for (const intersection of intersections) {
    const { id: location, groups } = intersection;
    const headsByLight = new Map<Light, Map<number, SignalHead>>();
    const missing: string[] = [];
    for (const { id: group, kind, movements = [] } of groups) {
      for (const movement of movements) {
        const signals = findSignals(movement);
        if (signals.length === 0)
          missing.push(`${group} (${streetOf(movement.from)} → ${movement.to})`);
        for (const { light: id, link } of signals) {
          const light = lightsById.get(id);
          if (!light) continue;
          const heads = headsByLight.get(light) ?? new Map<number, SignalHead>();
          const mayTurn = movement.stopThenTurn === true && heads.get(link)?.mayTurn !== false;
          headsByLight.set(light, heads.set(link, { group, kind, mayTurn, hasPriority: false }));
        }
      }
    }
    if (headsByLight.size === 0)
      warnings.push({ place: location, message: 'has no traffic light in the network' });
    else if (missing.length > 0) {
      warnings.push({
        place: location,
        message: `the network has no connection for ${formatList([...new Set(missing)])}`,
      });
    }
    for (const [light, heads] of headsByLight) {
      const other = fitted.get(light.id)?.intersection.id;
      if (other === undefined) {
        const rest = assignUncontrolledLinks(light, heads);
        warnings.push(...rest.warnings);
        fitted.set(light.id, { intersection, light, heads: new Map([...heads, ...rest.heads]) });
      } else
        warnings.push({
          place: location,
          message: `traffic light ${light.id} is already assigned to ${other}`,
        });
    }
  }
  for (const location of lightsById.keys()) {
    const message =
      'no intersection of the district matches this traffic light; SUMO keeps its program';
    if (!fitted.has(location)) warnings.push({ place: location, message });
  }
  return { lights: [...fitted.values()], warnings };
};

/**
 * Handles the links that no signal group controls. A link that yields to all its foes needs no
 * signal head. Every other link is assigned the signal head of a link that starts on the same edge.
 */
const assignUncontrolledLinks = (light: Light, heads: ReadonlyMap<number, SignalHead>) => {
  const rest = new Map<number, SignalHead | undefined>();
  const warnings: Warning[] = [];
  for (const signal of light.signals.filter(({ link }) => !heads.has(link))) {
    const adjacent = yieldsToAll(light, signal)
      ? undefined
      : findAdjacentHead(light, signal, heads);
    rest.set(signal.link, adjacent);
    const [{ from = '?', to = '?' } = {}] = signal.movements;
    const behaviour = adjacent ? `follows the signal of ${adjacent.group}` : 'always yields';
    const message = `no signal group controls ${from} → ${to}: it ${behaviour}`;
    warnings.push({ place: light.id, message });
  }
  return { heads: rest, warnings };
};

const yieldsToAll = ({ signals, relation }: Light, { link }: Signal): boolean =>
  signals.every((other) => {
    const { isFoe, mustYield } = relation(link, other.link);
    return !isFoe || (mustYield && !relation(other.link, link).mustYield);
  });

/**
 * Returns the signal head of another link that starts on the same edge, preferring the straight
 * movement.
 */
const findAdjacentHead = (
  { signals }: Light,
  { movements }: Signal,
  heads: ReadonlyMap<number, SignalHead>,
): SignalHead | undefined => {
  const fromEdges = movements.map(({ from }) => from);
  const adjacent = signals.filter(
    (one) => heads.has(one.link) && one.movements.some(({ from }) => fromEdges.includes(from)),
  );
  const straight = adjacent.find((one) => one.movements.some(({ direction }) => direction === 's'));
  return heads.get((straight ?? adjacent[0])?.link ?? -1);
};
