/**
 * Lets a crossing that is called or on recall run beside any stage whose traffic does not cross it.
 * Pure helper functions for `green-rules.ts` and `sensor-update.ts`.
 * They apply only under the adaptive planner.
 *
 * A crossing joins a stage only if no intergreen separates it from any group of that stage. That
 * excludes a turn that would have to yield, and in a file without an intergreen matrix also a group
 * with which it shares no configured stage. `transition.ts` times the walk like any other.
 */
import { CROSSING_SENSOR_PREFIX } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/** Returns the groups with a push button call, and the crossings where pedestrians are detected. */
export const listWalkCalls = ({ expected, walks }: TrafficView): string[] => [
  ...walks,
  ...expected.lanes.flatMap(({ lane, vehicles }) =>
    lane.startsWith(CROSSING_SENSOR_PREFIX) ? vehicles.flatMap(({ groups }) => groups) : [],
  ),
];

/** True if the group is a crossing that no other group of the stage crosses. */
const isFree = (intersection: Intersection, stage: Stage, id: string): boolean => {
  const { groups } = timingTableOf(intersection);
  const crossing = groups.get(id);
  return (
    crossing?.isCrossing === true &&
    greenGroupsOf(stage).every(
      (other) => !crossing.intergreensMs.has(other) && !groups.get(other)?.intergreensMs.has(id),
    )
  );
};

/**
 * Adds the free crossings to a stage. `calls` are the groups that get a walk even if they have had
 * one in the current stage. The stage of an external controller stays as it is.
 */
export const addFreeWalks = (
  view: TrafficView,
  chosen: Stage,
): { readonly stage: Stage; readonly calls: readonly string[] } => {
  const { intersection, expected, walks } = view;
  if (expected.requestedStage !== undefined) return { stage: chosen, calls: walks };
  const called = listWalkCalls(view);
  let stage = chosen;
  for (const { id, kind, recall } of intersection.groups) {
    const isWanted = kind === 'pedestrian' && (recall !== undefined || called.includes(id));
    if (isWanted && !greenGroupsOf(stage).includes(id) && isFree(intersection, stage, id))
      stage = { ...stage, green: [...stage.green, id] };
  }
  return { stage, calls: [...walks, ...called.filter((id) => isFree(intersection, stage, id))] };
};

/**
 * Returns the current stage with further walks, if these serve everybody who waits. Otherwise a walk
 * begins only with a stage, because its clearance would hold a green that may be about to end.
 */
export const findRestingWalks = (view: TrafficView): Stage | null => {
  const { stage } = addFreeWalks(view, view.stage);
  if (stage === view.stage) return null;
  const isServed = (id: string) => greenGroupsOf(stage).includes(id);
  const { lanes, overdue } = view.expected;
  const calls = [...view.walks, ...overdue, ...(view.transit ?? []).map(({ group }) => group)];
  const servesAll =
    calls.every(isServed) &&
    lanes.every(({ vehicles }) => vehicles.every(({ groups }) => groups.some(isServed)));
  return servesAll ? stage : null;
};
