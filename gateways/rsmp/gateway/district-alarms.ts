/** Maps the active alarms of a district to the SXL alarms of one intersection. */

import type { DistrictAlarm } from '../../../protocol/alarms.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type SensorFault,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { definitionOf } from '../../../protocol/district/alarm-table.ts';
import { isInVersionRange, type SxlVersion } from '../exchange-list/versions.ts';
import {
  type AlarmId,
  alarmKeyOf,
  type Component,
  type RaisedAlarm,
} from '../session/equipment.ts';
import { findSensorLogic } from './detectors.ts';
import type { IntersectionView } from './intersection-view.ts';

const MAIN_COMPONENT: Component = { kind: 'controller', number: 0 };

const OTHER_ERROR_CODE = 'A0009';

const LOGIC_ERRORS: Readonly<Record<SensorFault, string>> = {
  noActivity: 'always_off',
  maxPresence: 'always_on',
  erraticCounts: 'intermittent',
};

type DescribedAlarm = AlarmId & Pick<RaisedAlarm, 'details'>;
type Numbering = Pick<IntersectionView, 'ownNumbers' | 'detectors'>;

const controllerAlarm = (code: string, details = {}): DescribedAlarm => ({
  component: MAIN_COMPONENT,
  code,
  details,
});

/**
 * Returns the active SXL alarms. One of them can have several causes. It then dates from the first
 * cause, and counts as acknowledged when all causes are.
 */
export const toSxlAlarms = (
  view: Numbering & Pick<IntersectionView, 'alarms' | 'reports'>,
  {
    sxlVersion,
    clockOffsetMs,
  }: { readonly sxlVersion: SxlVersion; readonly clockOffsetMs: number },
): RaisedAlarm[] => {
  const merged = new Map<string, RaisedAlarm>();
  for (const cause of view.alarms().toSorted((a, b) => a.sinceMs - b.sinceMs)) {
    const alarm = toSxlAlarm(cause, view);
    const first = merged.get(alarmKeyOf(alarm)) ?? {
      ...alarm,
      sinceMs: cause.sinceMs + clockOffsetMs,
      isAcknowledged: true,
    };
    merged.set(alarmKeyOf(alarm), {
      ...first,
      isAcknowledged: first.isAcknowledged && cause.by !== undefined,
    });
  }
  const observed = [
    ...(view.reports.isLeaderless ? [controllerAlarm('A0005')] : []),
    ...(view.reports.isContactLost ? [controllerAlarm('A0007', { protocol: 'rsmp' })] : []),
  ].filter((alarm) => !merged.has(alarmKeyOf(alarm)));
  const all = [
    ...merged.values(),
    ...observed.map((alarm) => ({ ...alarm, isAcknowledged: false })),
  ];
  // A0007 has a return value since SXL 1.1.
  if (isInVersionRange(sxlVersion, { since: '1.1' })) return all;
  return all.map((alarm) => (alarm.code === 'A0007' ? { ...alarm, details: {} } : alarm));
};

/** Returns the SXL alarm that represents a district alarm. */
export const toSxlAlarm = (alarm: DistrictAlarm, numbering: Numbering): DescribedAlarm => {
  if (alarm.alarm === 'sensorFailed') return toSensorAlarm(alarm, numbering);
  const code = definitionOf(alarm.alarm)?.rsmp ?? OTHER_ERROR_CODE;
  return controllerAlarm(code, code === 'A0007' ? { protocol: 'ntp' } : {});
};

/**
 * Maps a sensor failure to a push button alarm, or to a detector alarm for the lane in the sensor's
 * name.
 */
const toSensorAlarm = (
  { about = '', reason }: DistrictAlarm,
  { ownNumbers, detectors }: Numbering,
): DescribedAlarm => {
  const group = about.startsWith(CROSSING_SENSOR_PREFIX)
    ? ownNumbers.groups.get(about.slice(CROSSING_SENSOR_PREFIX.length))
    : undefined;
  if (group !== undefined) {
    return { component: { kind: 'group', number: group }, code: 'A0101', details: {} };
  }
  const logic = findSensorLogic(detectors, about);
  if (!logic) return controllerAlarm(OTHER_ERROR_CODE);
  const logicerror = LOGIC_ERRORS[reason as SensorFault] ?? 'intermittent';
  return {
    component: { kind: 'detector', number: logic.number },
    code: 'A0302',
    details: { detector: about, type: 'loop', errormode: 'off', manual: 'False', logicerror },
  };
};
