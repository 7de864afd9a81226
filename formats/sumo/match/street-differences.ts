/** Finds where a district that names streets differs from the network on which it is to run. */
import type { Problem } from '../../../protocol/assert.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { formatList } from '../../../protocol/list-text.ts';
import { problemsError } from '../../../runtime/files/json-text.ts';
import { pluralise } from '../../../runtime/pluralise.ts';
import type { Warning } from '../../import/imported-district.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import type { SumoScenario } from '../scenario.ts';
import { type FittedLight, fitDistrict } from './fit-district.ts';
import { nameLanes } from './place-intersections.ts';
import { indexSignals } from './signal-links.ts';

interface ListedFile {
  readonly file: string;
  readonly intersections: readonly Intersection[];
  /** Formats problems with their positions in the file. */
  readonly list: (problems: readonly Problem[]) => readonly string[];
}

export interface StreetComparison {
  /** The ids of the intersections that lie outside the scenario. */
  readonly absent: ReadonlySet<string>;
  /** The differences with which the district can still run. */
  readonly warnings: readonly Warning[];
}

/**
 * Ignores the intersections that name SUMO's lanes. A scenario may cover only a part of the
 * district. Throws `OperatorError` if it covers none, or if an approach would have no signal.
 */
export const compareStreets = (
  { file, intersections, list }: ListedFile,
  { network, roads }: Pick<SumoScenario, 'network' | 'roads'>,
): StreetComparison => {
  const { namesStreets, hasSignalsAt } = indexSignals(roads);
  const byStreets = intersections.filter(namesStreets);
  if (byStreets.length === 0) return { absent: new Set(), warnings: [] };
  const present = byStreets.filter(hasSignalsAt);
  const absent = byStreets.flatMap((one) => (present.includes(one) ? [] : one.id));
  const { lights, missing, warnings } = fitDistrict(present, roads);
  const problems = intersections.flatMap((intersection, k): Problem[] => {
    const { id } = intersection;
    const own = lights.filter((one) => one.intersection === intersection);
    const causes = present.includes(intersection) ? findObstacles(id, own, roads) : [];
    const unmatched = formatList(missing.get(id) ?? []);
    if (causes.length > 0 && missing.has(id))
      causes.push(`the network has no connection for ${unmatched} of ${id}`);
    const messages =
      absent.length === intersections.length
        ? [`the network has no traffic light at the junction of ${id}`]
        : causes;
    return messages.map((message) => ({ path: ['intersections', k], message }));
  });
  if (problems.length > 0) {
    const remedy = `its streets differ from those of ${network}, so create both from the same Synchro file`;
    throw problemsError(file, list(problems), remedy);
  }
  const outside = `the scenario has no traffic light for ${formatList(absent)}, and simulates only the other intersections`;
  return {
    absent: new Set(absent),
    warnings: [
      ...(absent.length > 0 ? [{ place: file, message: outside }] : []),
      ...lights.flatMap((fitted) => compareLanes(fitted, roads)),
      ...warnings,
    ],
  };
};

const describeApproach = (edge: string, { edges }: SumoNetwork): string => {
  const name = edges.get(edge)?.name;
  return name ? `${name} (edge ${edge})` : `edge ${edge}`;
};

/** Lists the reasons why an intersection cannot run on its traffic lights. */
const findObstacles = (id: string, own: readonly FittedLight[], roads: SumoNetwork): string[] => {
  const [fitted, ...others] = own;
  if (!fitted) return [`no street of ${id} matches those of its junction in the network`];
  if (others.length > 0) {
    const ids = formatList(own.map(({ light }) => light.id));
    return [`${id} has the traffic lights ${ids}; give their junctions the same \`tl\``];
  }
  const { light, movements } = fitted;
  const phases = roads.programs.findLast((one) => one.light === light.id)?.phases ?? [];
  // An approach with a stop sign has no signal in the scenario either.
  const isSignalised = (link: number) => phases.some(({ state }) => state[link] !== 'g');
  const approaches = Map.groupBy(light.signals, (signal) => signal.movements[0]?.from ?? '');
  return [...approaches]
    .filter(([, signals]) => !signals.some(({ link }) => movements.has(link)))
    .filter(([, signals]) => signals.some(({ link }) => isSignalised(link)))
    .map(([edge]) => `no signal group of ${id} controls ${describeApproach(edge, roads)}`);
};

/** Warns of each approach that has another number of lanes in the district. */
const compareLanes = (fitted: FittedLight, roads: SumoNetwork): Warning[] => {
  const { id: place, lanes = [] } = fitted.intersection;
  const approaches = Map.groupBy([...nameLanes(fitted)], ([, name]) => streetOf(name));
  return [...approaches].flatMap(([street, pairs]) => {
    const own = lanes.filter(({ id }) => streetOf(id) === street).length;
    if (own === 0 || own === pairs.length) return [];
    const approach = describeApproach(streetOf(pairs[0]?.[0] ?? ''), roads);
    const message = `${street} has ${pluralise(own, 'lane')}, but ${approach} has ${pairs.length} in the network`;
    return [{ place, message }];
  });
};
