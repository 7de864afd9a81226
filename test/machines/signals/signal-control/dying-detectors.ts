/** Lets most signal groups of a generated light be skipped, and some of their detectors die. */
import type { SensorFrame } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { pick, type Random } from '../../any-intersection.ts';

export const HALF_HOUR_MS = 1_800_000;

/** The detector of `group` reports an empty road from `atMs`. Its source may report the failure. */
export interface Death {
  readonly group: string;
  readonly atMs: number;
  readonly isReported: boolean;
}

export const withSkippedGroups = (random: Random, intersection: Intersection): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) =>
    group.kind === 'vehicle' && !group.onCall && !group.skipWhenEmpty && !group.recall
      ? { ...group, skipWithoutCall: random() < 0.8 }
      : group,
  ),
});

export const drawDeaths = (random: Random, { groups, maxWaitS = 0 }: Intersection): Death[] =>
  groups
    .filter(({ skipWithoutCall }) => skipWithoutCall && random() < 0.5)
    .map(({ id }) => ({
      group: id,
      atMs: 1000 * pick(random, [0, Math.ceil(2 * maxWaitS * random())]),
      isReported: random() < 0.3,
    }));

/** Returns a frame of `RandomTraffic` as it is once the detectors of `deaths` have died. */
export const withoutDeadDetectors = (frame: SensorFrame, deaths: readonly Death[]): SensorFrame => {
  const readings = frame.readings.filter((one) =>
    deaths.every(({ group }) => group !== (one.kind === 'vehicle' ? one.group : one.groups[0])),
  );
  const failed = deaths
    .filter(({ isReported }) => isReported)
    .map(({ group }) => ({
      sensor: frame.sensing === 'lanes' ? `${group}_0 0` : `${group}_0`,
      fault: 'noActivity' as const,
      lanes: [`${group}_0`],
      groups: [group],
    }));
  return { ...frame, readings, ...(failed.length > 0 && { failed }) };
};
