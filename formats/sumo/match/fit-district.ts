/**
 * Matches a district to a SUMO network by assigning a signal group to each link index of each
 * traffic light. One intersection may have several traffic lights, for example where one controller
 * serves both sides of a motorway. Exports and runs both use this match.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { memoise } from '../../../protocol/memoise.ts';
import type { Warning } from '../../import/imported-district.ts';
import { extractLights, type Light, type Signal } from '../import/lights.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import { findLogNumbers } from '../programs/log-numbers.ts';
import type { SignalHead } from '../signal-heads.ts';
import { indexSignals, type Movement, type SignalIndex } from './signal-links.ts';

/** A traffic light of the network, and the intersection that controls it. */
export interface FittedLight {
  readonly intersection: Intersection;
  readonly light: Light;
  /**
   * The signal heads, keyed by link index. The entry is undefined for an unsignalised turn, which
   * always has a permissive green.
   */
  readonly heads: ReadonlyMap<number, SignalHead | undefined>;
  /** The district's movements, by link index. A link that no signal group names has no entry. */
  readonly movements: ReadonlyMap<number, readonly Movement[]>;
}

export interface DistrictMatch {
  readonly lights: readonly FittedLight[];
  /** Describes the movements that the network lacks, by the id of their intersection. */
  readonly missing: ReadonlyMap<string, readonly string[]>;
  /** Warnings about elements that exist only in the district or only in the network. */
  readonly warnings: readonly Warning[];
}

const indexNetwork = memoise((network: SumoNetwork) => ({
  lightsById: new Map(extractLights(network).lights.map((light) => [light.id, light])),
  signals: indexSignals(network),
}));

export const fitDistrict = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
): DistrictMatch => {
  const { lightsById, signals } = indexNetwork(network);
  const fitted = new Map<string, FittedLight>();
  const missing = new Map<string, readonly string[]>();
  const warnings: Warning[] = [];
  for (const intersection of intersections) {
    const warn = (message: string) => warnings.push({ place: intersection.id, message });
    const { linksByLight, unmatched } = matchMovements(intersection, signals);
    const own = [...linksByLight].flatMap(([id, links]) => {
      const light = lightsById.get(id);
      return light ? { light, ...links } : [];
    });
    if (unmatched.length > 0) missing.set(intersection.id, unmatched);
    if (own.length === 0) warn('has no traffic light in the network');
    else if (unmatched.length > 0)
      warn(`the network has no connection for ${formatList(unmatched)}`);
    for (const { light, heads, movements } of own) {
      const other = fitted.get(light.id)?.intersection.id;
      if (other !== undefined) {
        warn(`traffic light ${light.id} is already assigned to ${other}`);
        continue;
      }
      const rest = assignUncontrolledLinks(light, heads);
      warnings.push(...rest.warnings);
      const all = new Map([...heads, ...rest.heads]);
      fitted.set(light.id, { intersection, light, heads: all, movements });
    }
  }
  for (const location of lightsById.keys()) {
    const message =
      'no intersection of the district matches this traffic light; SUMO keeps its program';
    if (!fitted.has(location)) warnings.push({ place: location, message });
  }
  return { lights: [...fitted.values()], missing, warnings };
};

interface MatchedLinks {
  readonly heads: Map<number, SignalHead>;
  readonly movements: Map<number, Movement[]>;
}

const matchMovements = ({ groups }: Intersection, { findSignals }: SignalIndex) => {
  const linksByLight = new Map<string, MatchedLinks>();
  const unmatched = new Set<string>();
  for (const { id: group, kind, movements = [] } of groups) {
    for (const movement of movements) {
      const signals = findSignals(movement);
      // Synchro files list a U-turn for approaches that have none.
      if (signals.length === 0 && (movement.direction !== 't' || movements.length === 1))
        unmatched.add(`${group} (${streetOf(movement.from)} → ${movement.to})`);
      for (const { light, link } of signals) {
        const links = linksByLight.get(light) ?? { heads: new Map(), movements: new Map() };
        const mayTurn = movement.stopThenTurn === true && links.heads.get(link)?.mayTurn !== false;
        links.heads.set(link, { group, kind, mayTurn, hasPriority: false });
        links.movements.getOrInsert(link, []).push(movement);
        linksByLight.set(light, links);
      }
    }
  }
  return { linksByLight, unmatched: [...unmatched] };
};

/**
 * Handles the links that no signal group controls. A link whose phase the program states gets the
 * signal head of that phase. Otherwise, a link that yields to all its foes needs no signal head, and
 * every other link gets that of a link that starts on the same edge.
 */
const assignUncontrolledLinks = (light: Light, heads: ReadonlyMap<number, SignalHead>) => {
  const rest = new Map<number, SignalHead | undefined>();
  const warnings: Warning[] = [];
  const { phases = [] } = findLogNumbers(light.programs);
  const findStatedHead = ({ link }: Signal) =>
    [...heads].find(([other]) => phases[link] && phases[other] === phases[link])?.[1];
  for (const signal of light.signals.filter(({ link }) => !heads.has(link))) {
    const adjacent =
      findStatedHead(signal) ??
      (yieldsToAll(light, signal) ? undefined : findAdjacentHead(light, signal, heads));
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
