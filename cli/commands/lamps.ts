/**
 * `greenwave lamps`: runs the lamp drivers of one or more intersections in a process of their own.
 *
 * The lamps are shown in the terminal, kept in memory, or written to files like those of GPIO pins.
 * With `--json` every change is also a line on standard output, for programs that check or draw
 * them.
 */

import { Option } from 'commander';
import pc from 'picocolors';
import { stopMsMaxOf } from '../../cabinet/conflict-table.ts';
import {
  eventLogFolder,
  recordLamps,
} from '../../integrations/event-log/cabinet/cabinet-recorders.ts';
import { crashFolder, handleCrashes } from '../../runtime/crash-report.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { makeFolder } from '../../runtime/files/system-errors.ts';
import {
  complain,
  endLog,
  liveJsonPrinter,
  livePrinter,
  openLog,
} from '../../runtime/io/live-output.ts';
import { untilStopped } from '../../runtime/lamp-driver-lifetime.ts';
import { hardwareOf, type LampsKind } from '../../runtime/lamp-hardware.ts';
import { type RunningLamps, runLamps } from '../../runtime/run-lamp-driver.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  crashesOption,
  eventLogOption,
  keyFileOption,
  lampsKind,
  seconds,
} from '../options/options.ts';
import { jsonJournal, plainJournal, writeToBoth } from '../output/lamp-lines.ts';

/** How long the end of a driver waits for its output at most. In milliseconds. */
const OUTPUT_MS_MAX = 200;
const endOutput = () => endLog(OUTPUT_MS_MAX);

interface Options {
  readonly driver: LampsKind;
  readonly socket?: string;
  readonly linger?: number;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly json?: true;
  readonly crashes?: string;
  readonly eventLog?: string;
}

/** Ends after SIGTERM or SIGINT, when all lamps are red. A second signal ends it at once. */
export const lampsCommand: DocumentedCommand = new DocumentedCommand('lamps')
  .argument('<district>', 'district file')
  .argument('[intersection...]', 'which intersections to drive (default: all)')
  .addOption(
    new Option('--driver <kind>', 'where lamps are shown: terminal, memory, or files:DIR')
      .argParser(lampsKind)
      .default({ kind: 'terminal' }, 'terminal'),
  )
  .option('--socket <path>', 'Unix socket to listen on (for one intersection only)')
  .option('--linger <seconds>', 'end when no node has been connected for this long', seconds)
  .option(
    '--latch <dir>',
    'folder in which a latch to flashing outlives this process (default: in the state folder)',
  )
  .addOption(keyFileOption())
  .option('--json', 'print journal lines')
  .addOption(eventLogOption())
  .addOption(crashesOption())
  .document({
    notes: [
      'With `--driver files:DIR` each bulb is a file, as of GPIO pins: DIR/INTERSECTION/GROUP/BULB/value holds 1 for on and 0 for off. BULB is red, amber or green (for pedestrians red or green). DIR/INTERSECTION is made if it is missing. To drive pins, make BULB a link to /sys/class/gpio/gpioN. To check lamps by inputs of their own, make BULB-sensed such a link too.',
      'Bulbs are read back after each change and four times a second. A bulb that does not follow its switch, or cannot be switched, latches the intersection to flashing until `greenwave clear`. With `--key-file` only an operator can clear it.',
      'SIGTERM or SIGINT ends every green as soon as its minimum is over, with its amber, then the process. A second signal ends it at once. Whatever stops the process has to wait for that, or greens stay lit. At its start the driver prints how long it may take: the longest minimum green, amber and red clearance of a signal group together. systemd waits for `TimeoutStopSec`, Docker for `stop_grace_period` or `docker stop --time` (10 seconds by default), Kubernetes for `terminationGracePeriodSeconds` (30 seconds).',
      'Nothing that reads its output can stop the driver: a paused terminal, a program that ends, a full disk. What cannot be written in time is left out and counted.',
    ],
    examples: [
      {
        does: 'Drive the lamps of one intersection, and show them in the terminal',
        run: 'greenwave lamps districts/arterial.json a3',
        isEndless: true,
      },
      {
        does: 'Drive them as files',
        run: 'greenwave lamps districts/arterial.json a3 --driver files:lamps',
        isEndless: true,
      },
    ],
    exits: {
      0: 'it was stopped by a signal, or ended after --linger',
      4: 'it crashed; the message names the report',
    },
  })
  .action(async (file: string, ids: string[], options: Options) => {
    const district = readDistrict(file);
    const intersections = chosenIntersections(file, district, ids);
    const { json, driver, socket, latch, keyFile } = options;
    if (socket !== undefined && intersections.length !== 1) {
      throw new OperatorError(`--socket is for one intersection, not ${intersections.length}`);
    }
    if (driver.kind === 'files') makeFolder(driver.folder);
    // Before any lamp is lit: from here on nothing that is printed can stop this process.
    openLog();
    const say = livePrinter();
    const printed = json ? jsonJournal(liveJsonPrinter()) : plainJournal(say, driver);
    let running: RunningLamps | undefined;
    const recordLine = handleCrashes({
      name: 'lamps',
      folder: options.crashes ?? crashFolder(district),
      // The lamp driver is the last safety check. After an error in it, the intersection stays
      // latched until somebody has looked.
      safe: (reason) => running?.fail(reason),
      tell: (message) => complain(`greenwave: ${message}`),
      told: endOutput,
    });
    const journal = writeToBoth(jsonJournal(recordLine), printed);
    const ownerOf = (id = '') => intersections.find((one) => one.id === id)?.node ?? id;
    const eventLog = recordLamps(intersections, {
      district,
      folder: eventLogFolder(district, options),
      report: (message, id) =>
        journal.report({ kind: 'error', intersection: id, message }, ownerOf(id)),
    });
    const lamps = await runLamps({
      district,
      intersections,
      hardwareOf: (one) => hardwareOf(driver, one),
      ...(socket !== undefined && { socket }),
      ...(latch !== undefined && { latch }),
      ...(keyFile !== undefined && { keyFile }),
      shown: (shown) => {
        journal.lamps(shown, ownerOf(shown.intersection));
        eventLog.shown(shown.intersection, shown.lamps);
      },
      report: (report) => journal.report(report, ownerOf(report.intersection)),
    });
    running = lamps;
    const stopped = untilStopped(lamps, options.linger);
    if (!json) {
      const names = intersections.map(({ id }) => id).join(', ');
      const stopS = Math.ceil(Math.max(...intersections.map(stopMsMaxOf)) / 1000);
      say(pc.dim(`drives the lamps of ${names}; a stop may take ${stopS} s, to end greens`));
    }
    await stopped;
    await lamps.end();
    await eventLog.end();
    await endOutput();
  });
