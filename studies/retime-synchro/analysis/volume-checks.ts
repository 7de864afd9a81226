/** Finds volumes that are probably mistakes. A count measures throughput, so it has physical limits. */

import { sumFlows } from '../../../machines/signals/timing-search/model/network.ts';
import type { GroupPerformance } from '../../../machines/signals/timing-search/model/performance.ts';
import { isImpossible, type SynchroGroup } from './lane-groups.ts';
import type { SynchroApproach, SynchroSignal } from './network.ts';

/** The phrases by which a report groups these warnings. */
export const NO_VOLUME =
  ' has lanes but no volume; in case its count is missing, its splits do not shrink';
export const IMPLAUSIBLE_VOLUME = 'implausible volume: ';
const PLAUSIBLE_DEGREE_MAX = 1.3;
/** Neighbouring counts may differ by this factor, or by this flow. */
const IMBALANCE_MAX = { factor: 2, vph: 300 };

/** Names an approach or one of its lane groups, such as `NBL Rural Road`. */
export const nameLanes = (
  {
    signal,
    node,
    heading,
    street,
  }: Pick<SynchroApproach, 'signal' | 'node' | 'heading' | 'street'>,
  group?: SynchroGroup,
): string =>
  [
    (group?.column.key ?? heading).toUpperCase(),
    street,
    signal.controller.nodes.length > 1 && `at node ${node}`,
  ]
    .filter(Boolean)
    .join(' ');

/** Returns the lane groups whose zero is more likely a missing count than an empty street. */
export const findUncountedGroups = ({
  groups,
  feeder,
}: SynchroApproach): readonly SynchroGroup[] => {
  if (sumFlows(groups) === 0) return groups;
  const isFed = sumFlows(feeder?.sources ?? []) > sumFlows(groups) + IMBALANCE_MAX.vph;
  return groups.filter(
    ({ column }) => column.turn === 's' && !column.volumeVph && (isFed || column.lanes > 1),
  );
};

interface VolumeWarning {
  readonly code: 'implausible-volume' | 'no-volume';
  readonly message: string;
}

const implausible = (text: string): VolumeWarning => ({
  code: 'implausible-volume',
  message: `${IMPLAUSIBLE_VOLUME}${text}`,
});

/** `existing` is the signal's performance under the timing with which it was counted. */
export const checkVolumes = (
  signal: SynchroSignal,
  existing: readonly GroupPerformance[],
): VolumeWarning[] => [
  ...signal.approaches.flatMap((approach) =>
    approach.groups.flatMap((group) => {
      const degree = existing.find((one) => one.group === group)?.volumeToCapacity ?? 0;
      const subject = `${nameLanes(approach, group)} has a flow of ${group.flowVph} veh/h`;
      if (isImpossible(group))
        return implausible(
          `${subject}, but its lanes carry ${Math.round(group.saturationVph)} in an hour of green`,
        );
      return degree > PLAUSIBLE_DEGREE_MAX
        ? implausible(`${subject}, ${degree.toFixed(1)} times what the existing timing serves`)
        : [];
    }),
  ),
  ...signal.approaches.flatMap(checkApproach),
];

const checkApproach = (approach: SynchroApproach): VolumeWarning[] => {
  const { feeder, groups } = approach;
  const uncounted = findUncountedGroups(approach);
  if (uncounted.length > 0) {
    const name = nameLanes(approach, uncounted.length < groups.length ? uncounted[0] : undefined);
    return [{ code: 'no-volume', message: `${name}${NO_VOLUME}` }];
  }
  if (!feeder?.signal.hasCounts) return [];
  const [leavingVph, arrivingVph] = [sumFlows(feeder.sources), sumFlows(groups)];
  const [low, high] = [Math.min(leavingVph, arrivingVph), Math.max(leavingVph, arrivingVph)];
  if (high <= IMBALANCE_MAX.factor * low || high - low <= IMBALANCE_MAX.vph) return [];
  return [
    implausible(
      `${arrivingVph} veh/h arrive on ${nameLanes(approach)}, but ${leavingVph} leave signal ${feeder.signal.id} towards it`,
    ),
  ];
};
