/**
 * Monitors the lamp states and sensor readings of an intersection through the same local sockets
 * that nodes use. A cabinet on another host cannot be monitored.
 */
import { connect, type Socket } from 'node:net';
import { cabinetSocket, sensorSocket } from '../../../cabinet/address.ts';
import { hearLines } from '../../../cabinet/lines.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { lineOf, readLineFromDriver } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Read } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { sensorsAt } from '../../../runtime/sensor-socket.ts';

/** Delay between attempts to connect to the lamp driver. */
const AGAIN_MS = 2_000;

interface Listener {
  /** Called with the lamp states, or with undefined when the lamp driver disconnects. */
  readonly lamps: (lamps: Lamps | undefined) => void;
  readonly readings: (read: Read) => void;
}

/** Starts monitoring the cabinet. Returns a function that stops the monitoring. */
export const watchCabinet = (
  district: District,
  intersection: Intersection,
  { lamps, readings }: Listener,
): (() => void) => {
  const { id } = intersection;
  let socket: Socket | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;
  const look = () => {
    const driver = connect({ path: cabinetSocket(district, id) });
    socket = driver;
    driver.on('connect', () => driver.write(lineOf({ type: 'lamps.watch', intersection: id })));
    hearLines(driver, (text) => {
      const line = readLineFromDriver(text);
      if (line?.type === 'lamps.showing') lamps(line.lamps);
    });
    driver.on('error', () => {});
    driver.on('close', () => {
      if (isClosed) return;
      lamps(undefined);
      timer = setTimeout(look, AGAIN_MS).unref();
    });
  };
  look();
  const who = { node: 'rsmp', intersection: id };
  const sensors = sensorsAt(sensorSocket(district, id), () => {})(who, readings);
  return () => {
    isClosed = true;
    clearTimeout(timer);
    socket?.destroy();
    sensors.close();
  };
};
