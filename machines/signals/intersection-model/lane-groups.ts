/**
 * Computes the lane groups of an intersection with their capacity (Highway Capacity Manual
 * 2000, chapter 16). A lane group is the traffic that shares the same lanes and is served by the
 * same stages. The saturation flow constants are defined here once for plans, forecasts and
 * adaptive control.
 */
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';

/** The measured traffic of one signal group. */
export interface Flow {
  /** Flow in vehicles per hour. */
  readonly perHour: number;
  /**
   * Fraction of total time during which the signal group is green and vehicles are discharging (see
   * `vehicle-detection/lanes/green-utilisation.ts`).
   */
  readonly used: number;
}
/** Measured flows of one intersection, keyed by signal group. */
export type Flows = ReadonlyMap<string, Flow>;

interface GroupCapacity {
  readonly groups: readonly string[];
  /** In vehicles per hour of green. */
  readonly saturationFlowVph: number;
}

/**
 * Default saturation flow of one lane, in vehicles per hour of green. The district file can
 * override it.
 */
export const SATURATION_VPH = 1800;

/** Saturation headway: the time between two vehicles in a discharging queue, in seconds. */
export const HEADWAY_S = 3600 / SATURATION_VPH;
/**
 * Start-up lost time minus the extension of effective green into amber, in seconds. The HCM 2000
 * gives 2 s for each, but only half of the extension is counted here.
 */
export const START_UP_LOSS_S = 1;
/**
 * Capacity of a permissive green relative to a protected green, for a signal group that has both.
 * Gaps in the opposing traffic provide about one third of the protected capacity (HCM 2000, chapter
 * 16, appendix C).
 */
const PERMISSIVE_FACTOR = 1 / 3;

/** Lists the lane groups that `stages` serve. Minimum greens are enough for pedestrians, who have none. */
export const computeCapacities = (
  intersection: Intersection,
  stages: readonly Stage[],
): GroupCapacity[] => {
  const bundles = findBundles(intersection, stages);
  const bundlesPerLane = new Map<string, number>();
  for (const { lanes } of bundles) {
    for (const lane of lanes) bundlesPerLane.set(lane, (bundlesPerLane.get(lane) ?? 0) + 1);
  }
  const saturation = new Map(intersection.lanes?.map((one) => [one.id, one.saturationVph]));
  return bundles.map(({ groups, lanes }) => {
    const saturationFlowVph = lanes.reduce(
      (sum, lane) =>
        sum + (saturation.get(lane) ?? SATURATION_VPH) / (bundlesPerLane.get(lane) ?? 1),
      0,
    );
    return {
      groups,
      saturationFlowVph: saturationFlowVph || SATURATION_VPH,
    };
  });
};

interface Bundle {
  readonly groups: string[];
  readonly lanes: string[];
}

/** Combines signal groups that share lanes and are always green together into lane groups. */
const findBundles = ({ groups }: Intersection, stages: readonly Stage[]): Bundle[] => {
  const bundles: (Bundle & { readonly stageKey: string })[] = [];
  for (const group of groups) {
    const stageKey = stages
      .map((stage) => (greenGroupsOf(stage).includes(group.id) ? stage.id : ''))
      .join(' ');
    if (group.kind === 'pedestrian' || stageKey.trim() === '') continue;
    const lanes = lanesOf(group);
    const overlapping = bundles.filter(
      (bundle) => bundle.stageKey === stageKey && bundle.lanes.some((lane) => lanes.includes(lane)),
    );
    for (const one of overlapping) bundles.splice(bundles.indexOf(one), 1);
    bundles.push({
      stageKey,
      groups: [...overlapping.flatMap((one) => one.groups), group.id],
      lanes: [...new Set([...overlapping.flatMap((one) => one.lanes), ...lanes])],
    });
  }
  return bundles;
};

const lanesOf = ({ movements = [] }: Group): string[] => [
  ...new Set(movements.map(({ from }) => from)),
];

/**
 * Returns the ratio of effective green to displayed green for the signal groups `groups` in each of
 * `stages`. A permissive green needs no gaps if nobody to whom it yields has green.
 */
export const computeGreenWeights = (
  { yields }: Pick<Intersection, 'yields'>,
  groups: readonly string[],
  stages: readonly Stage[],
): Map<string, number> => {
  const isProtected = ({ green }: Stage) => groups.some((group) => green.includes(group));
  const servingStages = stages.filter((stage) =>
    groups.some((group) => greenGroupsOf(stage).includes(group)),
  );
  const needsGaps = (stage: Stage) =>
    !isProtected(stage) &&
    yields.some(([turn, other]) => groups.includes(turn) && greenGroupsOf(stage).includes(other));
  const hasProtected = servingStages.some(isProtected);
  return new Map(
    servingStages.map((stage) => [
      stage.id,
      hasProtected && needsGaps(stage) ? PERMISSIVE_FACTOR : 1,
    ]),
  );
};
