/**
 * Monitors the lamp states and sensor readings of an intersection through the same local sockets
 * that nodes use. A cabinet on another host cannot be monitored.
 */
import { cabinetSocket, sensorSocket } from '../../../cabinet/host/address.ts';
import { DriverSubscription } from '../../../cabinet/subscription.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { sensorsAt } from '../../../runtime/district/sockets/sensor-socket.ts';

/** Delay between attempts to connect to the lamp driver. */
const RECONNECT_DELAY_MS = 2_000;
const POLL_INTERVAL_MS = 500;

interface CabinetListener {
  /** Called with the lamp states, or with undefined when the lamp driver disconnects. */
  readonly onLamps: (lamps: Lamps | undefined) => void;
  readonly onReadings: (read: SensorFrame) => void;
}

/** Starts monitoring the cabinet. Returns a function that stops the monitoring. */
export const monitorCabinet = (
  district: District,
  intersection: Intersection,
  { onLamps, onReadings }: CabinetListener,
): (() => void) => {
  const { id } = intersection;
  let isClosed = false;
  const driver = new DriverSubscription({
    path: cabinetSocket(district, id),
    intersection: id,
    reconnectDelayMs: RECONNECT_DELAY_MS,
    onLine: (line) => {
      if (line.type === 'lamps.showing') onLamps(line.lamps);
    },
    onDisconnect: () => {
      if (!isClosed) onLamps(undefined);
    },
  });
  const poll = () => driver.poll(performance.now());
  const timer = setInterval(poll, POLL_INTERVAL_MS).unref();
  poll();
  const identity = { node: 'rsmp', intersection: id };
  const sensors = sensorsAt(sensorSocket(district, id), () => {})(identity, onReadings);
  return () => {
    isClosed = true;
    clearInterval(timer);
    driver.disconnect();
    sensors.close();
  };
};
