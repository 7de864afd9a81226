/**
 * Derives the RSMP detector logics (logical detectors) of an intersection. Each lane in the
 * district file is one detector logic, with the number of its stop-line detector. If the file
 * defines no lanes, each approach is one detector logic, numbered in the order of the movements.
 */
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';
import { namesLane } from '../../../protocol/district/queries.ts';

export interface DetectorLogic {
  readonly number: number;
  /**
   * Id of the lane or approach. An operator override with this id applies to all sensors on that
   * lane or approach.
   */
  readonly of: string;
  readonly groups: readonly string[];
}

export const deriveDetectorLogics = (
  { groups, lanes = [] }: Intersection,
  { stopLines }: Pick<IntersectionNumbers, 'stopLines'>,
): DetectorLogic[] => {
  const createLogic = (of: string, number: number): DetectorLogic => {
    const served = groups.filter(({ movements = [] }) => movements.some(({ from }) => from === of));
    return { of, number, groups: served.map(({ id }) => id) };
  };
  if (lanes.length > 0) {
    return lanes.flatMap(({ id }) => {
      const number = stopLines.get(id);
      return number === undefined ? [] : [createLogic(id, number)];
    });
  }
  const vehicles = groups.filter(({ kind }) => kind !== 'pedestrian');
  const from = vehicles.flatMap(({ movements = [] }) => movements.map((one) => one.from));
  return [...new Set(from)].map((of, k) => createLogic(of, k + 1));
};

/** Returns the detector logic to which a sensor reading belongs. */
export const findDetectorLogic = (
  logics: readonly DetectorLogic[],
  reading: Reading,
): DetectorLogic | undefined => {
  const isVehicle = reading.kind === 'vehicle';
  const lanes = isVehicle ? [reading.lane] : reading.lanes;
  const groups = isVehicle ? [reading.group] : reading.groups;
  return (
    logics.find(({ of }) => lanes.includes(of)) ??
    logics.find((logic) => logic.groups.some((group) => groups.includes(group)))
  );
};

/** Returns the detector logic whose lane or approach appears in the name of a sensor. */
export const findSensorLogic = (
  logics: readonly DetectorLogic[],
  sensor: string,
): DetectorLogic | undefined =>
  logics.find(({ of }) => sensor.split(/[ ~]/).some((name) => namesLane(name, of)));
