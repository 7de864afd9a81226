/**
 * Ties child processes to the `greenwave up` process (the supervisor) that started them. Nodes wait
 * for the supervisor's start message, and all children exit when the supervisor does. A killed
 * supervisor cannot stop its children, so they watch their IPC channel, which closes on any kind of
 * exit. A process with an IPC channel to another parent, such as a process manager, starts
 * immediately and keeps running when that parent exits.
 */
import type { ChildProcess } from 'node:child_process';

const SUPERVISED_VARIABLE = 'GREENWAVE_SUPERVISED';
const START_MESSAGE = 'begin';

/**
 * Returns the environment for a child process that must exit together with this process. The child
 * also needs an IPC channel (`ipc`).
 */
export const supervisedEnvironment = (): NodeJS.ProcessEnv => ({
  ...process.env,
  [SUPERVISED_VARIABLE]: '1',
});

/** Returns true if `greenwave up` started this process. */
export const isSupervised = (): boolean => process.env[SUPERVISED_VARIABLE] !== undefined;

/**
 * Calls `onLost` when the supervising `greenwave up` process exits. Does nothing if this process is
 * not supervised.
 */
export const onSupervisorLost = (onLost: () => void): void => {
  if (!isSupervised()) return;
  if (!process.connected) {
    onLost();
    return;
  }
  process.once('disconnect', onLost);
  // The IPC channel must not keep the process alive.
  process.channel?.unref();
};

const receivedMessages = new Set<string>();

/**
 * Calls `onMessage` when the parent sends `expected`, or has already sent it. Node.js passes queued
 * messages only to the first listener, so they are remembered for later callers.
 */
export const onParentMessage = (expected: string, onMessage: () => void): void => {
  if (receivedMessages.has(expected)) onMessage();
  process.on('message', (message) => {
    if (typeof message === 'string') receivedMessages.add(message);
    if (message === expected) onMessage();
  });
};

/**
 * Sends the start message to a child process that is waiting for it. Does nothing if the child has
 * already exited.
 */
export const releaseChild = (child: ChildProcess | undefined): void => {
  if (child?.connected) child.send(START_MESSAGE, () => {});
};

/**
 * Waits for the start message from `greenwave up`, if this process is supervised. Returns false if
 * `stopped` resolves first. IPC messages that arrive in the meantime reach only the listeners that
 * are already registered.
 */
export const waitForRelease = async (stopped: Promise<unknown>): Promise<boolean> => {
  if (!isSupervised()) return true;
  const released = new Promise<boolean>((resolve) => {
    onParentMessage(START_MESSAGE, () => resolve(true));
  });
  // Call `ref()` on the IPC channel while waiting, because nothing else keeps the event loop alive
  // yet.
  process.channel?.ref();
  const isReleased = await Promise.race([stopped.then(() => false), released]);
  process.channel?.unref();
  return isReleased;
};
