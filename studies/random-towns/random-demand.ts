/** Samples the trips and walks of a generated scenario, and formats its files. */
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import type { Random } from '../../simulation/district/random.ts';

/** Weight of fringe edges as trip origins and destinations, relative to inner edges. */
const FRINGE_FACTOR = 10;
export const OD_PAIR_COUNT = 40;
/** Maximum number of attempts to sample each origin-destination pair. */
const ATTEMPTS_MAX = 100;

interface OdPair {
  readonly from: string;
  readonly to: string;
}

/** Samples origin-destination pairs, with a higher weight for fringe edges. */
export const sampleOdPairs = ({ roads }: SumoScenario, rng: Random): readonly OdPair[] => {
  const next = new Map<string, Set<string>>();
  const entered = new Set<string>();
  const streets = [...roads.edges.values()].filter(
    ({ use, lanes }) => use === 'normal' && lanes.some(({ kind }) => kind === 'vehicle'),
  );
  const names = new Set(streets.map(({ id }) => id));
  for (const { from, to } of roads.connections) {
    if (!names.has(from) || !names.has(to)) continue;
    next.set(from, (next.get(from) ?? new Set()).add(to));
    entered.add(to);
  }
  const weightEdges = (isFringe: (id: string) => boolean) =>
    streets.flatMap(({ id }) => Array<string>(isFringe(id) ? FRINGE_FACTOR : 1).fill(id));
  const origins = weightEdges((id) => !entered.has(id));
  const destinations = weightEdges((id) => !next.has(id));
  const pairs: OdPair[] = [];
  for (let k = 0; k < OD_PAIR_COUNT * ATTEMPTS_MAX && pairs.length < OD_PAIR_COUNT; k += 1) {
    const pair = { from: rng.pick(origins), to: rng.pick(destinations) };
    if (pair.from !== pair.to && isRoutable(next, pair)) pairs.push(pair);
  }
  return pairs;
};

/**
 * True if the destination edge is reachable from the origin edge but is not its direct successor.
 */
const isRoutable = (
  next: ReadonlyMap<string, ReadonlySet<string>>,
  { from, to }: OdPair,
): boolean => {
  const seen = new Set([from]);
  for (const street of seen) for (const one of next.get(street) ?? []) seen.add(one);
  return seen.has(to) && !next.get(from)?.has(to);
};

/** An element of a route file, with its departure time. */
interface Departure {
  readonly atS: number;
  readonly xml: string;
}

/** Returns one trip for each departure time. */
export const listTrips = (pairs: readonly OdPair[], departuresS: readonly number[]): Departure[] =>
  departuresS
    .map((atS, k) => ({ atS, pair: pairs[k % pairs.length] }))
    .sort((a, b) => a.atS - b.atS)
    .map(({ atS, pair }, k) => {
      const attributes = `from="${pair?.from}" to="${pair?.to}" departLane="best" departSpeed="max"`;
      return { atS, xml: `<trip id="v${k}" depart="${atS.toFixed(1)}" ${attributes}/>` };
    });

/** Samples short walks through signalised junctions. A network without crossings gets none. */
export const sampleWalks = (
  { roads }: SumoScenario,
  { count, periodS }: { readonly count: number; readonly periodS: number },
  rng: Random,
): Departure[] => {
  if (![...roads.edges.values()].some(({ use }) => use === 'crossing')) return [];
  const turns = roads.connections.filter(
    ({ from, signal }) => signal && roads.edges.get(from)?.use === 'normal',
  );
  return Array.from({ length: count }, (_, k) => {
    const atS = rng.between(0, periodS);
    const { from, to } = rng.pick(turns);
    const attributes = `id="p${k}" depart="${atS.toFixed(1)}" departPos="-10"`;
    const walk = `<walk from="${from}" to="${to}" arrivalPos="10"/>`;
    return { atS, xml: `<person ${attributes}>${walk}</person>` };
  });
};

export const formatRoutes = (departures: readonly Departure[]): string => {
  const lines = departures.toSorted((a, b) => a.atS - b.atS).map(({ xml }) => `  ${xml}\n`);
  return `<routes>\n${lines.join('')}</routes>\n`;
};

export const formatConfiguration = (name: string, endS: number): string => `<configuration>
  <net-file value="${name}.net.xml"/>
  <route-files value="${name}.rou.xml"/>
  <begin value="0"/>
  <end value="${endS}"/>
</configuration>
`;
