/**
 * Keeps simulated lamps off the default socket of an intersection that has real ones on this host.
 * Nodes and operators would take their word for the bulbs.
 *
 * A driver of real lamps leaves a record in the default state directory, whatever its `--latch`,
 * because that directory has the same key as the socket: the user and the district. The record
 * outlives the driver and a reboot.
 */
import { access, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CabinetError } from '../../../cabinet/host/address.ts';
import { queryDriverProcess } from '../../../cabinet/host/monitored-socket.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { submitWithTimeout } from '../../io/disk.ts';
import { latchFolder } from '../io/disk-latch.ts';

/** Interval at which a driver of simulated lamps looks for the record. */
const POLL_INTERVAL_MS = 500;
/** Time within which such a driver must have begun to stop, also on a busy host. */
const GIVE_WAY_TIMEOUT_MS = 10_000;

const locateFolder = (district: District): string => `${latchFolder(district)}.descriptions`;
const toFileName = (id: string, extension: string): string => encodeURIComponent(id) + extension;
const locate = (district: District, id: string, extension: string): string =>
  join(locateFolder(district), toFileName(id, extension));

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  );

/** Returns the files which show that this host has driven real lamps of the intersection. */
export const findRealLampsRecords = async (district: District, id: string): Promise<string[]> => {
  // A driver of 0.10.0 left only the record of its start.
  const paths = ['.real', '.start'].map((extension) => locate(district, id, extension));
  const found = await Promise.all(paths.map(exists));
  return paths.filter((_, k) => found[k]);
};

/** Explains why there are no simulated lamps, and how to get them back. */
export const describeRealLamps = (id: string, records: readonly string[]): string =>
  `${id} has real lamps on this host, and simulated ones may not take their place; start their ` +
  `driver, or if they are no longer connected, delete ${records.join(' and ')}`;

/** Throws a `CabinetError` if this host has driven real lamps of the intersection. */
export const assertNoRealLamps = async (district: District, id: string): Promise<void> => {
  const records = await findRealLampsRecords(district, id);
  if (records.length > 0) throw new CabinetError(describeRealLamps(id, records));
};

/** Writes the record, and waits until a driver of simulated lamps at `socket` has begun to stop. */
export const claimForRealLamps = async (
  district: District,
  id: string,
  socket: string,
): Promise<void> => {
  const isServed = async () => (await queryDriverProcess(socket))?.isEnding === false;
  // The lamps do not wait for the disk unless another driver is in their way.
  const isNew = writeRecord(locate(district, id, '.real'), id);
  for (let waitedMs = 0; waitedMs < GIVE_WAY_TIMEOUT_MS; waitedMs += POLL_INTERVAL_MS) {
    if (!(await isServed()) || !(await isNew)) return;
    await sleep(POLL_INTERVAL_MS);
  }
};

/** Resolves to true if the record is new. A service may have no state directory, and needs none. */
const writeRecord = async (file: string, id: string): Promise<boolean> =>
  !(await exists(file)) &&
  submitWithTimeout({ kind: 'writeText', file, text: `${id} has real lamps` }).then(
    () => true,
    () => false,
  );

/** Resolves to the first of the intersections that gets real lamps, or to undefined on abort. */
export const waitForRealLamps = async (
  district: District,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> => {
  while (ids.length > 0 && !signal.aborted) {
    await sleep(POLL_INTERVAL_MS, undefined, { signal, ref: false }).catch(() => {});
    const names = new Set(await readdir(locateFolder(district)).catch(() => []));
    const claimed = ids.find((id) => names.has(toFileName(id, '.real')));
    if (claimed !== undefined && !signal.aborted) return claimed;
  }
  return undefined;
};
