/**
 * Watches the cabinet of an intersection on this host: what its lamps show, and what its sensors see.
 * Both come over the local sockets that nodes use. A cabinet that is on another host stays unknown.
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

/** The pause between two attempts to reach the lamp driver. In milliseconds. */
const AGAIN_MS = 2_000;

interface Listener {
  /** Undefined when the lamp driver is gone. */
  readonly lamps: (lamps: Lamps | undefined) => void;
  readonly readings: (read: Read) => void;
}

/** Returns a function that ends it. */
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
