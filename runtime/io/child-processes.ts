/**
 * Starts and stops child processes on every operating system. Windows has no signals, process
 * groups or `sh`: `kill` ends a process at once, without running its handlers. Windows does end
 * every child that is not detached when this process exits.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { onParentMessage } from './supervision.ts';

export const HAS_SIGNALS = process.platform !== 'win32';

const STOP_MESSAGE = 'stop';

/** Append this to the `stdio` of a child that has no IPC channel, so that `requestStop` works. */
export const STOP_CHANNEL = HAS_SIGNALS ? [] : (['ipc'] as const);

/** Asks a `greenwave` command to shut down gracefully, with SIGTERM or an IPC message. */
export const requestStop = (child: ChildProcess | undefined): void => {
  if (!HAS_SIGNALS && child?.connected) child.send(STOP_MESSAGE, () => {});
  else child?.kill('SIGTERM');
};

/** Calls `stop` on the message that `requestStop` sends instead of SIGTERM. */
export const onStopMessage = (stop: () => void): void => {
  if (HAS_SIGNALS) return;
  onParentMessage(STOP_MESSAGE, stop);
  process.channel?.unref();
};

/**
 * Spawn options for a child that Ctrl-C in the terminal must not reach. It gets a process group of
 * its own, or on Windows a hidden console, unless it inherits a stream.
 */
export const WITHOUT_CTRL_C = { detached: HAS_SIGNALS, windowsHide: true } as const;

/**
 * Runs the command `$1` beside a watchdog, which kills the whole process group when file descriptor
 * 3 closes. The command and its children therefore end even if this process is killed.
 */
const WATCHDOG_SCRIPT =
  '{ read -r _ <&3; kill -s KILL 0; } >/dev/null 2>&1 & exec /bin/sh -c "$1" 3<&-';

/**
 * Runs a user's command line in `sh` or `cmd.exe`, with pipes for its input and output. If this
 * process is killed on Windows, the command only sees the end of its input.
 */
export const startShellCommand = (command: string): ChildProcess =>
  HAS_SIGNALS
    ? spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT, 'sh', command], {
        stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
        detached: true,
      })
    : spawn(command, { stdio: ['pipe', 'pipe', 'inherit'], shell: true });

/** Kills a command that `startShellCommand` started, with its children. */
export const killShellCommand = (child: ChildProcess): void => {
  const { pid, exitCode, signalCode } = child;
  if (pid === undefined) return;
  if (HAS_SIGNALS) {
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // The process group has already ended.
    }
  } else if (exitCode === null && signalCode === null) {
    spawnSync('taskkill', ['/pid', `${pid}`, '/t', '/f'], { stdio: 'ignore' });
    child.kill();
  }
};

/**
 * Quotes a word of a command line that the user may paste into this system's shell. On Windows, a
 * backslash is an escape only before a quotation mark, so only those backslashes are doubled.
 */
export const quoteForShell = (word: string): string => {
  if (process.platform !== 'win32')
    return /^[\w.,:=/+%@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
  // PowerShell interprets a comma, and an at sign that begins a word.
  if (/^(?!@)[\w.:=/\\+@-]+$/.test(word)) return word;
  return `"${word.replace(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')}"`;
};

/**
 * For a helper process that opens no network connections. Loading extra CA certificates would
 * dominate its startup time.
 */
export const LEAN_CHILD_ENV = { NODE_OPTIONS: '', NODE_EXTRA_CA_CERTS: '' };
