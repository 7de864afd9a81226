/**
 * Runs the lamp drivers for intersections on this host. Each driver has its own socket, and an
 * intersection that is latched to flashing after a fault stays latched across restarts. Used by
 * `greenwave lamps` and by drivers with custom hardware (`docs/connect/lamps.md`).
 */

import type { Driver } from '../../../cabinet/driver.ts';
import type { ExtraBulb } from '../../../cabinet/hardware/bulbs.ts';
import type { Hardware } from '../../../cabinet/hardware/hardware.ts';
import { isReal } from '../../../cabinet/hardware/simulated-hardware.ts';
import {
  CabinetError,
  cabinetSocket,
  createSocketDirectory,
} from '../../../cabinet/host/address.ts';
import type { DriverClock } from '../../../cabinet/host/driver-timer.ts';
import { type Cabinet, openCabinet, type Report } from '../../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../../platform/host-clock.ts';
import { TimerLag } from '../../../platform/process-metrics.ts';
import type { LampsShowing } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { prepareStateFolder } from '../../files/state-folder.ts';
import { waitForDiskIdle } from '../../io/disk.ts';
import { openIo } from '../../io/io-process.ts';
import { disableSignalDefaults } from '../../io/stop-signals.ts';
import type { Keyring } from '../../keys/authentication/keyring.ts';
import { readKeyring, watchKeyFile } from '../../keys/keyring.ts';
import { hostUptimeMs, watchSuspension } from '../../suspend-detector.ts';
import { latchFolder } from '../io/disk-latch.ts';
import { DriverKeyring } from './driver-keys.ts';
import { DriverStoredState } from './driver-stored-state.ts';
import { assertAccepted } from './real-lamps-gate.ts';
import { assertNoRealLamps, claimForRealLamps, waitForRealLamps } from './real-lamps-record.ts';

/**
 * The lamp state of an intersection, as reported by its lamp driver. `t` is in milliseconds since
 * the Unix epoch, and `nowMs` is on the host's monotonic clock.
 */
export type Shown = Omit<LampsShowing, 'type'> & {
  /** True if the driver is playing its fallback cycle, or the way into it. */
  readonly byFallback?: boolean;
};

/** Options for {@link runLamps}. */
export interface LampsOptions {
  /** The district that contains the intersections. */
  readonly district: District;
  /** The path of the district file. A driver reads it again when its intersection is changed. */
  readonly file?: string;
  /** The intersections to drive. Defaults to all intersections of the district. */
  readonly intersections?: readonly Intersection[];
  /**
   * Returns the hardware backend that switches an intersection's lamps. Without a backend, lamp
   * states are only passed to a callback (`shown`). The function should throw a `CabinetError` if
   * the hardware lacks a required lamp.
   */
  readonly hardwareOf?: (intersection: Intersection) => Hardware<ExtraBulb> | undefined;
  /**
   * The Unix socket to listen on when driving a single intersection. Defaults to the path that
   * `cabinetSocket` returns.
   */
  readonly socket?: string;
  /**
   * The directory for the files that record latched faults, so that an intersection keeps flashing
   * after a restart. Defaults to a subdirectory of the user's state directory. Real lamps also
   * keep a copy in the `folder` of their hardware.
   */
  readonly latch?: string;
  /**
   * The path of the key file that the node uses. If set, clearing a latched fault requires a key
   * with that permission, and the driver stores the revocations that its node passes on.
   */
  readonly keyFile?: string;
  /**
   * A reason why the drivers must not show green, such as an unreadable key file. They then show
   * the fault display, and refuse lamp sequences and `clear` with this reason.
   */
  readonly blocked?: string;
  /** Called when a driver has changed over to another description of its intersection. */
  readonly loaded?: (intersection: Intersection) => void;
  /**
   * Called when drivers of simulated lamps begin to stop by themselves, because a driver of real
   * lamps needs the default socket of one of their intersections.
   */
  readonly replaced?: () => void;
  /** Called whenever the lamps of an intersection change. */
  readonly shown?: (shown: Shown) => void;
  /**
   * Receives messages for the operator, for example when an intersection is latched to flashing, a
   * lamp sequence is rejected or the host was suspended.
   */
  readonly report: (report: Report) => void;
}

/** A handle to the lamp drivers that {@link runLamps} started. */
export interface RunningLamps {
  /** Returns true if a node is connected, or if a signal may still permit traffic to proceed. */
  isNeeded(): boolean;
  /** Returns true while the driver of an intersection plays its fallback cycle. */
  isInFallback(intersection: string): boolean;
  /**
   * Immediately latches all intersections, until an operator clears the latch.
   *
   * @param reason The cause, which is stored with the latch.
   */
  fail(reason: string): void;
  /**
   * Stops the drivers gracefully: ends every green with amber and red clearance, then closes the
   * sockets. The lamps are left at red, or dark if real ones are ordered dark. Until then, a further
   * signal such as a second Ctrl-C does not end the process.
   */
  end(): Promise<void>;
}

/**
 * Starts a lamp driver for each intersection. The lamps show red and then flash until a node sends
 * commands. A driver whose latch or key records are late or unreadable shows the latch display until
 * it has read them. If any driver cannot be started, none is left running.
 *
 * @param options The district, its hardware and the callbacks.
 * @returns A handle for stopping or latching the drivers.
 * @throws `OperatorError` if a socket, the hardware or the key file cannot be used, for example
 * because another driver already serves one of the intersections. Also if the hardware is real, and
 * the intersection is unreviewed or has a hazard that the district does not accept, or if it is
 * simulated, and this host has driven real lamps on the same default socket.
 * @example
 * ```ts
 * const lamps = await runLamps({
 *   district: readDistrict('district.json'),
 *   hardwareOf: (intersection) => memoryHardware(intersection),
 *   report: ({ kind, message }) => printLine(`${kind}: ${message}`),
 * });
 * process.on('SIGTERM', () => void lamps.end());
 * ```
 */
export const runLamps = async (options: LampsOptions): Promise<RunningLamps> => {
  const cabinets: Cabinet[] = [];
  // Disk I/O runs in a child process. Start that process, unless it is already running to write the
  // log output.
  openIo('ignore');
  const { operators, unwatch } = watchOperatorKeys(options);
  const keyrings: DriverKeyring[] = [];
  const simulated: string[] = [];
  const lateness = new TimerLag();
  const retries = new AbortController();
  const onSuspended = (byMs: number) => {
    for (const cabinet of cabinets) cabinet.handleSuspension(byMs);
  };
  const suspension = watchSuspension(hostClock, hostUptimeMs, onSuspended, lateness);
  // On every clock read, check whether the host was suspended, so that a stale command is never
  // executed.
  const now = () => {
    suspension.look();
    return hostClock.now();
  };
  const stopDrivers = () =>
    Promise.all(
      driversOf(cabinets).map((driver) => new Promise<void>((ended) => driver.stop(ended))),
    );
  const close = async () => {
    retries.abort();
    await Promise.all(cabinets.map((cabinet) => cabinet.close()));
    suspension.stop();
    unwatch();
    for (const keys of keyrings) keys.close();
  };
  try {
    const clock = { ...hostClock, now, read: hostClock.now };
    const { signal } = retries;
    await openAll(cabinets, clock, {
      ...options,
      operators,
      keyrings,
      simulated,
      lateness,
      signal,
    });
  } catch (error) {
    await stopDrivers();
    await close();
    throw error instanceof CabinetError ? new OperatorError(error.message) : error;
  }
  const end = async () => {
    const restoreSignals = disableSignalDefaults();
    await stopDrivers();
    await close();
    restoreSignals();
    await waitForDiskIdle();
  };
  let ended: Promise<void> | undefined;
  void waitForRealLamps(options.district, simulated, retries.signal).then((intersection) => {
    if (intersection === undefined) return;
    ended ??= end();
    const message = 'the simulated lamps stop, because a driver of real lamps has started';
    options.report({ kind: 'error', intersection, message });
    options.replaced?.();
  });
  return {
    isNeeded: () =>
      cabinets.some((cabinet) => cabinet.countRegisteredNodes() > 0) ||
      driversOf(cabinets).some((driver) => driver.isBusy()),
    isInFallback: (id) =>
      cabinets.some(({ drivers }) => drivers.get(id)?.status().fallback === 'playing'),
    fail: (reason) => {
      for (const driver of driversOf(cabinets)) deferErrors(driver.fail.bind(driver))(reason);
      // Close the lamp hardware on exit, so that flashing lamps are not left dark. This `exit`
      // listener must run first, because the one in `program.ts` terminates the process
      // immediately.
      process.off('exit', close).prependOnceListener('exit', close);
    },
    end: () => {
      ended ??= end();
      return ended;
    },
  };
};

/**
 * Wraps a listener so that its errors are rethrown in a microtask and cannot interrupt a lamp
 * change.
 */
const deferErrors =
  <T>(listener: (value: T) => void) =>
  (value: T): void => {
    try {
      listener(value);
    } catch (error) {
      queueMicrotask(() => {
        throw error;
      });
    }
  };

/**
 * Loads the keys that authorise an operator to clear a latched fault, and reloads them when the key
 * file changes.
 */
const watchOperatorKeys = ({ district, keyFile, report }: LampsOptions) => {
  if (keyFile === undefined) return { operators: undefined, unwatch: () => {} };
  const operators = readKeyring(district.name, keyFile);
  const reportError = (message: string) => report({ kind: 'error', message });
  return { operators, unwatch: watchKeyFile(operators, keyFile, reportError) };
};

interface OpenOptions extends LampsOptions {
  readonly operators: Keyring | undefined;
  /** Collects the keys of the drivers, which must be closed with them. */
  readonly keyrings: DriverKeyring[];
  /** Collects the intersections that have simulated lamps on their default socket. */
  readonly simulated: string[];
  readonly lateness: TimerLag;
  /** Ends the attempts to read the stored state. */
  readonly signal: AbortSignal;
}

const driversOf = (cabinets: readonly Cabinet[]): Driver[] =>
  cabinets.flatMap((cabinet) => [...cabinet.drivers.values()]);

const openAll = async (
  cabinets: Cabinet[],
  clock: DriverClock,
  { district, intersections = district.intersections, socket, ...options }: OpenOptions,
): Promise<void> => {
  const {
    hardwareOf,
    latch = latchFolder(district),
    shown = () => {},
    report,
    operators,
    lateness,
  } = options;
  const [safeShown, safeReport] = [deferErrors(shown), deferErrors(report)];
  const latchError = prepareStateFolder(latch);
  for (const target of intersections) {
    const hardware = hardwareOf?.(target);
    // A blocked driver shows no green, so it can show the fault display of any description.
    if (isReal(hardware) && options.blocked === undefined)
      assertAccepted(target, { district, latch });
    if (latchError !== undefined) {
      const message = `the latch cannot be persisted: ${latchError}`;
      report({ kind: 'error', intersection: target.id, message });
    }
    const path = socket ?? cabinetSocket(district, target.id);
    if (socket === undefined) {
      createSocketDirectory(path);
      if (isReal(hardware)) await claimForRealLamps(district, target.id, path);
      else {
        await assertNoRealLamps(district, target.id);
        options.simulated.push(target.id);
      }
    }
    const reportFileError = (message: string) => {
      // An unusable directory has already been reported.
      if (latchError === undefined) safeReport({ kind: 'error', intersection: target.id, message });
    };
    const keys =
      operators &&
      new DriverKeyring(operators, {
        intersection: target.id,
        folder: latch,
        report: reportFileError,
      });
    if (keys) options.keyrings.push(keys);
    const stored = new DriverStoredState(target, {
      folder: latch,
      file: options.file,
      real:
        hardware && isReal(hardware)
          ? {
              district,
              intersection: target.id,
              node: target.node,
              hardware,
              home: latch,
              isHomeFixed: options.latch !== undefined,
              isHomeWritable: latchError === undefined,
            }
          : undefined,
      keys,
      report: (message) => safeReport({ kind: 'error', intersection: target.id, message }),
      reportFileError,
      signal: options.signal,
    });
    const cabinet = await openCabinet(
      { path },
      {
        intersections: [target],
        clock,
        operators: keys,
        keys,
        blocked: options.blocked,
        lateness,
        timestamp: hostTimestamp,
        latchOf: () => stored.read().then(() => stored.latch),
        descriptionsOf: () => stored.descriptions,
        commandRecordOf: () => stored.commands,
        startUpReadOf: () => stored,
        hardwareOf: () => hardware,
        ...(options.loaded && { onLoaded: deferErrors(options.loaded) }),
        show: (intersection, line) => safeShown({ intersection, ...line }),
        report: (value) => safeReport({ intersection: target.id, ...value }),
      },
    );
    cabinets.push(cabinet);
  }
};
