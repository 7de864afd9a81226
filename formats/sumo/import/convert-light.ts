/** Converts one SUMO traffic light to the description of an intersection. */

import { roundToHundredths } from '../../../protocol/arithmetic.ts';
import { checkCycleGreens } from '../../../protocol/district/cycle-greens.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import type { Lane } from '../../../protocol/district/lane.ts';
import { findOverlaps } from '../../../protocol/district/overlaps.ts';
import { streetOf } from '../../../protocol/district/queries.ts';
import { hasPair } from '../../../protocol/district/signal-rules.ts';
import type { Warning } from '../../import/imported-district.ts';
import { addNearSidePairs, addYield, withoutOpposedArrows } from '../../import/near-side-rules.ts';
import type { SumoLane, SumoNetwork } from '../network/sumo-network.ts';
import { generateAdaptiveStages } from './adaptive-stages.ts';
import {
  describeCrossing,
  findCrossingWindows,
  withCrossingLinks,
  withCrossingTimes,
} from './crossing-groups.ts';
import { buildSchedule, describeInvalidCycleGreens } from './cycle-greens.ts';
import { sanitiseId } from './ids.ts';
import { computeIntergreens } from './intergreens.ts';
import { measureUpstreamM, type Predecessors } from './internal-links.ts';
import { drivingSideOf, type Light } from './lights.ts';
import { isMetering } from './metering.ts';
import { type CheckedPhase, filterStagePhases, selectSafePhases } from './phases.ts';
import { extractGreens, type ProgramGreens } from './program-greens.ts';
import {
  type Coordination,
  findCoordination,
  findRings,
  withActuation,
  withPhaseAmbers,
} from './ring-controller.ts';
import {
  computeGroupRelations,
  type GroupedLight,
  groupSignals,
  type Pair,
  type SignalGroup,
  withoutConflicts,
} from './signal-groups.ts';
import { computeGroupTimes, type TimingOverrides } from './signal-times.ts';
import { buildStages } from './stages.ts';
import {
  findExistingTraps,
  findMaxWait,
  findOpposingPairs,
  withStatedRules,
} from './stated-rules.ts';

export interface ConvertedLight extends GroupedLight {
  /** The phases of the program that is imported. */
  readonly phases: readonly CheckedPhase[];
  readonly course: ProgramGreens;
  readonly description: Omit<Intersection, 'id' | 'node' | 'nodes'>;
  readonly isMeter: boolean;
  /** Present if the program runs actuated coordination. */
  readonly coordination: Coordination | undefined;
  /** Why the program has no green intervals, if they break a rule. */
  readonly cycleGreensProblem: string | undefined;
  /** The faults of the program, and what the import changed. */
  readonly warnings: readonly Warning[];
  /** Names the stated crossings that no vehicle green covers. */
  readonly crossingWarnings: readonly Warning[];
  /** Describes the first stated crossing whose phases are too short. */
  readonly crossingShortfall: string | undefined;
}

/** The lanes of normal edges by id, each with its index in the network file. */
type RoadLanes = ReadonlyMap<string, SumoLane & { readonly index: number }>;

export const indexLanes = ({ edges }: SumoNetwork): RoadLanes => {
  const lanes = [...edges.values()].filter(({ use }) => use === 'normal').flatMap((e) => e.lanes);
  return new Map(lanes.map((lane, index) => [lane.id, { ...lane, index }]));
};

interface Roads {
  readonly edges: SumoNetwork['edges'];
  readonly lanes: RoadLanes;
  readonly predecessors: Predecessors;
}

export const convertLight = (
  original: Light,
  roads: Roads,
  options: TimingOverrides,
): ConvertedLight => {
  const { edges } = roads;
  const checked = selectSafePhases(original);
  const { light, phases } = checked;
  const signalGroups = groupSignals(light, phases, edges);
  const pairs = computeGroupRelations(light, signalGroups, phases);
  const grouped = { light, groups: signalGroups, pairs };
  const windows = findCrossingWindows(signalGroups, phases);
  const staged = withCrossingLinks(grouped, phases, windows);
  const {
    stages,
    programs: [stepped],
    warnings,
  } = buildStages(staged, { ...checked, phases: staged.phases });
  const programs = light.programs.filter((program) => phases.some((p) => p.program === program));
  const course = extractGreens(signalGroups, phases, pairs);
  const isMeter = stepped !== undefined && isMetering(grouped, course);
  const uncovered = programs.flatMap(({ stated }) => stated?.uncovered ?? []);
  const keepsProgram = isMeter || (stepped !== undefined && uncovered.length > 0);
  const overrides = keepsProgram ? { keepsExistingTimes: true } : options;
  const rings = keepsProgram ? undefined : findRings(programs[0]);
  const originalGroups = signalGroups.map(
    (group): Group => ({
      id: group.id,
      kind: group.kind,
      ...computeGroupTimes(group, { groups: signalGroups, programs, edges, course }, overrides),
      movements: listMovements(group, programs),
    }),
  );
  const timedGroups =
    rings && options.amberS === undefined
      ? originalGroups.map((group) => withPhaseAmbers(group, rings))
      : originalGroups;
  const { conflicts, yields, merges } = pairs;
  const rules = {
    conflicts,
    yields,
    ...computeIntergreens(course, timedGroups, overrides, programs[0]?.stated),
  };
  const schedule = buildSchedule(
    { course, programs, program: stepped },
    { ...rules, groups: timedGroups },
    overrides,
  );
  const { groups, intergreensS, timetable, shortfalls } = withCrossingTimes(
    {
      ...rules,
      groups: withStatedRules({ groups: schedule.groups, yields }, schedule.timetable),
      timetable: schedule.timetable,
    },
    windows,
    stepped ? stepped.offsetS - (programs[0]?.offsetS ?? 0) : 0,
  );
  const allRules = {
    groups: rings ? groups.map((group) => withActuation(group, rings)) : groups,
    conflicts: staged.pairs.conflicts,
    yields: staged.pairs.yields,
    intergreensS,
  };
  const [problem] =
    schedule.isValid && windows.length > 0 ? checkCycleGreens(allRules, timetable) : [];
  const isValid = schedule.isValid && !problem && shortfalls.length === 0;
  const program = stepped && {
    ...stepped,
    id: sanitiseId(stepped.id),
    ...(isValid && { timetable }),
  };
  const layout = { ...allRules, stages, opposing: findOpposingPairs(grouped) };
  const relations = addNearSidePairs(
    { ...layout, drivingSide: drivingSideOf(light) },
    isValid ? [timetable] : [],
  );
  const { opposing } = relations;
  const yellowTraps = program ? findExistingTraps(opposing, stages, program) : [];
  const lanes = listIncomingLanes(groups, roads);
  const adaptive = keepsProgram
    ? []
    : listAdaptiveStages(
        { ...grouped, phases, description: { ...layout, ...relations } },
        edges,
        options,
      );
  const [x, y] = light.position;
  const description = {
    position: [roundToHundredths(x), roundToHundredths(y)] as [number, number],
    ...(keepsProgram && { control: 'fixed' as const }),
    ...(drivingSideOf(light) === 'left' && { drivingSide: 'left' as const }),
    ...allRules,
    ...relations,
    ...(yellowTraps.length > 0 && { yellowTraps }),
    ...findMaxWait(groups, timetable),
    ...(merges.length > 0 && { merges }),
    ...(lanes.length > 0 && { lanes }),
    ...(rings && { hasRings: true }),
    stages,
    ...(adaptive.length > 0 && { adaptiveStages: adaptive }),
    programs: program ? [program] : [],
  };
  // Small differences from the SUMO program matter only if its timing is to be kept. The loss of
  // the green intervals is expected if the operator sets times, but none of those concerns
  // pedestrians.
  const hasTimes = (options.amberS ?? options.redClearanceS ?? options.minGreenS) !== undefined;
  const isUnexpected = !isValid && (!hasTimes || schedule.lacksPedestrianClearance);
  const messages = [
    ...describeYellowTraps(yellowTraps),
    ...(overrides.keepsExistingTimes || isUnexpected ? schedule.messages : []),
    ...(problem ? [describeInvalidCycleGreens(problem)] : []),
  ];
  const crossings = [...uncovered.map((one) => describeCrossing(one, windows)), ...shortfalls].join(
    '; ',
  );
  const place = `${light.id} program ${stepped?.id}`;
  return {
    ...grouped,
    phases,
    description,
    course,
    isMeter,
    coordination: rings && findCoordination(groups, rings),
    cycleGreensProblem: (schedule.problem ?? problem)?.message,
    crossingShortfall: shortfalls[0],
    crossingWarnings: crossings
      ? [
          {
            place: light.id,
            message: crossings + (keepsProgram ? '; control is set to fixed' : ''),
          },
        ]
      : [],
    warnings: [
      ...checked.warnings,
      ...warnings,
      ...messages.map((message) => ({ place, message })),
    ],
  };
};

/** Returns the further stages for adaptive control, as if the `dropped` pairs did not conflict. */
export const listAdaptiveStages = (
  {
    light,
    groups,
    phases,
    description,
  }: Pick<ConvertedLight, 'light' | 'groups' | 'phases'> & {
    readonly description: Pick<
      Intersection,
      'groups' | 'conflicts' | 'yields' | 'opposing' | 'stages'
    >;
  },
  edges: SumoNetwork['edges'],
  { dropped = [], ...options }: TimingOverrides & { readonly dropped?: readonly Pair[] },
): Stage[] => {
  if (findCrossingWindows(groups, phases).length > 0) return [];
  // Ignore transition phases here. Otherwise, a permissive green that exists only during a
  // transition could be extended to a whole stage.
  const original = computeGroupRelations(light, groups, filterStagePhases(phases));
  const { stages, opposing = [] } = description;
  const inOtherLanes = opposing.filter(
    ([a, b]) => !hasPair(original.conflicts, a, b) && !hasPair(original.conflicts, b, a),
  );
  const pairs = { ...original, ...inOtherLanes.reduce(addYield, original) };
  const generated = generateAdaptiveStages(
    { light, groups, pairs: withoutConflicts(pairs, dropped) },
    stages,
    edges,
    { ...options, overlaps: findOverlaps({ ...pairs, groups: description.groups }, stages) },
  );
  return withoutOpposedArrows({ ...description, drivingSide: drivingSideOf(light) }, generated);
};

const describeYellowTraps = ([first, ...others]: readonly (readonly string[])[]): string[] => {
  if (!first) return [];
  const more =
    others.length > 0 ? ` (and ${others.length} more, under yellowTraps in the district file)` : '';
  return [
    `has a yellow trap: the permissive green of ${first[0]} ends while ${first[1]} stays green${more}; to remove it, end both in the same phase`,
  ];
};

/** Returns the incoming vehicle lanes, which the sensors monitor. */
const listIncomingLanes = (groups: readonly Group[], roads: Roads): Lane[] => {
  const movements = groups.flatMap((group) => group.movements ?? []);
  const ids = new Set(movements.map(({ from }) => from));
  const entered = new Set(movements.map(({ to }) => streetOf(to)));
  return [...ids]
    .flatMap((id) => roads.lanes.get(id) ?? [])
    .filter(({ kind }) => kind !== 'pedestrian')
    .sort((a, b) => a.index - b.index)
    .map(({ id, speedMps, lengthM }) => {
      const approach = streetOf(id);
      const upstreamM = measureUpstreamM(approach, entered, roads.predecessors);
      return {
        id,
        speedMps,
        approach,
        ...(upstreamM !== undefined && { lengthM: roundToHundredths(upstreamM + lengthM) }),
      };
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
