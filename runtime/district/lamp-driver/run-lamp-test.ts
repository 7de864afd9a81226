/**
 * Runs the lamp test of `greenwave lamp-test` on bulb files. It holds the same locks as a lamp
 * driver, from before the confirmation until all heads are red again, so the two never run together.
 * It refuses lamps that their driver has left dark by order, because people may be working on them.
 */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { bulbDirectoryOf, fileHardware } from '../../../cabinet/hardware/file-hardware.ts';
import type { AnyHardware } from '../../../cabinet/hardware/hardware.ts';
import { lockHardware } from '../../../cabinet/hardware/hardware-lock.ts';
import { type LampStep, runLampSteps } from '../../../cabinet/hardware/lamp-test.ts';
import { assertReviewed } from '../../../cabinet/hardware/review-gate.ts';
import { WATCHDOG_TOGGLE_INTERVAL_MS } from '../../../cabinet/hardware/watchdog-pulse.ts';
import { CabinetError, cabinetSocket, isListening } from '../../../cabinet/host/address.ts';
import { hostClock } from '../../../platform/host-clock.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { suggestCommand } from '../../../protocol/suggested-command.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { latchFolder } from '../io/disk-latch.ts';
import { findBulbRecords, revisionOf } from './bulb-records.ts';
import { assertCanDrivePins } from './lamp-hardware.ts';

export interface LampTestOptions {
  readonly district: District;
  readonly intersection: Intersection;
  readonly folder: string;
  /** The driver's latch directory, if it is in none of the usual places. */
  readonly latch?: string | undefined;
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

const assertNotOrderedDark = async (
  options: LampTestOptions,
  hardware: AnyHardware,
): Promise<void> => {
  const { district, intersection, latch: home = latchFolder(district) } = options;
  const { id } = intersection;
  const records = await findBulbRecords({ district, intersection: id, hardware, home });
  const damaged = records.find(({ isDamaged }) => isDamaged);
  if (damaged)
    throw new OperatorError(
      `${damaged.file} is damaged, so ${id} may be ordered dark; delete the file if nobody works on the lamps`,
    );
  const dark = records.find(
    (one) => one.record.isDark && revisionOf(one) === revisionOf(records[0]),
  );
  if (!dark) return;
  const end = suggestCommand({ name: 'order', operands: [id, 'normal'] });
  throw new OperatorError(
    `${id} is ordered dark (${dark.file}), so people may be working on its lamps; once they have ` +
      `finished, start its lamp driver and its node, and end the order with ${end}`,
  );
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
    await assertNotOrderedDark(options, hardware);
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
