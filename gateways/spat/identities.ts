/** Decides the numbers by which SPaT names an intersection and its signal groups. */
import type { Intersection } from '../../protocol/district/district.ts';
import type { IntersectionNumbers } from '../../protocol/district/numbers.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { MapMessage } from './map-file.ts';
import type { Identity } from './spat-builder.ts';

/** 0 means unknown, and 255 means a movement that is always green. */
export const SIGNAL_GROUP_MAX = 254;
/** Added to the number of a crossing that shares its number with a vehicle phase. */
const CROSSING_OFFSET = 100;

export interface IdentityOptions {
  readonly map: MapMessage | undefined;
  readonly region: number | undefined;
  /** Signal group numbers that replace those of the district file. */
  readonly overrides: ReadonlyMap<string, number>;
}

/** A MAP determines the id, the region and the revision, because receivers match them. */
export const createIdentity = (
  intersection: Intersection,
  numbers: IntersectionNumbers,
  { map, region, overrides }: IdentityOptions,
): Identity => {
  if (map && region !== undefined && map.region !== region) {
    throw new OperatorError(
      `the MAP of ${intersection.id} has region ${map.region ?? 'none'}, not ${region}; omit --region`,
    );
  }
  return {
    intersection,
    region: map ? map.region : region,
    id: map?.id ?? numbers.device,
    revision: map?.revision ?? 0,
    signalGroups: numberSignalGroups(intersection, numbers, overrides),
  };
};

const numberSignalGroups = (
  { id: intersection, groups }: Intersection,
  { groups: configured }: IntersectionNumbers,
  overrides: ReadonlyMap<string, number>,
): Map<string, number> => {
  const phases = groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .map(({ id }) => configured.get(id));
  const numbered = new Map<string, number>();
  for (const { id, kind } of groups) {
    const own = configured.get(id) ?? 0;
    const isShared = kind === 'pedestrian' && phases.includes(own);
    const number = overrides.get(id) ?? (isShared ? own + CROSSING_OFFSET : own);
    const [other] = [...numbered].find(([, taken]) => taken === number) ?? [];
    if (other !== undefined || number > SIGNAL_GROUP_MAX) {
      const problem = other === undefined ? 'is out of range' : `is also that of ${other}`;
      throw new OperatorError(
        `${intersection}: the signal group number ${number} of ${id} ${problem}; ` +
          `choose another with --signal-group ${intersection}/${id}=NUMBER`,
      );
    }
    numbered.set(id, number);
  }
  return numbered;
};
