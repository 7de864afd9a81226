/**
 * Remembers, in a file next to the store, that an intersection has sensors. A node learns of them
 * only from their readings, so after a restart it could not tell missing sensors from none.
 *
 * If sensors are expected, each connection begins with a frame in which their signal groups are
 * undetected. The arrivals machine puts those on recall, and raises its alarm if no frame follows.
 */
import { lstatSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { OpenSensors } from '../../actors/district/io/sensors.ts';
import { replaceFile } from '../../platform/durable-file.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { formatWriteError } from '../files/system-errors.ts';

interface Options {
  /** The node's data directory. Without it, sensors are remembered until the process exits. */
  readonly data: string | undefined;
  /** True if sensors are expected even if they have never reported. */
  readonly isExpected: boolean;
  readonly groups: () => Intersection['groups'];
  readonly report: (message: string) => void;
}

/** True if a wiring table lies beside the district file, where the systemd unit of the inputs reads it. */
export const hasWiringTable = (districtFile: string | undefined, intersection: string): boolean => {
  if (districtFile === undefined) return false;
  try {
    lstatSync(join(dirname(districtFile), `${intersection}.wiring.json`));
    return true;
  } catch {
    return false;
  }
};

/** The signal groups that have a sensor, `unknown` if any may have one, or `none`. */
type Detected = readonly string[] | 'unknown' | 'none';

const readDetected = (file: string): Detected => {
  try {
    const groups: unknown = JSON.parse(readFileSync(file, 'utf8'));
    return Array.isArray(groups) ? groups.map(String) : 'unknown';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? 'none' : 'unknown';
  }
};

const hasSensor = ({ readings, people = [], failed = [] }: SensorFrame, id: string): boolean =>
  [...readings, ...people, ...failed.filter(({ lanes }) => lanes.length > 0)].some((one) =>
    'group' in one ? one.group === id : one.groups.includes(id),
  );

export const withExpectedSensors = (
  open: OpenSensors,
  { data, isExpected, groups, report }: Options,
): OpenSensors => {
  const file = data === undefined ? undefined : join(data, 'SENSORS');
  let detected = file === undefined ? 'none' : readDetected(file);
  let writing = Promise.resolve();

  /** Only groups with `onCall` are listed, because the plan serves all others. */
  const remember = (frame: SensorFrame) => {
    const known = typeof detected === 'string' ? [] : detected;
    const added = groups().filter(
      ({ id, onCall }) => onCall && !known.includes(id) && hasSensor(frame, id),
    );
    if (known === detected && added.length === 0) return;
    detected = [...known, ...added.map(({ id }) => id)];
    if (file === undefined) return;
    writing = writing
      .then(() => replaceFile(file, `${JSON.stringify(detected)}\n`))
      .catch((error) =>
        report(`${formatWriteError(file, error)}; start the node with --expect-sensors`),
      );
  };

  return (identity, listener) => {
    if (isExpected || detected !== 'none') {
      // Declared sensors may include a button that was added after the last reading.
      const known = isExpected ? 'unknown' : detected;
      const undetected = groups()
        .filter(({ id, onCall }) => !onCall || typeof known === 'string' || known.includes(id))
        .map(({ id }) => id);
      // Like every other frame, this one arrives after the node has finished starting.
      queueMicrotask(() => listener({ sensing: 'loops', stepS: 1, readings: [], undetected }));
    }
    return open(identity, (frame) => {
      remember(frame);
      listener(frame);
    });
  };
};
