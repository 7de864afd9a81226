/** Raises the alarms about single sensors, and about an intersection without any readings. */
import { CROSSING_SENSOR_PREFIX } from '../../../protocol/cabinet/sensor-readings.ts';
import { end, isActive } from '../../cluster/alarms/watcher.ts';
import { type NodeView, raise, type Watcher } from './watcher.ts';

const endSilence = (node: NodeView) =>
  isActive(node, 'sensorsSilent')
    ? { changes: [end('sensorsSilent', node.intersection)] }
    : undefined;

export const sensorsWatcher: Watcher<'sensors'> = {
  initial: null,
  on: {
    'sensors.failed': ({ sensor, fault, reason = fault }) => ({
      changes: [raise('sensorFailed', { about: sensor, cause: fault, reason })],
    }),
    'sensors.restored': ({ sensor }) => ({ changes: [end('sensorFailed', sensor)] }),
    'arrivals.lost': ({ reason }, { intersection }) => ({
      changes: [raise('sensorsSilent', { about: intersection, cause: 'noReadings', reason })],
    }),
    'arrivals.expected': (_, node) => endSilence(node),
    // A source with only push buttons and preemption contacts produces no traffic estimate.
    'sensors.read': ({ failed }, node) =>
      failed?.every(
        ({ sensor, lanes }) => lanes.length === 0 || sensor.startsWith(CROSSING_SENSOR_PREFIX),
      )
        ? endSilence(node)
        : undefined,
  },
};
