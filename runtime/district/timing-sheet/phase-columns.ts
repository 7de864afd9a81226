/**
 * Arranges the settings of an intersection by phase. A description has them by signal group, and a
 * phase may time several groups. Where their settings differ, the phase gets a column for each, so
 * the sheet never shows one group's amber for another.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { NumberedIntersection, Stage } from '../../../protocol/district/district.ts';
import type { PhaseSettings, Recall } from '../../../protocol/district/phase-settings.ts';
import {
  createPhaseLookup,
  hasNumberedPhases,
  listPhaseSplits,
} from '../../../protocol/district/phase-splits.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { statedIntergreenS } from '../../../protocol/district/signal-rules.ts';

type Group = NumberedIntersection['groups'][number];

export interface PhaseColumn extends PhaseSettings {
  /** Absent for a signal group that no single phase turns green. */
  readonly phase?: string;
  readonly groups: readonly string[];
  readonly maxGreenS?: number | undefined;
  readonly permissiveYellowS?: number | undefined;
  readonly redYellowS?: number | undefined;
  readonly pedestrianBufferS?: number | undefined;
  readonly leadingIntervalS?: number | undefined;
  readonly pedestrianRecall?: Recall | undefined;
}

const describeVehicles = (group: Group): Omit<PhaseColumn, 'groups'> => ({
  minGreenS: group.minGreenS,
  maxGreenS: group.maxGreenS,
  yellowS: group.amberS,
  permissiveYellowS: group.permissiveAmberS,
  allRedS: group.redClearanceS,
  redYellowS: group.redAmberS,
  passageS: group.passageS,
  recall: group.recall ?? 'none',
});

const describeCrossing = (
  group: Group,
  { pedestrianPriority }: NumberedIntersection,
): Omit<PhaseColumn, 'groups'> => {
  const recall = (group.restInWalk ?? pedestrianPriority) ? 'rest-in-walk' : 'pedestrian';
  return {
    walkS: group.minGreenS,
    pedestrianClearanceS: group.amberS,
    pedestrianBufferS: group.redClearanceS,
    leadingIntervalS: group.leadingIntervalS,
    pedestrianRecall: group.onCall && !group.recall ? 'none' : recall,
  };
};

/** Joins the signal groups that have the same settings. */
const joinEqual = (groups: readonly Group[], describe: typeof describeVehicles): PhaseColumn[] =>
  [...Map.groupBy(groups, (group) => JSON.stringify(describe(group))).values()].flatMap((same) =>
    same[0] ? { groups: same.map(({ id }) => id), ...describe(same[0]) } : [],
  );

/** Puts each kind of crossing beside a kind of vehicle signal, as a controller's phase has both. */
const buildColumns = (
  groups: readonly Group[],
  intersection: NumberedIntersection,
): PhaseColumn[] => {
  const isCrossing = ({ kind }: Group) => kind === 'pedestrian';
  const vehicles = joinEqual(
    groups.filter((group) => !isCrossing(group)),
    describeVehicles,
  );
  const crossings = joinEqual(groups.filter(isCrossing), (one) =>
    describeCrossing(one, intersection),
  );
  return Array.from({ length: Math.max(vehicles.length, crossings.length) }, (_, k) => ({
    ...vehicles[k],
    ...crossings[k],
    groups: [vehicles[k], crossings[k]].flatMap((one) => one?.groups ?? []),
  }));
};

/** Lists the phases of an intersection, and for each the signal groups that it times. */
const assignGroups = (intersection: NumberedIntersection): [string, Group[]][] => {
  const { stages, adaptiveStages = [], groups } = intersection;
  const splits = stages.map(({ id }) => ({ stage: id, splitS: 0 }));
  const phases = listPhaseSplits(intersection, { splits }).map(({ phase }) => phase);
  const phasesOf = createPhaseLookup(intersection);
  const all = [...stages, ...adaptiveStages].map((stage) => ({ stage, own: phasesOf(stage.id) }));
  const selectPhases = (isGreen: (stage: Stage) => boolean) =>
    phases.filter((phase) => all.every(({ stage, own }) => !own.includes(phase) || isGreen(stage)));
  const isNumbered = hasNumberedPhases(intersection);
  const findPhases = ({ id, number }: Group): string[] => {
    const green = selectPhases((stage) => greenGroupsOf(stage).includes(id));
    if (!isNumbered) return green;
    // Stages do not tell two phases apart that always run together, but the group's number does.
    if (green.includes(`${number}`)) return [`${number}`];
    const arrows = selectPhases((stage) => stage.green.includes(id));
    return arrows.length > 0 ? arrows : green;
  };
  const found = groups.map((group) => ({ group, own: findPhases(group) }));
  const isNamesake = ({ number }: Group, phase: string) => Number(`${number}` === phase);
  return phases.map((phase) => [
    phase,
    found
      .flatMap(({ group, own }) => (own.includes(phase) ? group : []))
      .sort((a, b) => isNamesake(b, phase) - isNamesake(a, phase)),
  ]);
};

/** Every signal group is in at least one column. */
export const listPhaseColumns = (intersection: NumberedIntersection): PhaseColumn[] => {
  const assigned = assignGroups(intersection);
  const timed = new Set(assigned.flatMap(([, groups]) => groups));
  const others = intersection.groups.filter((group) => !timed.has(group));
  return [
    ...assigned.flatMap(([phase, groups]) =>
      buildColumns(groups, intersection).map((column) => ({ phase, ...column })),
    ),
    ...buildColumns(others, intersection),
  ];
};

export interface Intergreen {
  readonly from: string;
  readonly to: string;
  readonly intergreenS: number;
}

/** Lists the entries of the intergreen matrix that differ from the sum of the times in the columns. */
export const listOwnIntergreens = (intersection: NumberedIntersection): Intergreen[] =>
  intersection.groups.flatMap((ending) =>
    intersection.groups.flatMap(({ id, redAmberS = 0 }) => {
      const intergreenS = statedIntergreenS(intersection, ending.id, id);
      const usualS = roundToMs(ending.amberS + ending.redClearanceS + redAmberS);
      const isOwn = intergreenS !== undefined && intergreenS !== usualS;
      return isOwn ? { from: ending.id, to: id, intergreenS } : [];
    }),
  );
