/**
 * `greenwave lamps`: runs the lamp drivers of one or more intersections in a dedicated process.
 * Lamp states are shown in the terminal, held in memory, or written to GPIO-style files. With
 * `--json`, every change is also printed to standard output, for tools that check or display the
 * lamps.
 */

import { styleText } from 'node:util';
import { Option } from 'commander';
import { computeMaxShutdownMs } from '../../cabinet/rules/timing-rules.ts';
import { eventLogFolder, recordLamps } from '../../gateways/event-recorder/cabinet-recorders.ts';
import { crashFolder, handleCrashes } from '../../runtime/district/crash-report.ts';
import { listObjections } from '../../runtime/district/files/district-check.ts';
import { readDistrictFile } from '../../runtime/district/files/district-file.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import {
  type DriverFiles,
  type DriverStartUp,
  prepareDriver,
  rememberStart,
} from '../../runtime/district/lamp-driver/driver-start-up.ts';
import { untilStopped } from '../../runtime/district/lamp-driver/lamp-driver-lifetime.ts';
import {
  assertCanDrivePins,
  createHardware,
  type LampsKind,
} from '../../runtime/district/lamp-driver/lamp-hardware.ts';
import { raisePriority } from '../../runtime/district/lamp-driver/process-priority.ts';
import { type RunningLamps, runLamps } from '../../runtime/district/lamp-driver/run-lamp-driver.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeFolder } from '../../runtime/files/system-errors.ts';
import {
  closeLog,
  createLivePrinter,
  liveJsonPrinter,
  openLog,
  printError,
} from '../../runtime/io/live-output.ts';
import { createPrinter, onLampStopSignal } from '../../runtime/io/process-io.ts';
import { retryUntilAvailable } from '../../runtime/start-up-retry.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  crashesOption,
  eventLogOption,
  keyFileOption,
  parseLampsKind,
  parseSeconds,
  parseSocketPath,
  quietOption,
} from '../options/options.ts';
import { type TimingWarningOptions, timingWarningsOption } from '../options/timing-warnings.ts';
import { createJsonWriter, createTextWriter, quietly, writeToBoth } from '../output/lamp-lines.ts';
import { formatTimingWarnings } from '../output/timing-warning-text.ts';

/** Maximum time to wait for the output to be flushed when the lamp driver exits. */
const FLUSH_TIMEOUT_MS = 200;
const flushOutput = () => closeLog(FLUSH_TIMEOUT_MS);

const NO_PRIORITY_WARNING =
  'greenwave: cannot get real-time priority, so a busy host may trip the watchdog; ' +
  'install chrt (util-linux), and run as root or with LimitRTPRIO=10';

interface Options extends TimingWarningOptions {
  readonly driver: LampsKind;
  readonly check?: true;
  readonly socket?: string;
  readonly linger?: number;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly json?: true;
  readonly quiet?: true;
  readonly crashes?: string;
  readonly eventLog?: string;
}

/** The `lamps` command. After a stop signal, it exits once all lamps are red. */
export const lampsCommand: DocumentedCommand = new DocumentedCommand('lamps')
  .argument('<district>', 'district file')
  .argument('[intersection...]', 'intersections to control (default: all)')
  .addOption(
    new Option('--driver <kind>', 'lamp output: terminal, memory or files:DIR')
      .argParser(parseLampsKind)
      .default({ kind: 'terminal' }, 'terminal'),
  )
  .option('--check', 'only check whether real lamps may run the file; starts no driver')
  .option(
    '--socket <path>',
    'Unix socket to listen on (requires a single intersection)',
    parseSocketPath,
  )
  .option('--linger <seconds>', 'exit after this time without a connected node', parseSeconds)
  .option(
    '--latch <dir>',
    'directory in which latched faults persist across restarts (default: in the state directory)',
  )
  .addOption(keyFileOption())
  .option('--json', 'print the journal as JSON lines')
  .addOption(quietOption())
  .addOption(eventLogOption())
  .addOption(crashesOption())
  .addOption(timingWarningsOption())
  .document({
    notes: [
      'With `--driver files:DIR`, each lamp output is a GPIO-style file: ' +
        'DIR/INTERSECTION/GROUP/BULB/value contains 1 for on and 0 for off. BULB is the lamp ' +
        'colour: red, amber or green (red or green for pedestrians), or yellowArrow for a ' +
        'flashing yellow arrow, or amberArrow and greenArrow for a five-section head. DIR/INTERSECTION is ' +
        'created if it does not exist. To drive real pins, make BULB a symbolic link to ' +
        '/sys/class/gpio/gpioN. To read output feedback from a separate input pin, create a ' +
        'symbolic link named BULB-sensed in the same way.',
      'The driver reads the output feedback after each change and four times per second. ' +
        'If the feedback differs from the commanded state, or an output cannot be switched, ' +
        'the intersection is latched to flashing until `greenwave clear` is run. With ' +
        '`--key-file`, clearing the latch requires a key that permits `clear`.',
      'On SIGTERM or SIGINT, the driver ends each green after its minimum time, shows amber, ' +
        'and then exits. Further signals have no effect, except SIGKILL. The process manager must ' +
        'wait for this sequence, or greens stay lit. At startup, the driver prints the maximum ' +
        'shutdown time: the longest minimum green plus the longest amber and red ' +
        'clearance. docs/operate/installation.md#graceful-shutdown says how to set the timeout.',
      'With `--driver files:DIR`, the driver refuses an unreviewed intersection, and an unlisted ' +
        'conflict or a yellow trap that the file does not accept. It also refuses a short amber, ' +
        'minimum green, walk or pedestrian clearance, and a signal group without conflicts, unless the file ' +
        'accepts it or this cabinet already runs it. `--check` lists all of these.',
      'Output never blocks or stops the driver, even if the terminal is ' +
        'paused, the reading process exits or the disk is full. Lines that ' +
        'cannot be written in time are dropped and counted.',
      'docs/connect/lamps.md describes the watchdog output and simulated lamps, and ' +
        'docs/operate/installation.md#unusable-files what happens if a file cannot be used.',
    ],
    examples: [
      {
        does: 'Control the lamps of one intersection and show them in the terminal',
        run: 'greenwave lamps districts/arterial.json a3',
        isEndless: true,
      },
      {
        does: 'Switch the pins of a cabinet',
        run: 'greenwave lamps town.json x1 --driver files:/var/lib/greenwave/bulbs',
        needs: 'wired bulbs',
      },
      {
        does: 'Check a file before an installation or an upgrade',
        run: 'greenwave lamps districts/arterial.json --check',
        prints: 'real lamps may run a1, a2, a3, a4, a5, a6',
      },
    ],
    exits: {
      0: 'stopped by a signal or by a driver of real lamps, the --linger time expired, or --check found nothing',
      2: 'invalid arguments or input file, or real lamps may not run the file',
      4: 'the lamp driver crashed; the error message contains the path of the crash report',
    },
  })
  .action(async (file: string, ids: string[], options: Options) => {
    const { json, driver, latch, keyFile } = options;
    if (options.check && json) throw new OperatorError('--check prints no journal; omit --json');
    if (options.check) return checkFile(file, ids);
    if (driver.kind === 'files') assertCanDrivePins();
    const files: DriverFiles = {
      file,
      ids,
      ...(latch !== undefined && { latch }),
      ...(keyFile !== undefined && { keyFile }),
      ...(driver.kind === 'files' && { pins: driver.folder }),
    };
    const stop = new AbortController();
    const prepare = () => prepareWhenPinsAreReady(files, stop);
    const startUp = await prepare();
    if (!startUp) return;
    const count = startUp.intersections.length;
    if (options.socket !== undefined && count !== 1) {
      throw new OperatorError(
        `--socket requires exactly one intersection, but ${count} are selected`,
      );
    }
    if (driver.kind === 'files') makeFolder(driver.folder);
    // Switch to non-blocking output before any lamp is lit, so that printing cannot stall this
    // process.
    openLog();
    const print = createLivePrinter();
    const outputWriter = json
      ? createJsonWriter(liveJsonPrinter())
      : createTextWriter(print, driver);
    let running: RunningLamps | undefined;
    const { recordLine } = handleCrashes({
      name: 'lamps',
      folder: options.crashes ?? crashFolder(startUp.district),
      // The lamp driver is the final safety layer. After a driver crash, the intersection keeps
      // flashing until an operator inspects it and clears the fault.
      enterSafeState: (reason) => running?.fail(reason),
      report: (message) => printError(`greenwave: ${message}`),
      flush: flushOutput,
    });
    const journal = writeToBoth(
      createJsonWriter(recordLine),
      options.quiet ? quietly(outputWriter) : outputWriter,
    );
    let stopped: Promise<void> | undefined;
    for (let current: DriverStartUp | undefined = startUp; current; current = await prepare()) {
      running = await startDrivers(current, {
        files,
        options,
        journal,
        replaced: () => stop.abort(),
      });
      const isNeeded = () => running?.isNeeded() === true;
      stopped ??= untilStopped({ isNeeded }, options.linger, stop.signal).then(() => stop.abort());
      if (!json) print(styleText('dim', describeStart(current)));
      await (current.waitForChange?.(stop.signal) ?? stopped);
      await running.end();
      if (stop.signal.aborted) break;
    }
    await flushOutput();
  });

const checkFile = (file: string, ids: readonly string[]): void => {
  const read = readDistrictFile(file);
  const intersections = selectIntersections(file, read.district, ids);
  const objections = intersections.flatMap((one) => listObjections(one, read));
  if (objections.length > 0)
    throw new OperatorError([`${file} is not ready for real lamps`, ...objections].join('\n'));
  createPrinter()(`real lamps may run ${intersections.map(({ id }) => id).join(', ')}`);
};

/** Resolves to undefined if a signal has stopped the process meanwhile. */
const prepareWhenPinsAreReady = (files: DriverFiles, stop: AbortController) => {
  let isWaiting = false;
  const onUnavailable = (cause: string) => {
    if (!isWaiting) onLampStopSignal(() => stop.abort());
    isWaiting = true;
    printError(`greenwave: the lamp driver waits, because ${cause}`);
  };
  return retryUntilAvailable(() => prepareDriver(files), { onUnavailable, signal: stop.signal });
};

const describeStart = ({ intersections }: DriverStartUp): string => {
  const names = intersections.map(({ id }) => id).join(', ');
  const stopS = Math.ceil(Math.max(...intersections.map(computeMaxShutdownMs)) / 1000);
  return `controlling the lamps of ${names}; shutdown may take up to ${stopS} s to end greens safely`;
};

interface StartOptions {
  readonly files: DriverFiles;
  readonly options: Options;
  readonly journal: ReturnType<typeof writeToBoth>;
  readonly replaced: () => void;
}

/** Starts the lamp drivers with their event logs. */
const startDrivers = async (
  { district, intersections, list, fileProblem, blocked }: DriverStartUp,
  { files, options, journal, replaced }: StartOptions,
): Promise<RunningLamps> => {
  const { driver, socket, latch, keyFile, timingWarnings: detail } = options;
  const isSelected = ({ id }: { id: string }) => intersections.some((one) => one.id === id);
  const warnings = list ? formatTimingWarnings(district, { detail, isSelected, list }) : [];
  for (const warning of warnings) printError(warning);
  if (blocked !== undefined) printError(`greenwave: ${blocked}`);
  const ownerOf = (id = '') =>
    intersections.find((intersection) => intersection.id === id)?.node ?? id;
  const reportError = (message: string, id: string) =>
    journal.report({ kind: 'error', intersection: id, message }, ownerOf(id));
  let running: RunningLamps | undefined;
  // Without the district file, the phase numbers of an event log are unknown.
  const eventLog = recordLamps(blocked === undefined ? intersections : [], {
    district,
    folder: eventLogFolder(district, options),
    isInFallback: (id) => running?.isInFallback(id) === true,
    report: reportError,
  });
  const lamps = await runLamps({
    district,
    file: files.file,
    intersections,
    hardwareOf: (intersection) => {
      const hardware = createHardware(driver, intersection, (text) =>
        printError(`warning: ${text}`),
      );
      if (hardware?.setWatchdog) raisePriority(() => printError(NO_PRIORITY_WARNING));
      return hardware;
    },
    ...(socket !== undefined && { socket }),
    ...(latch !== undefined && { latch }),
    ...(blocked === undefined ? keyFile !== undefined && { keyFile } : { blocked }),
    replaced,
    loaded: (intersection) => {
      eventLog.redescribe(intersection);
      void rememberStart(files, district, intersection);
    },
    shown: (shown) => {
      journal.lamps(shown, ownerOf(shown.intersection));
      eventLog.record(shown.intersection, shown.lamps);
    },
    report: (report) => journal.report(report, ownerOf(report.intersection)),
  });
  running = lamps;
  const problem = blocked ?? fileProblem;
  for (const intersection of intersections) {
    if (problem !== undefined) reportError(problem, intersection.id);
    if (blocked === undefined) void rememberStart(files, district, intersection);
  }
  return { ...lamps, end: () => lamps.end().then(eventLog.end) };
};
