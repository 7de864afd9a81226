/**
 * Monitors the lamp states and sensor readings of an intersection through the same local sockets
 * that nodes use. A cabinet on another host cannot be monitored.
 */
import type { Socket } from 'node:net';
import { cabinetSocket, sensorSocket } from '../../../cabinet/address.ts';
import { readSocketLines } from '../../../cabinet/lines.ts';
import { connectLocal } from '../../../cabinet/local-socket.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import {
  parseLineFromDriver,
  serialiseLampLine,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { sensorsAt } from '../../../runtime/sensor-socket.ts';

/** Delay between attempts to connect to the lamp driver. */
const RECONNECT_DELAY_MS = 2_000;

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
  let socket: Socket | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  const connectToDriver = () => {
    const driver = connectLocal({ path: cabinetSocket(district, id) });
    socket = driver;
    driver.on('connect', () =>
      driver.write(serialiseLampLine({ type: 'lamps.watch', intersection: id })),
    );
    readSocketLines(driver, (text) => {
      const line = parseLineFromDriver(text);
      if (line?.type === 'lamps.showing') onLamps(line.lamps);
    });
    driver.on('error', () => {});
    driver.on('close', () => {
      if (isClosed) return;
      onLamps(undefined);
      timer = setTimeout(connectToDriver, RECONNECT_DELAY_MS).unref();
    });
  };
  connectToDriver();
  const identity = { node: 'rsmp', intersection: id };
  const sensors = sensorsAt(sensorSocket(district, id), () => {})(identity, onReadings);
  return () => {
    isClosed = true;
    clearTimeout(timer);
    socket?.destroy();
    sensors.close();
  };
};
