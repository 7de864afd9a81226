/**
 * Ties processes to the `greenwave up` that started them: nodes begin at its word, and all end when
 * it is gone. A killed process cannot stop its children, but its channel to them closes, whatever
 * ended it. Processes that somebody else started with such a channel, as process managers do, begin
 * at once and outlive it.
 */
import type { ChildProcess } from 'node:child_process';

const MARK = 'GREENWAVE_SUPERVISED';
const RELEASE = 'begin';

/** The environment of a process that ends with this one. It needs a channel (`ipc`), too. */
export const supervisedEnvironment = (): NodeJS.ProcessEnv => ({ ...process.env, [MARK]: '1' });

/** Calls `lost` when the `greenwave up` that started this process is gone, if there was one. */
export const onSupervisorLost = (lost: () => void): void => {
  if (process.env[MARK] === undefined) return;
  if (!process.connected) {
    lost();
    return;
  }
  process.once('disconnect', lost);
  // The channel must not keep the process alive.
  process.channel?.unref();
};

/** Lets a child begin that waits in `isReleased`. One that has ended meanwhile needs no word. */
export const releaseChild = (child: ChildProcess | undefined): void => {
  if (child?.connected) child.send(RELEASE, () => {});
};

/**
 * Waits until `greenwave up` lets this process begin, if that has started it. Returns false if
 * `stopped` resolves before. Others get the messages that came so far only if they listen already.
 */
export const isReleased = async (stopped: Promise<unknown>): Promise<boolean> => {
  if (process.env[MARK] === undefined) return true;
  const released = new Promise<boolean>((resolve) => {
    process.on('message', (word) => word === RELEASE && resolve(true));
  });
  // Nothing else keeps the process alive yet.
  process.channel?.ref();
  const answer = await Promise.race([stopped.then(() => false), released]);
  process.channel?.unref();
  return answer;
};
