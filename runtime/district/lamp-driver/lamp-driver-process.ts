/** Finds the lamp driver of a node's intersection, or starts one in a separate process. */
import type { ChildProcess } from 'node:child_process';
import { cabinetSocket, isListening } from '../../../cabinet/host/address.ts';
import { queryDriverProcess } from '../../../cabinet/host/monitored-socket.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { STOP_CHANNEL } from '../../io/child-processes.ts';
import { startGreenwave } from '../../io/process-io.ts';
import { describeRealLamps, findRealLampsRecords } from './real-lamps-record.ts';

/**
 * How long a lamp driver keeps running after the node that started it has exited. This gives the
 * driver time to end every green with amber.
 */
const LINGER_S = 60;
/** The same for a driver that keeps cycling. It has no hardware, so it need not run forever. */
const FALLBACK_LINGER_S = 600;

interface LampDriver {
  readonly path: string;
  /** The driver process, if this process started it. */
  readonly child?: ChildProcess;
  /**
   * True if the lamp driver was started independently of this node. In that case the node must
   * record the lamp changes, or they would be missing from the journal.
   */
  readonly isExternal: boolean;
}

export interface LampDriverOptions {
  /** The path of the district file, which a new driver reads. */
  readonly file: string;
  readonly district: District;
  readonly intersection: Intersection;
  /**
   * The socket path of an existing lamp driver. The special value `own` selects the intersection's
   * default socket.
   */
  readonly socket: string | undefined;
  /** Additional arguments to pass to `greenwave lamps` when starting a new driver. */
  readonly driverArguments: readonly string[];
  /** If true, a new driver writes its journal to the standard output of this process. */
  readonly sharesJournal: boolean;
  /** Called before a new driver is started. */
  readonly onStart: () => Promise<void>;
  /** Called with the reason if the node has to wait for the driver of real lamps instead. */
  readonly onWait: (reason: string) => void;
}

/**
 * Returns the lamp driver to use. Starts one, with simulated lamps, only if `socket` is undefined, no
 * driver is running, and this host has never driven real lamps of the intersection.
 */
export const findOrStartLampDriver = async ({
  file,
  district,
  intersection,
  socket,
  driverArguments,
  sharesJournal,
  onStart,
  onWait,
}: LampDriverOptions): Promise<LampDriver> => {
  const path = cabinetSocket(district, intersection.id);
  if (socket === 'own') return { path, isExternal: true };
  if (socket !== undefined) return { path: socket, isExternal: false };
  // Treat a driver that is shutting down as not running. The new driver waits for the old one to
  // exit.
  const isRunning = (await isListening(path)) && !(await queryDriverProcess(path))?.isEnding;
  if (isRunning) return { path, isExternal: true };
  const records = await findRealLampsRecords(district, intersection.id);
  if (records.length > 0) {
    onWait(describeRealLamps(intersection.id, records));
    return { path, isExternal: true };
  }
  const json = sharesJournal ? ['--json'] : [];
  const lingerS = district.fallbackCycle ? FALLBACK_LINGER_S : LINGER_S;
  await onStart();
  const child = startGreenwave(
    ['lamps', file, intersection.id, '--linger', `${lingerS}`, ...driverArguments, ...json],
    {
      // The driver must outlive its node, so it is not part of the node's process group.
      detached: true,
      stdio: ['ignore', sharesJournal ? 'inherit' : 'ignore', 'inherit', ...STOP_CHANNEL],
    },
  );
  child.unref();
  child.channel?.unref();
  return { path, child, isExternal: false };
};
