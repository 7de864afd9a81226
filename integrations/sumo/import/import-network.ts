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
  type Import,
  importedDistrict,
  type Named,
  type Warning,
} from '../../../runtime/import/imported-district.ts';
import { NetworkError, type SumoLane, type SumoNetwork } from '../sumo-network.ts';
import { adaptiveStages } from './adaptive-stages.ts';
import { type Light, lightsOf } from './lights.ts';
import { degreesWarnings } from './network-in-degrees.ts';
import { phasesInForce, stagePhases } from './phases.ts';
import { groupSignals, pairGroups, type SignalGroup } from './signal-groups.ts';
import { signalNumbers } from './signal-numbers.ts';
import { type TimesWanted, timesOf } from './signal-times.ts';
import { stagesOf } from './stages.ts';
import { type Served, streetsBetween } from './streets.ts';
import { courseOf, filedTimesOf, withTimetable } from './timetable.ts';

export interface ImportOptions extends TimesWanted, Named {
  /**
   * Whether signal groups are numbered as in the network: by NEMA phase, or else by link index
   * starting at 1. The numbers are used in files, not by nodes.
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
export const importNetwork = (network: SumoNetwork, options: ImportOptions): Import => {
  const { lights, warnings } = lightsOf(network);
  if (lights.length === 0) throw new NetworkError(noLight(warnings));
  warnings.unshift(...degreesWarnings(network));
  const { lightsMax = INTERSECTIONS_MAX } = options;
  if (lights.length > lightsMax) {
    const whole = lightsMax === INTERSECTIONS_MAX ? 'district' : 'city';
    throw new NetworkError(
      `the network has ${lights.length} traffic lights, but a ${whole} may have at most ${lightsMax}; ` +
        'crop it with netconvert --keep-edges.in-boundary',
    );
  }
  const ids = plainIds(lights.map(({ id }) => id));
  const served: Served[] = [];
  const roads = { edges: network.edges, lanes: lanesIn(network) };
  const intersections = lights.map((light, k) => {
    const id = ids[k] ?? light.id;
    if (id !== light.id) warnings.push({ place: light.id, message: `is renamed to ${id}` });
    const made = intersectionOf(light, roads, options);
    served.push({ id, light: light.id, groups: made.groups });
    warnings.push(...made.warnings);
    const { description, groups } = made;
    const numbers = options.isNumbered ? signalNumbers(light, groups) : [];
    return {
      id,
      node: `n${k + 1}`,
      ...description,
      groups: description.groups.map((group, g) => numberedGroup(group, numbers[g])),
    };
  });
  const links = streetsBetween(served, network);
  const district = importedDistrict(options, { intersections, links });
  return { district, warnings };
};

const numberedGroup = ({ id, kind, ...rest }: Group, number: number | undefined) => ({
  id,
  kind,
  ...(number !== undefined && { number }),
  ...rest,
});

const noLight = ([first, ...others]: readonly Warning[]): string => {
  if (!first) return 'no traffic light controls a movement';
  const more = others.length > 0 ? ` (and ${others.length} more warnings)` : '';
  return `no traffic light can be imported: ${first.place} ${first.message}${more}`;
};

interface Made {
  readonly description: Omit<Intersection, 'id' | 'node' | 'nodes'>;
  readonly groups: readonly SignalGroup[];
  readonly warnings: readonly Warning[];
}

/** The lanes of normal edges by id, each with its index in the network file. */
type RoadLanes = ReadonlyMap<string, SumoLane & { readonly index: number }>;

const lanesIn = ({ edges }: SumoNetwork): RoadLanes => {
  const lanes = [...edges.values()].filter(({ use }) => use === 'normal').flatMap((e) => e.lanes);
  return new Map(lanes.map((lane, index) => [lane.id, { ...lane, index }]));
};

interface Roads {
  readonly edges: SumoNetwork['edges'];
  readonly lanes: RoadLanes;
}

const intersectionOf = (light: Light, roads: Roads, wanted: TimesWanted): Made => {
  const { edges } = roads;
  const judged = phasesInForce(light);
  const { phases, warnings } = judged;
  const signalGroups = groupSignals(light, phases, edges);
  const pairs = pairGroups(light, signalGroups, phases);
  const staging = stagesOf({ light, groups: signalGroups, pairs }, judged);
  const [x, y] = light.position;
  const programs = light.programs.filter((program) => phases.some((p) => p.program === program));
  const course = courseOf(signalGroups, phases, pairs);
  const timed = signalGroups.map(
    (group): Group => ({
      id: group.id,
      kind: group.kind,
      ...timesOf(group, { programs, edges, filed: filedTimesOf(course, group.id) }, wanted),
      movements: movementsOf(group, programs),
    }),
  );
  const run = withTimetable(
    { course, pairs, programs, light: light.id },
    { groups: timed, programs: staging.programs },
    wanted,
  );
  const { groups } = run;
  const lanes = lanesOf(groups, roads.lanes);
  // Ignore transition phases: a group that is permissive only in a transition must not be
  // permissive for a whole stage.
  const lasting = pairGroups(light, signalGroups, stagePhases(phases));
  const adaptive = adaptiveStages(
    { light, groups: signalGroups, pairs: lasting },
    staging.stages,
    edges,
  );
  const description = {
    position: [rounded(x), rounded(y)] as [number, number],
    groups,
    conflicts: pairs.conflicts,
    yields: pairs.yields,
    ...(pairs.merges.length > 0 && { merges: pairs.merges }),
    ...(lanes.length > 0 && { lanes }),
    stages: staging.stages,
    ...(adaptive.length > 0 && { adaptiveStages: adaptive }),
    programs: run.programs.map((program) => ({ ...program, id: plain(program.id) })),
  };
  return {
    description,
    groups: signalGroups,
    warnings: [...warnings, ...staging.warnings, ...run.warnings],
  };
};

/** Returns the incoming vehicle lanes, which the sensors monitor. */
const lanesOf = (groups: readonly Group[], roads: RoadLanes): Lane[] => {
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
      return { id, speedMps, approach, ...(isInside && { lengthM: rounded(lengthM) }) };
    });
};

const movementsOf = ({ signals }: SignalGroup, programs: Light['programs']) =>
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

const plain = (id: string): string =>
  id
    .trim()
    .replaceAll(/[\s/\\\p{Cc}]+/gu, '_')
    .replace(/^(__proto__|\.\.?)$/, '_') || '_';

/** Returns unique ids without forbidden characters. SUMO's ids are kept wherever possible. */
const plainIds = (ids: readonly string[]): string[] => {
  const taken = new Set<string>();
  return ids.map((id) => {
    const short = plain(id).slice(0, ID_CHARACTERS_MAX);
    let free = short;
    for (let k = 2; taken.has(free); k++) {
      free = `${short.slice(0, ID_CHARACTERS_MAX - `${k}`.length - 1)}~${k}`;
    }
    taken.add(free);
    return free;
  });
};

const rounded = (metres: number): number => Math.round(metres * 100) / 100;
