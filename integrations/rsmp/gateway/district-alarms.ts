/** Maps the active alarms of a district to the SXL alarms of one intersection. */
import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type SensorFault,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Component, RaisedAlarm } from '../session/equipment.ts';
import type { IntersectionView } from './intersection-view.ts';

const MAIN_COMPONENT: Component = { kind: 'controller', number: 0 };

/** SXL codes of the district alarms that apply to the whole controller. */
const CONTROLLER_ALARM_CODES: Readonly<Record<string, string>> = {
  lampsLost: 'A0001',
  nodeLost: 'A0001',
  storeFailed: 'A0002',
  sensorsSilent: 'A0002',
  lampsMismatched: 'A0003',
  leaderless: 'A0005',
  lampsLatched: 'A0006',
};
const OTHER_ERROR_CODE = 'A0009';

const LOGIC_ERRORS: Readonly<Record<SensorFault, string>> = {
  noActivity: 'always_off',
  maxPresence: 'always_on',
  erraticCounts: 'intermittent',
};

export const toSxlAlarms = (
  districtAlarms: readonly DistrictAlarm[],
  view: IntersectionView,
): RaisedAlarm[] => {
  const nodes = nodesOf(view.intersection);
  return districtAlarms.flatMap((alarm) => {
    // A failed node cannot report its own failure, so its peers raise the `nodeLost` alarm, whose
    // `about` field holds the id of the failed node.
    const node = alarm.alarm === 'nodeLost' ? (alarm.about ?? '') : alarm.node;
    if (!nodes.includes(node)) return [];
    const isAcknowledged = alarm.by !== undefined;
    if (alarm.alarm === 'sensorFailed') return [{ ...toSensorAlarm(alarm, view), isAcknowledged }];
    const code = Object.hasOwn(CONTROLLER_ALARM_CODES, alarm.alarm)
      ? CONTROLLER_ALARM_CODES[alarm.alarm]
      : undefined;
    return [
      { component: MAIN_COMPONENT, code: code ?? OTHER_ERROR_CODE, details: {}, isAcknowledged },
    ];
  });
};

/**
 * Maps a sensor failure to a push button alarm, or to a detector alarm for the lane in the sensor's
 * name.
 */
const toSensorAlarm = (
  { about = '', reason }: DistrictAlarm,
  { ownNumbers, detectors }: IntersectionView,
): Omit<RaisedAlarm, 'isAcknowledged'> => {
  const group = about.startsWith(CROSSING_SENSOR_PREFIX)
    ? ownNumbers.groups.get(about.slice(CROSSING_SENSOR_PREFIX.length))
    : undefined;
  if (group !== undefined) {
    return { component: { kind: 'group', number: group }, code: 'A0101', details: {} };
  }
  const logic = detectors.find(({ of }) => about.split(/[ ~]/).includes(of));
  if (!logic) return { component: MAIN_COMPONENT, code: OTHER_ERROR_CODE, details: {} };
  const logicerror = LOGIC_ERRORS[reason as SensorFault] ?? 'intermittent';
  return {
    component: { kind: 'detector', number: logic.number },
    code: 'A0302',
    details: { detector: about, type: 'loop', errormode: 'off', manual: 'False', logicerror },
  };
};
