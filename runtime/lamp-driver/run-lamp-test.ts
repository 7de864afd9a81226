/**
 * Runs the lamp test of `greenwave lamp-test` on bulb files. It holds the same locks as a lamp
 * driver, from before the confirmation until all heads are red again, so the two never run together.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { bulbDirectoryOf, fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import type { AnyHardware } from '../../cabinet/hardware/hardware.ts';
import { lockHardware } from '../../cabinet/hardware/hardware-lock.ts';
import { type LampStep, runLampSteps } from '../../cabinet/hardware/lamp-test.ts';
import { assertReviewed } from '../../cabinet/hardware/review-gate.ts';
import { WATCHDOG_TOGGLE_INTERVAL_MS } from '../../cabinet/hardware/watchdog-pulse.ts';
import { CabinetError, cabinetSocket, isListening } from '../../cabinet/host/address.ts';
import { hostClock } from '../../cabinet/host/host-clock.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../files/operator-error.ts';
import { assertCanDrivePins } from './lamp-hardware.ts';

export interface LampTestOptions {
  readonly district: District;
  readonly intersection: Intersection;
  readonly folder: string;
  /** Time for which each step stays lit. */
  readonly holdMs: number;
  /** Called before any bulb is switched. Throws to cancel, or returns a signal that ends the test. */
  readonly confirm: () => Promise<AbortSignal>;
  readonly onStep: (step: LampStep) => void;
}

const openHardware = async ({ district, intersection, folder }: LampTestOptions) => {
  const { id } = intersection;
  assertReviewed(intersection, district);
  const directory = bulbDirectoryOf(folder, intersection);
  // `fileHardware` would create ordinary files, and the test would pass without lighting anything.
  if (!existsSync(directory))
    throw new OperatorError(`${directory} does not exist; link each bulb to its pin first`);
  if (await isListening(cabinetSocket(district, id)))
    throw new OperatorError(`a lamp driver serves ${id}; stop it before the lamp test`);
  assertCanDrivePins();
  const hardware: AnyHardware = fileHardware(folder, intersection);
  const warnings: string[] = [];
  const report = (message: string) => void warnings.push(message);
  const lock = await lockHardware(hardware.files ?? [], { served: id, report });
  if (warnings.length === 0) return { hardware, lock };
  lock.release();
  throw new OperatorError(warnings.join('\n'));
};

/** Feeds the watchdog, which would otherwise flash the lamps. The result ends the pulse. */
const feedWatchdog = (hardware: AnyHardware): (() => string[]) => {
  let isHigh = false;
  let problems: string[] = [];
  const timer = setInterval(() => {
    isHigh = !isHigh;
    try {
      hardware.setWatchdog?.(isHigh);
    } catch (error) {
      problems = [`the watchdog output cannot be switched: ${(error as Error).message}`];
    }
  }, WATCHDOG_TOGGLE_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    return problems;
  };
};

/** Returns the problems that the test found. Throws an `OperatorError` if it may not run. */
export const runLampTest = async (options: LampTestOptions) => {
  const { hardware, lock } = await openHardware(options).catch((error: unknown) => {
    throw error instanceof CabinetError ? new OperatorError(error.message) : error;
  });
  try {
    const signal = await options.confirm();
    const endPulse = feedWatchdog(hardware);
    const onStep = async (step: LampStep) => {
      options.onStep(step);
      await sleep(options.holdMs, undefined, { signal }).catch(() => {});
    };
    const steps = { clock: hostClock, onStep, signal };
    const problems = await runLampSteps(options.intersection, hardware, steps);
    return { problems: [...problems, ...endPulse()], isComplete: !signal.aborted };
  } finally {
    lock.release();
  }
};
