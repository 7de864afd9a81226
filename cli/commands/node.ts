/** `greenwave node`: runs one node of a district in a dedicated process. */

import { styleText } from 'node:util';
import { Option } from 'commander';
import type { Store } from '../../actors/district/io/store.ts';
import type { GreenwaveNode } from '../../actors/district/node/node.ts';
import { eventLogFolder, recordNode } from '../../gateways/event-recorder/cabinet-recorders.ts';
import { createExcerptReader } from '../../gateways/event-recorder/excerpt-reader.ts';
import type { LampsShowing } from '../../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { intersectionOf, isShared, nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { crashFolder, handleCrashes } from '../../runtime/district/crash-report.ts';
import { readStartUpDistrict } from '../../runtime/district/files/start-up-district.ts';
import { runNode } from '../../runtime/district/host/run-node.ts';
import type { RunNodeOptions } from '../../runtime/district/host/run-node-options.ts';
import { latchFolder } from '../../runtime/district/io/disk-latch.ts';
import { lampsAt } from '../../runtime/district/lamp-driver/lamp-driver-client.ts';
import { findOrStartLampDriver } from '../../runtime/district/lamp-driver/lamp-driver-process.ts';
import {
  isStoredByNode,
  seedSimulatedDriver,
} from '../../runtime/district/lamp-driver/stored-description.ts';
import { type DataOptions, selectDataFolder } from '../../runtime/district/store/default-store.ts';
import { openFaultChannel } from '../../runtime/fault-injection.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { requestStop } from '../../runtime/io/child-processes.ts';
import {
  closeLog,
  createLivePrinter,
  liveJsonPrinter,
  openLog,
  printError,
} from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { waitForRelease } from '../../runtime/io/supervision.ts';
import type { NetworkOptions } from '../../runtime/network-options.ts';
import { retryUntilAvailable } from '../../runtime/start-up-retry.ts';
import { dataOption, noDataOption } from '../options/data-options.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  contentsOption,
  crashesOption,
  eventLogOption,
  insecureOption,
  inspectOption,
  integerInRange,
  keyFileArguments,
  keyFileOption,
  networkOptions,
  parseSocketPath,
  quietOption,
  ttlOption,
} from '../options/options.ts';
import {
  NO_TIMING_WARNINGS,
  type TimingWarningOptions,
  timingWarningsOption,
} from '../options/timing-warnings.ts';
import { createJournalPrinter } from '../output/node-printer.ts';
import { createQuietFilter } from '../output/quiet-filter.ts';
import { formatTimingWarnings } from '../output/timing-warning-text.ts';

/** Maximum time to wait for the output to be flushed after a node crashes. */
const CRASH_FLUSH_TIMEOUT_MS = 200;

const EXIT_CODES = { failed: 1, refused: 2, duplicate: 3 } as const;

const FILE_ONLY_OPTIONS = ['data', 'wait-for-district', 'lamps', 'expect-sensors', 'event-log'];

interface Options extends DataOptions, NetworkOptions, TimingWarningOptions {
  readonly ttl: number;
  readonly port?: number;
  readonly waitForDistrict?: true;
  readonly lamps?: string;
  readonly expectSensors?: true;
  readonly inspect?: string;
  readonly json?: true;
  readonly quiet?: true;
  readonly contents?: true;
  readonly crashes?: string;
  readonly eventLog?: string;
}

export const nodeCommand: DocumentedCommand = new DocumentedCommand('node')
  .argument('[district]', 'district file (default: none; run an ad hoc node)')
  .argument('[node]', 'id of this node in the district file')
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .addOption(ttlOption())
  .option(
    '--port <number>',
    'first TCP port to try (default: from the district file)',
    integerInRange(1, 65_535),
  )
  .addOptions([dataOption(), noDataOption()])
  .addOption(
    new Option(
      '--wait-for-district',
      'after several stores were lost: show no green until a peer that has the intersection has ' +
        'answered (default: real lamps that have never run start once any node of the file answers)',
    ).env('GREENWAVE_WAIT_FOR_DISTRICT'),
  )
  .option(
    '--lamps <socket>',
    'Unix socket of the lamp driver; `own` waits for a driver that you start yourself on the ' +
      'intersection’s default socket (default: connect to the default socket, and start a ' +
      'simulated one if none is running and this host has never driven real lamps of the intersection)',
    parseSocketPath,
  )
  .addOption(
    new Option(
      '--expect-sensors',
      'treat missing sensors as failed even if they have never reported (default: if ' +
        'INTERSECTION.wiring.json lies beside the district file)',
    ).env('GREENWAVE_EXPECT_SENSORS'),
  )
  .addOption(inspectOption())
  .option('--json', 'print the journal as JSON lines')
  .addOption(quietOption())
  .addOption(contentsOption())
  .addOption(eventLogOption())
  .addOption(crashesOption())
  .addOption(timingWarningsOption())
  .document({
    notes: [
      'Without arguments, the command runs an ad hoc node with a free id, a generated intersection ' +
        'and simulated lamps. Repeat it in other terminals to form a cluster. Ctrl-C retires the ' +
        'node. See docs/start/first-cluster.md.',
      'If the host does not have the address of `--interface` yet, or stored key records cannot be ' +
        'read, the node reports the cause and tries again. A node whose store holds the district’s ' +
        'log, or whose file names no other node, runs its signals without its address.',
      'At real lamps, the node needs `--key-file` or `--insecure`. Otherwise it sends them no ' +
        'command, and exits with code 2.',
      'Nodes find each other by multicast. On a network without multicast, give every node and ' +
        'every command a few seed peers, for example `--interface 10.0.0.2 --peers ' +
        '10.0.0.1,x3.example.net`. See docs/operate/networks.md.',
    ],
    examples: [
      {
        does: 'Run the first node with its store in a directory of your choice',
        run: 'greenwave node districts/arterial.json n1 --data store/n1',
        prints: 'n1 serves a1 in arterial, storing data in store/n1',
        isEndless: true,
      },
    ],
    exits: {
      0: 'stopped by a signal',
      1: 'the node failed',
      3: 'another node with this id is running',
      4: 'the node crashed; the error message contains the path of the crash report',
    },
  })
  .action(async (file: string | undefined, id: string | undefined, options: Options) => {
    if (file === undefined) return runWithoutFile(options);
    if (id === undefined) {
      throw new OperatorError(
        "missing required argument 'node': give a district file and a node id, or neither for an ad hoc node",
      );
    }
    const { district, list, fileProblem } = await readStartUpDistrict(file, (read) =>
      isStoredByNode({ district: read, id, data: selectDataFolder(options, read, id) }),
    );
    const warnings = formatTimingWarnings(district, {
      detail: options.timingWarnings,
      isSelected: (one) => nodesOf(one).includes(id),
      list,
    });
    const intersection = intersectionOf(district, id);
    if (!intersection) {
      const known = district.intersections.map(({ node }) => node).join(', ');
      throw new OperatorError(`${file} has no node ${id}; available nodes: ${known}`);
    }
    await runUntilStopped({ file, id, district, intersection, warnings, fileProblem }, options);
  });

const runWithoutFile = async (options: Options) => {
  const unsupported = nodeCommand.options.find(
    (option) => FILE_ONLY_OPTIONS.includes(option.name()) && option.attributeName() in options,
  );
  if (unsupported) {
    throw new OperatorError(
      `${options.data === false ? '--no-data' : unsupported.long} does not apply to an ad hoc node; omit it, or give a district file and a node id`,
    );
  }
  const { runAdHocCommand } = await import('../ad-hoc/ad-hoc-node.ts');
  const failure = await runAdHocCommand(toHostOptions(options), options);
  if (!failure) return;
  printError(`greenwave: ${failure.reason}`);
  process.exitCode = EXIT_CODES[failure.why];
};

/** Returns the options of `runNode` that apply with and without a district file. */
const toHostOptions = ({ keyFile, insecure, port: tcpPort, inspect, ...options }: Options) => ({
  interface: options.interface,
  peers: options.peers,
  ttl: options.ttl,
  hasContents: options.contents === true,
  ...(tcpPort !== undefined && { tcpPort }),
  ...(keyFile !== undefined && { keyFile }),
  ...(insecure && { insecure }),
  ...(inspect !== undefined && { inspect }),
});

interface NodeToRun {
  readonly file: string;
  readonly id: string;
  readonly district: District;
  readonly intersection: Intersection;
  readonly warnings: readonly string[];
  readonly fileProblem: string | undefined;
}

const runUntilStopped = async (
  { file, id, district, intersection, warnings, fileProblem }: NodeToRun,
  options: Options,
) => {
  // Open the log output before spawning a lamp driver, because the driver inherits this process's
  // output stream and would otherwise switch the stream to blocking mode.
  if (options.lamps === undefined) openLog();
  const data = selectDataFolder(options, district, id);
  let hasStartedDriver = false;
  const printText = options.json ? () => {} : createLivePrinter();
  const print = options.json
    ? liveJsonPrinter()
    : createJournalPrinter(printText, () => hasStartedDriver);
  for (const warning of warnings) printError(warning);
  const logError = (message: string) => print({ t: Date.now(), node: id, kind: 'error', message });
  // The crash handler does not touch the lamps: the lamp driver is a separate process and ends
  // every green safely.
  const { recordLine, reportFailure } = handleCrashes({
    name: id,
    folder: options.crashes ?? crashFolder(district),
    report: logError,
    flush: () => closeLog(CRASH_FLUSH_TIMEOUT_MS),
  });
  const isPrinted = options.quiet ? createQuietFilter() : () => true;
  const journal = (line: JournalLine) => {
    recordLine(line);
    if (isPrinted(line)) print(line);
  };
  let resolve: (code: number) => void = () => {};
  const exitCode = new Promise<number>((settle) => {
    resolve = settle;
  });
  // Install the SIGINT and SIGTERM handlers first. Otherwise a signal during startup would orphan
  // the lamp driver process.
  const stop = new AbortController();
  onStopSignal(() => {
    stop.abort();
    resolve(0);
  });
  const lamps = await findOrStartLampDriver({
    file,
    district,
    intersection,
    socket: options.lamps,
    driverArguments: [
      ...keyFileArguments(options),
      ...eventLogArguments(options),
      ...(options.quiet ? ['--quiet'] : []),
      ...NO_TIMING_WARNINGS,
    ],
    sharesJournal: options.json === true,
    onWait: (reason) => logError(`the node waits for its lamp driver: ${reason}`),
    onStart: () => {
      printText(styleText('dim', `starting a lamp driver for ${intersection.id}`));
      return seedSimulatedDriver({ district, id, data }, latchFolder(district));
    },
  });
  hasStartedDriver = lamps.child !== undefined;
  let isExternal = lamps.isExternal;
  // A driver of real lamps may replace the one that this node has started.
  lamps.child?.once('exit', () => {
    isExternal = true;
  });
  const onLamps = ({ type: _, ...line }: LampsShowing) => {
    if (isExternal) journal({ ...line, node: id, kind: 'lamps' });
  };
  const { clock, through } = openFaultChannel(id);
  if (!(await waitForRelease(exitCode))) return;
  const folder = eventLogFolder(district, options);
  const eventLog = recordNode(id, intersection, { district, folder, report: logError });
  const onStarted = (startedNode: GreenwaveNode, { isVolatile }: Store) => {
    startedNode.watch(eventLog.record);
    const storageText = isVolatile ? 'without persistent storage' : `storing data in ${data}`;
    const startText = `${id} serves ${intersection.id} in ${district.name}, ${storageText}`;
    printText(styleText('dim', startText));
  };
  let crashReport: Promise<string> | undefined;
  const nodeOptions: RunNodeOptions = {
    district,
    file,
    fileProblem,
    id,
    ...toHostOptions(options),
    data: data ?? false,
    waitForDistrict: options.waitForDistrict === true,
    lamps: lampsAt({
      door: { path: lamps.path },
      now: clock.now,
      shown: onLamps,
    }),
    journal,
    readEventLog: createExcerptReader({ district, intersection, folder, hasDefaultChannels: true }),
    expectSensors: options.expectSensors === true,
    clock,
    through,
    began: onStarted,
    ended: ({ why, reason }) => {
      printError(`greenwave: ${reason}`);
      if (why === 'failed') crashReport ??= reportFailure(reason);
      resolve(EXIT_CODES[why]);
    },
  };
  const node = await retryUntilAvailable(() => runNode(nodeOptions), {
    onUnavailable: (cause) =>
      logError(`the node starts once it can read its key records: ${cause}`),
    signal: stop.signal,
  }).catch((error: unknown) => {
    requestStop(lamps.child);
    throw error;
  });
  process.exitCode = await exitCode;
  await node?.stop();
  if (crashReport) printError(`greenwave: ${await crashReport}`);
  await eventLog.end();
  // Stop the lamp driver if this process started it. The driver exits once its lamps are red.
  if (!isShared(intersection)) requestStop(lamps.child);
};

const eventLogArguments = ({ eventLog }: Options): string[] =>
  eventLog === undefined ? [] : ['--event-log', eventLog];
