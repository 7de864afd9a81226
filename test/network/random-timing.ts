/** Random waits and durations, generated from the testbed's seed. */
import { setTimeout as pass } from 'node:timers/promises';
import { machineMs } from './lamp-record.ts';
import type { Testbed } from './testbed.ts';

/** Length of the signal cycle, including all stages and stage changes. */
const CYCLE_MS = 9_000;
/** Typical duration of a green. */
const GREEN_MS = 3_000;
const STOPPED_MS_MIN = 100;
const STOPPED_MS_MAX = 15_000;

/** Waits until a random point in the signal cycle. */
export const waitRandomly = async ({ random }: Testbed): Promise<void> => {
  await pass(random() * CYCLE_MS);
};

/**
 * Returns a random suspension time with a log-uniform distribution. It ranges from a brief pause to
 * well beyond the time at which peers declare the node failed.
 */
export const randomStopMs = ({ random }: Testbed): number =>
  Math.round(STOPPED_MS_MIN * (STOPPED_MS_MAX / STOPPED_MS_MIN) ** random());

/** Waits until a random point in the node's next green. */
export const waitIntoGreenOf = async (
  { cluster, random }: Testbed,
  node: string,
): Promise<void> => {
  await cluster.waitForGreen([node], machineMs());
  await pass(random() * GREEN_MS);
};
