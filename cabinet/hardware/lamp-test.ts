/**
 * A lamp test to run before hardware is put into service. It lights each bulb of an intersection,
 * one signal group at a time with all other groups red, and verifies that the correct bulbs are
 * lit. It is intended for authors of `Hardware` implementations and for installers.
 */

import { hostClock } from '../../platform/host-clock.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { messageOf } from '../../protocol/error-message.ts';
import type { DriverClock } from '../host/driver-timer.ts';
import {
  type Bulbs,
  bulbsFor,
  describeMismatch,
  type ExtraBulb,
  type Indication,
} from './bulbs.ts';
import { type AnyHardware, describeMissingBulbs } from './hardware.ts';
import { FAULT_THRESHOLD_MS } from './lamp-output.ts';
import { findReviewProblem } from './review-gate.ts';

/**
 * The signal states to test. Together they cover every combination of outputs that a signal head
 * uses. The `dark` state also covers the off phase of flashing.
 */
const LAMPS: readonly Lamp[] = ['redAmber', 'green', 'amber', 'dark', 'red'];
const ARROW_LAMPS: Readonly<Record<string, readonly Indication[]>> = {
  flashingYellowArrow: ['greenPermissive'],
  fiveSection: ['greenPermissive', 'amberArrow'],
};
/** Polling interval while waiting for the output feedback to match the commanded state. */
const POLL_INTERVAL_MS = 10;

/**
 * Runs a lamp test: lights every bulb combination, one signal group at a time, and reads the bulbs
 * back. Bulbs get the same 200 ms to respond as under a lamp driver. The test ends with all heads
 * red. It shows greens, so the road must be closed, and no driver may control the same lamps.
 *
 * @param intersection - The intersection. Only its signal groups are used.
 * @param hardware - The hardware to test.
 * @param clock - The clock for timeouts. Defaults to the host's monotonic clock.
 * @returns One message per failed step, or an empty array if the hardware works. The promise never
 * rejects.
 * @example
 * ```ts
 * const hardware = fileHardware('bulbs', intersection);
 * const problems = await checkHardware(intersection, hardware);
 * for (const problem of problems) console.error(problem);
 * ```
 */
export const checkHardware = async (
  intersection: Pick<Intersection, 'groups'>,
  hardware: AnyHardware,
  clock: DriverClock = hostClock,
): Promise<readonly string[]> => runLampSteps(intersection, hardware, { clock });

/** One step of a lamp test. `group` is absent if all heads are red. */
export interface LampStep {
  readonly label: string;
  readonly group?: string;
  /** The bulbs of `group` that should be lit. */
  readonly bulbs: readonly string[];
  readonly problem: string | undefined;
}

interface StepOptions {
  readonly clock: DriverClock;
  /** Called while the bulbs of a step are lit. The next step waits for it. */
  readonly onStep?: (step: LampStep) => Promise<void>;
  /** Skips the remaining steps. The test still ends with all heads red. */
  readonly signal?: AbortSignal;
}

/** Like `checkHardware`, for a person who watches the bulbs. */
export const runLampSteps = async (
  intersection: Pick<Intersection, 'groups'>,
  hardware: AnyHardware,
  { clock, onStep, signal }: StepOptions,
): Promise<readonly string[]> => {
  const { groups } = intersection;
  const missing =
    findReviewProblem(intersection, hardware) ?? describeMissingBulbs(groups, hardware);
  if (missing !== undefined) return [missing];
  const allRed: Bulbs = Object.fromEntries(groups.map(({ id }) => [id, ['red' as const]]));
  const problems: string[] = [];
  const runStep = async (requested: Bulbs<ExtraBulb>, label: string, group?: string) => {
    if (group !== undefined && signal?.aborted) return;
    const problem = await verifyBulbs(groups, requested, hardware, clock);
    if (problem !== undefined) problems.push(`${label}: ${problem}`);
    const own = group === undefined ? { bulbs: ['red'] } : { group, bulbs: requested[group] ?? [] };
    if (onStep) await onStep({ label, ...own, problem });
  };
  await runStep(allRed, 'all red');
  for (const group of groups) {
    for (const lamp of [...(ARROW_LAMPS[group.head ?? ''] ?? []), ...LAMPS]) {
      const requested = { ...allRed, [group.id]: bulbsFor(lamp, group, true) };
      await runStep(requested, `${group.id} ${lamp}`, group.id);
    }
  }
  await runStep(allRed, 'all red again');
  return problems;
};

const verifyBulbs = async (
  groups: readonly Group[],
  requested: Bulbs<ExtraBulb>,
  hardware: AnyHardware,
  clock: DriverClock,
): Promise<string | undefined> => {
  const untilMs = clock.now() + FAULT_THRESHOLD_MS;
  try {
    hardware.light(requested);
    for (;;) {
      const mismatch = describeMismatch(groups, requested, hardware.sense());
      if (mismatch === undefined || clock.now() >= untilMs) return mismatch;
      await new Promise<void>((resolve) => void clock.setTimeout(resolve, POLL_INTERVAL_MS));
    }
  } catch (error) {
    return messageOf(error);
  }
};
