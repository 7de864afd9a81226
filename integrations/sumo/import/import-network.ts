/**
 * Converts a SUMO network to a district: one intersection per traffic light, with signal groups,
 * conflicts, stages and programs, plus the links between intersections. The conversion is a pure
 * function, so commands, tests and the web UI get the same district from the same network.
 *
 * The district has no plans. A network's programs rarely share a cycle length, and where they do,
 * coordination computes a better plan. The programs are kept for comparison.
 */
import {
  type Group,
  INTERSECTIONS_MAX,
  type Intersection,
} from '../../../protocol/district/district.ts';
import type { Lane } from '../../../protocol/district/lane.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import {
  buildImportedDistrict,
  type DistrictNameOptions,
  type ImportedDistrict,
  type Warning,
} from '../../../runtime/import/imported-district.ts';
import { NetworkError, type SumoLane, type SumoNetwork } from '../sumo-network.ts';
import { generateAdaptiveStages } from './adaptive-stages.ts';
import { findIntersectionLinks, type ImportedLight } from './intersection-links.ts';
import { extractLights, type Light } from './lights.ts';
import { checkCoordinateUnits } from './network-in-degrees.ts';
import { filterStagePhases, selectSafePhases } from './phases.ts';
import { computeGroupRelations, groupSignals, type SignalGroup } from './signal-groups.ts';
import { assignSignalNumbers } from './signal-numbers.ts';
import { computeGroupTimes, type TimingOverrides } from './signal-times.ts';
import { buildStages } from './stages.ts';
import { extractGreens, findChangeTimes, withTimetable } from './timetable.ts';

export interface ImportOptions extends TimingOverrides, DistrictNameOptions {
  /**
   * If true, signal groups are numbered as in the SUMO network: by NEMA phase, or otherwise by link
   * index starting at 1. The numbers appear only in files, and do not affect signal control.
   */
  readonly isNumbered?: boolean;
  /** Maximum number of traffic lights in the network. Default: the limit for one district. */
  readonly lightsMax?: number;
}

const ID_CHARACTERS_MAX = 200;

/**
 * Converts a network to a district. Throws `NetworkError` if it has no usable traffic light, or too
 * many.
 */
export const importNetwork = (network: SumoNetwork, options: ImportOptions): ImportedDistrict => {
  const { lights, warnings } = extractLights(network);
  if (lights.length === 0) throw new NetworkError(formatNoLightError(warnings));
  warnings.unshift(...checkCoordinateUnits(network));
  const { lightsMax = INTERSECTIONS_MAX } = options;
  if (lights.length > lightsMax) {
    const unit = lightsMax === INTERSECTIONS_MAX ? 'district' : 'city';
    throw new NetworkError(
      `the network has ${lights.length} traffic lights, but a ${unit} may have at most ${lightsMax}; ` +
        'crop it with netconvert --keep-edges.in-boundary',
    );
  }
  const ids = toUniqueIds(lights.map(({ id }) => id));
  const importedLights: ImportedLight[] = [];
  const roads = { edges: network.edges, lanes: indexLanes(network) };
  const intersections = lights.map((light, k) => {
    const id = ids[k] ?? light.id;
    if (id !== light.id) warnings.push({ place: light.id, message: `is renamed to ${id}` });
    const converted = convertLight(light, roads, options);
    importedLights.push({ id, light: light.id, groups: converted.groups });
    warnings.push(...converted.warnings);
    const { description, groups } = converted;
    const numbers = options.isNumbered ? assignSignalNumbers(light, groups) : [];
    return {
      id,
      node: `n${k + 1}`,
      ...description,
      groups: description.groups.map((group, g) => withGroupNumber(group, numbers[g])),
    };
  });
  const links = findIntersectionLinks(importedLights, network);
  const district = buildImportedDistrict(options, { intersections, links });
  return { district, warnings };
};

const withGroupNumber = ({ id, kind, ...rest }: Group, number: number | undefined) => ({
  id,
  kind,
  ...(number !== undefined && { number }),
  ...rest,
});

const formatNoLightError = ([first, ...others]: readonly Warning[]): string => {
  if (!first) return 'no traffic light controls a movement';
  const noun = others.length === 1 ? 'warning' : 'warnings';
  const more = others.length > 0 ? ` (and ${others.length} more ${noun})` : '';
  return `no traffic light can be imported: ${first.place} ${first.message}${more}`;
};

interface ConvertedLight {
  readonly description: Omit<Intersection, 'id' | 'node' | 'nodes'>;
  readonly groups: readonly SignalGroup[];
  readonly warnings: readonly Warning[];
}

/** The lanes of normal edges by id, each with its index in the network file. */
type RoadLanes = ReadonlyMap<string, SumoLane & { readonly index: number }>;

const indexLanes = ({ edges }: SumoNetwork): RoadLanes => {
  const lanes = [...edges.values()].filter(({ use }) => use === 'normal').flatMap((e) => e.lanes);
  return new Map(lanes.map((lane, index) => [lane.id, { ...lane, index }]));
};

interface Roads {
  readonly edges: SumoNetwork['edges'];
  readonly lanes: RoadLanes;
}

const convertLight = (light: Light, roads: Roads, overrides: TimingOverrides): ConvertedLight => {
  const { edges } = roads;
  const checked = selectSafePhases(light);
  const { phases, warnings } = checked;
  const signalGroups = groupSignals(light, phases, edges);
  const pairs = computeGroupRelations(light, signalGroups, phases);
  const staging = buildStages({ light, groups: signalGroups, pairs }, checked);
  const [x, y] = light.position;
  const programs = light.programs.filter((program) => phases.some((p) => p.program === program));
  const course = extractGreens(signalGroups, phases, pairs);
  const timedGroups = signalGroups.map(
    (group): Group => ({
      id: group.id,
      kind: group.kind,
      ...computeGroupTimes(
        group,
        { programs, edges, filed: findChangeTimes(course, group.id) },
        overrides,
      ),
      movements: listMovements(group, programs),
    }),
  );
  const scheduled = withTimetable(
    { course, pairs, programs, light: light.id },
    { groups: timedGroups, programs: staging.programs },
    overrides,
  );
  const { groups } = scheduled;
  const lanes = listIncomingLanes(groups, roads.lanes);
  // Ignore transition phases here. Otherwise, a permissive green that exists only during a
  // transition could be extended to a whole stage.
  const stagePairs = computeGroupRelations(light, signalGroups, filterStagePhases(phases));
  const adaptive = generateAdaptiveStages(
    { light, groups: signalGroups, pairs: stagePairs },
    staging.stages,
    edges,
  );
  const description = {
    position: [roundToCm(x), roundToCm(y)] as [number, number],
    groups,
    conflicts: pairs.conflicts,
    yields: pairs.yields,
    ...(pairs.merges.length > 0 && { merges: pairs.merges }),
    ...(lanes.length > 0 && { lanes }),
    stages: staging.stages,
    ...(adaptive.length > 0 && { adaptiveStages: adaptive }),
    programs: scheduled.programs.map((program) => ({ ...program, id: sanitiseId(program.id) })),
  };
  return {
    description,
    groups: signalGroups,
    warnings: [...warnings, ...staging.warnings, ...scheduled.warnings],
  };
};

/** Returns the incoming vehicle lanes, which the sensors monitor. */
const listIncomingLanes = (groups: readonly Group[], roads: RoadLanes): Lane[] => {
  const movements = groups.flatMap((group) => group.movements ?? []);
  const ids = new Set(movements.map(({ from }) => from));
  const entered = new Set(movements.map(({ to }) => streetOf(to)));
  return [...ids]
    .flatMap((id) => roads.get(id) ?? [])
    .filter(({ kind }) => kind !== 'pedestrian')
    .sort((a, b) => a.index - b.index)
    .map(({ id, speedMps, lengthM }) => {
      const approach = streetOf(id);
      const isInside = entered.has(approach);
      return { id, speedMps, approach, ...(isInside && { lengthM: roundToCm(lengthM) }) };
    });
};

const listMovements = ({ signals }: SignalGroup, programs: Light['programs']) =>
  signals.flatMap(({ link, movements }) => {
    const mayTurn = programs.some(({ phases }) => phases.some(({ state }) => state[link] === 's'));
    return movements.map(({ from, fromLane, to, toLane, direction }) => ({
      link,
      from: `${from}_${fromLane}`,
      to: `${to}_${toLane}`,
      ...(direction !== '' && { direction }),
      ...(mayTurn && { stopThenTurn: true }),
    }));
  });

const sanitiseId = (id: string): string =>
  id
    .trim()
    .replaceAll(/[\s/\\\p{Cc}]+/gu, '_')
    .replace(/^(__proto__|\.\.?)$/, '_') || '_';

/** Returns unique ids without forbidden characters. SUMO's ids are kept wherever possible. */
const toUniqueIds = (ids: readonly string[]): string[] => {
  const taken = new Set<string>();
  return ids.map((id) => {
    const truncated = sanitiseId(id).slice(0, ID_CHARACTERS_MAX);
    let candidate = truncated;
    for (let k = 2; taken.has(candidate); k++) {
      candidate = `${truncated.slice(0, ID_CHARACTERS_MAX - `${k}`.length - 1)}~${k}`;
    }
    taken.add(candidate);
    return candidate;
  });
};

const roundToCm = (metres: number): number => Math.round(metres * 100) / 100;
