/**
 * Decides which signals stop a command. SIGHUP means that a terminal has closed, so it stops only a
 * command that prints to one. Under `nohup` or a service manager, a lost login session must not end
 * a node or a lamp driver.
 *
 * `nohup` cannot be recognised by the ignored signal that it passes on, because Node.js resets all
 * signal dispositions at startup. It does redirect both outputs away from the terminal.
 */
import { isatty } from 'node:tty';

/** Determined at startup, because a terminal that has hung up is no longer reported as one. */
const hasTerminal = isatty(1) || isatty(2);

export const STOP_SIGNALS: readonly NodeJS.Signals[] = hasTerminal
  ? ['SIGINT', 'SIGTERM', 'SIGHUP']
  : ['SIGINT', 'SIGTERM'];

/** Disables the default action of SIGHUP, which is to terminate, unless there is a terminal. */
export const ignoreHangUpWithoutTerminal = (): void => {
  if (!hasTerminal) process.on('SIGHUP', () => {});
};

/**
 * The signals that would end or pause a process and that Node.js can catch. Those that report a
 * fault of the program, such as SIGSEGV, are left out. A system ignores the names that it lacks.
 */
const DISRUPTIVE_SIGNALS: readonly NodeJS.Signals[] = [
  'SIGINT',
  'SIGTERM',
  'SIGHUP',
  'SIGQUIT',
  'SIGBREAK',
  'SIGABRT',
  'SIGUSR2',
  'SIGALRM',
  'SIGVTALRM',
  'SIGPROF',
  'SIGXCPU',
  'SIGIO',
  'SIGPWR',
  'SIGSTKFLT',
  'SIGTSTP',
  'SIGTTIN',
  'SIGTTOU',
];

/**
 * Disables the default action of every such signal, for a process that would leave a green lit.
 * Other listeners still run. Returns a function that restores the default actions.
 */
export const disableSignalDefaults = (): (() => void) => {
  const ignore = () => {};
  for (const name of DISRUPTIVE_SIGNALS) process.on(name, ignore);
  return () => {
    for (const name of DISRUPTIVE_SIGNALS) process.off(name, ignore);
  };
};
