/**
 * Runs the lamp drivers of intersections on this host, each at its own socket, with latches that
 * survive the process. `greenwave lamps` uses this, and so does a lamp driver with bulbs of your
 * own (`docs/lamp-driver.md`).
 */
import { CabinetError, cabinetSocket, makeSocketFolder } from '../cabinet/address.ts';
import type { DriverClock } from '../cabinet/alarm.ts';
import type { Operators } from '../cabinet/connected-client.ts';
import type { Driver } from '../cabinet/driver.ts';
import { latchFile } from '../cabinet/file-latch.ts';
import type { Hardware } from '../cabinet/hardware.ts';
import { hostClock, hostStamp } from '../cabinet/host-clock.ts';
import { Lateness } from '../cabinet/process-figures.ts';
import { type Cabinet, openCabinet, type Report } from '../cabinet/server.ts';
import type { LampsShowing } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../protocol/district/district.ts';
import type { District } from '../protocol/district/whole-district.ts';
import { OperatorError } from './files/operator-error.ts';
import { latchFolder } from './files/state-folder.ts';
import { folderTrouble } from './files/system-errors.ts';
import { diskIdle, diskLatch } from './io/disk.ts';
import { openIo } from './io/io-process.ts';
import { followKeyFile, namedKeyring } from './keys/keyring.ts';
import { hostUptimeMs, watchSuspension } from './suspend-detector.ts';

/** What lamp drivers show: `t` in milliseconds since the Unix epoch, `nowMs` on the host's clock. */
export type Shown = Omit<LampsShowing, 'type'>;

/** Which lamps are driven, and who is informed. */
export interface LampsOptions {
  readonly district: District;
  /** The intersections to drive; by default all of the district. */
  readonly intersections?: readonly Intersection[];
  /**
   * The bulbs of an intersection. Without them its lamps are reported to `shown` only. Throws a
   * `CabinetError` where bulbs are missing.
   */
  readonly hardwareOf?: (intersection: Intersection) => Hardware | undefined;
  /** The Unix socket to listen at, for one intersection; by default its own, `cabinetSocket`. */
  readonly socket?: string;
  /**
   * The folder in which latches survive this process; by default one in the user's state folder.
   */
  readonly latch?: string;
  /** A key file of nodes. With it, only operators can clear latches, with their own key. */
  readonly keyFile?: string;
  /** Called at every change. */
  readonly shown?: (shown: Shown) => void;
  /** Receives what an operator should know: latches, rejected sequences, a suspended host. */
  readonly report: (report: Report) => void;
}

/** Running lamp drivers. */
export interface RunningLamps {
  /** Whether a node is connected, or road users may be moving on what is lit. */
  isNeeded(): boolean;
  /** Latches all intersections to flashing red at once, until an operator has inspected them. */
  fail(reason: string): void;
  /** Ends every green with its amber and clearance, then stops listening. Red is left on. */
  end(): Promise<void>;
}

/**
 * Opens all sockets, or none and throws an `OperatorError`, for instance because another driver
 * serves one of the intersections. From then on lamps are red, then flash, until a node commands
 * them.
 */
export const runLamps = async (options: LampsOptions): Promise<RunningLamps> => {
  const cabinets: Cabinet[] = [];
  // Where it has been opened already, it also writes what this process prints.
  openIo('ignore');
  const { operators, unfollow } = operatorsOf(options);
  const lateness = new Lateness();
  const suspended = (byMs: number) => {
    for (const cabinet of cabinets) cabinet.suspended(byMs);
  };
  const suspension = watchSuspension(hostClock, hostUptimeMs, suspended, lateness);
  // Reading the time first detects a suspension, so no outdated command is followed.
  const now = () => {
    suspension.look();
    return hostClock.now();
  };
  const close = async () => {
    await Promise.all(cabinets.map((cabinet) => cabinet.close()));
    suspension.stop();
    unfollow();
  };
  try {
    const clock = { ...hostClock, now, read: hostClock.now };
    await openAll(cabinets, clock, { ...options, operators, lateness });
  } catch (error) {
    for (const driver of driversOf(cabinets)) driver.end(() => {});
    await close();
    throw error instanceof CabinetError ? new OperatorError(error.message) : error;
  }
  return {
    isNeeded: () =>
      cabinets.some((cabinet) => cabinet.entered() > 0) ||
      driversOf(cabinets).some((driver) => driver.isBusy()),
    fail: (reason) => {
      for (const driver of driversOf(cabinets)) throwingLater(driver.fail.bind(driver))(reason);
      // If the process ends now, lamps that flash must not stay dark. Before other listeners, because
      // one of them ends this process at once (`program.ts`).
      process.off('exit', close).prependOnceListener('exit', close);
    },
    end: async () => {
      await Promise.all(
        driversOf(cabinets).map((driver) => new Promise<void>((ended) => driver.end(ended))),
      );
      await close();
      await diskIdle();
    },
  };
};

/** Errors of a listener are thrown when the lamps have changed, because they must not prevent that. */
const throwingLater =
  <T>(act: (what: T) => void) =>
  (what: T): void => {
    try {
      act(what);
    } catch (error) {
      queueMicrotask(() => {
        throw error;
      });
    }
  };

/** Who may clear latches, by a key file that may change. */
const operatorsOf = ({ district, keyFile, report }: LampsOptions) => {
  const operators = namedKeyring(district.name, keyFile === undefined ? {} : { keyFile });
  if (!operators || keyFile === undefined) return { operators, unfollow: () => {} };
  const tell = (message: string) => report({ kind: 'error', message });
  return { operators, unfollow: followKeyFile(operators, keyFile, tell) };
};

interface Opening extends LampsOptions {
  readonly operators: Operators | undefined;
  readonly lateness: Lateness;
}

const driversOf = (cabinets: readonly Cabinet[]): Driver[] =>
  cabinets.flatMap((cabinet) => [...cabinet.drivers.values()]);

const openAll = async (
  cabinets: Cabinet[],
  clock: DriverClock,
  { district, intersections = district.intersections, socket, ...options }: Opening,
): Promise<void> => {
  const {
    hardwareOf,
    latch = latchFolder(district),
    shown = () => {},
    report,
    operators,
    lateness,
  } = options;
  const [show, tell] = [throwingLater(shown), throwingLater(report)];
  const trouble = folderTrouble(latch);
  for (const one of intersections) {
    if (trouble !== undefined) {
      const message = `the latch is not durable: ${trouble}`;
      report({ kind: 'error', intersection: one.id, message });
    }
    const path = socket ?? cabinetSocket(district, one.id);
    if (socket === undefined) makeSocketFolder(path);
    const cabinet = await openCabinet(
      { path },
      {
        intersections: [one],
        clock,
        operators,
        lateness,
        stamp: hostStamp,
        latchOf: (id) => diskLatch(latchFile(latch, id)),
        ...(hardwareOf && { hardwareOf }),
        show: (intersection, line) => show({ intersection, ...line }),
        report: (what) => tell({ intersection: one.id, ...what }),
      },
    );
    cabinets.push(cabinet);
  }
};
