/** `greenwave ntcip`: monitors or steers a signal controller over NTCIP 1202. */

import { styleText } from 'node:util';
import { Option } from 'commander';
import { eventLogFolder } from '../../gateways/event-recorder/cabinet-recorders.ts';
import type { Configuration } from '../../gateways/ntcip/controller/configuration.ts';
import { createPhaseMap, findMismatches } from '../../gateways/ntcip/controller/phase-map.ts';
import {
  type CredentialOptions,
  formatEndpoint,
  parseEndpoint,
  readCredentials,
} from '../../gateways/ntcip/controller/snmp-settings.ts';
import { type Contact, contactController } from '../../gateways/ntcip/first-contact.ts';
import { buildTimingDistrict } from '../../gateways/ntcip/monitoring/timing-district.ts';
import { runNtcip } from '../../gateways/ntcip/run-ntcip.ts';
import type { DetectorLengths } from '../../gateways/ntcip/steering/sensor-frames.ts';
import { assertMaySteer, findSteeringProblems } from '../../gateways/ntcip/steering-check.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { type District, withDefaults } from '../../protocol/district/resolved-district.ts';
import {
  relativeSchemaPath,
  toDistrictOutput,
} from '../../runtime/district/files/district-writer.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import { readStartUpDistrict } from '../../runtime/district/files/start-up-district.ts';
import type { RunNodeOptions } from '../../runtime/district/host/run-node-options.ts';
import { type DataOptions, selectDataFolder } from '../../runtime/district/store/default-store.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { writeOutputFiles } from '../../runtime/files/output-file.ts';
import { createLivePrinter, liveJsonPrinter, printError } from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { dataOption, noDataOption } from '../options/data-options.ts';
import { detectorLengthOption } from '../options/detector-length-option.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { wholeDurationInRange } from '../options/durations.ts';
import { forceOption } from '../options/force-option.ts';
import {
  eventLogOption,
  insecureOption,
  integerInRange,
  keyFileOption,
  networkOptions,
  quietOption,
  ttlOption,
} from '../options/options.ts';
import { snmpOptions } from '../options/snmp-options.ts';
import { createNtcipPrinter } from '../output/ntcip-text.ts';
import { createQuietFilter } from '../output/quiet-filter.ts';
import { printOutput } from '../output/result.ts';

const EXIT_CODES = { failed: 1, refused: 2, duplicate: 3 } as const;

type NodeSettings = Pick<RunNodeOptions, 'keyFile' | 'insecure' | 'ttl' | 'peers'>;

interface Options extends CredentialOptions, DataOptions, NodeSettings {
  readonly intersection?: string;
  readonly readTiming?: string;
  readonly force?: true;
  readonly steer?: true;
  readonly maxHold: number;
  readonly advanceDistance: number;
  readonly detectorLength?: DetectorLengths;
  readonly timeout: number;
  readonly interface: string;
  readonly port?: number;
  readonly eventLog?: string;
  readonly pagePort?: number;
  readonly metricsPort?: number;
  readonly json?: true;
  readonly quiet?: true;
}

export const ntcipCommand: DocumentedCommand = new DocumentedCommand('ntcip')
  .argument('<controller>', 'address of the controller, as HOST or HOST:PORT (default port: 161)')
  .argument('[district]', 'district file (default: a description read from the controller)')
  .option(
    '--intersection <id>',
    'id of the controller’s intersection (default: the only one in the district file, or x1)',
  )
  .addOption(
    new Option(
      '--read-timing <file>',
      'write the controller’s timing and rings to a district file, and exit',
    ).conflicts(['steer', 'pagePort', 'metricsPort']),
  )
  .addOption(forceOption())
  .addOptions(snmpOptions())
  .addOption(eventLogOption())
  .option(
    '--page-port <number>',
    'serve the web UI on this port of localhost; 0 selects a free port',
    integerInRange(0, 65_535),
  )
  .option(
    '--metrics-port <number>',
    'serve Prometheus metrics on this port of --interface; 0 selects a free port',
    integerInRange(0, 65_535),
  )
  .option('--steer', 'steer the controller as a member of the district (default: write nothing)')
  .option(
    '--max-hold <seconds>',
    'longest hold of a phase, after which the guard releases everything',
    wholeDurationInRange(30, 600, 's'),
    120,
  )
  .option(
    '--advance-distance <metres>',
    'distance of the advance detectors from the stop line',
    integerInRange(10, 500),
    100,
  )
  .addOption(detectorLengthOption())
  .addOptions([...networkOptions(), keyFileOption(), insecureOption(), ttlOption()])
  .option(
    '--port <number>',
    'first TCP port of the member to try (default: from the district file)',
    integerInRange(1, 65_535),
  )
  .addOptions([dataOption(), noDataOption()])
  .option('--json', 'print the journal as JSON lines')
  .addOption(quietOption())
  .document({
    notes: [
      'By default, the command only reads: phases, pedestrian signals, overlaps and detectors, ' +
        'up to ten times a second. With --steer, it replaces `greenwave node` and `greenwave lamps` at ' +
        'the intersection, and places calls, holds, force-offs and omits. It steers only while ' +
        'the controller’s backup time is between 1 and 10 s, and it answers four polls a second. ' +
        'Steering a controller on another host needs `--key-file` or `--insecure`.',
      'No real controller has confirmed this command yet. Try it with `greenwave ' +
        'virtual-controller`, and then on a bench. See docs/connect/ntcip.md.',
    ],
    examples: [
      {
        does: 'Monitor a controller, with the web UI',
        run: 'greenwave ntcip 127.0.0.1:1161 --page-port 8080',
        needs: 'a controller',
        isEndless: true,
      },
      {
        does: 'Read its timing into a district file, and steer it',
        run: 'greenwave ntcip 127.0.0.1:1161 --read-timing cabinet.json\ngreenwave ntcip 127.0.0.1:1161 cabinet.json --steer',
        needs: 'a controller',
        isEndless: true,
      },
    ],
    exits: {
      0: 'stopped by a signal, or the district file was written',
      1: 'the controller did not answer (without a district file), did not confirm the release, or the member failed',
      3: 'another node with this id is running',
    },
  })
  .action(async (address: string, file: string | undefined, options: Options) => {
    const endpoint = parseEndpoint(address);
    const credentials = readCredentials(options);
    checkArguments(file, options);
    if (options.steer) assertMaySteer(endpoint, options);
    const configured = file === undefined ? undefined : await readIntersection(file, options);
    const contact = await contactController({
      endpoint,
      credentials,
      timeoutMs: options.timeout,
      hasControls: options.steer === true,
      report: printError,
    });
    try {
      const { connection } = contact;
      const name = formatEndpoint(endpoint);
      if (configured) await run({ ...configured, contact, name }, options);
      else if (!connection) {
        printError(`greenwave: ${contact.problem}`);
        process.exitCode = 1;
      } else if (options.readTiming === undefined) {
        await run(
          { ...describeController(connection.configuration, options), contact, name },
          options,
        );
      } else writeTiming(options.readTiming, connection.configuration, options);
    } finally {
      contact.session.close();
    }
  });

const checkArguments = (file: string | undefined, { readTiming, steer }: Options): void => {
  if (steer && file === undefined) {
    throw new OperatorError('--steer needs a district file; create one with --read-timing FILE');
  }
  if (readTiming === undefined) return;
  if (file !== undefined) {
    throw new OperatorError(
      `--read-timing writes a new district file; remove the argument ${file}`,
    );
  }
};

interface Site {
  /** The path of the district file, if there is one. */
  readonly file?: string;
  readonly fileProblem?: string | undefined;
  readonly district: District;
  readonly intersection: NumberedIntersection;
}

const readIntersection = async (file: string, options: Options): Promise<Site> => {
  const { district, fileProblem } = await readStartUpDistrict(file, async (read) => {
    if (!options.steer) return false;
    const { isStoredByNode } = await import(
      '../../runtime/district/lamp-driver/stored-description.ts'
    );
    const [id = ''] = nodesOf(selectSite(file, read, options).intersection);
    return isStoredByNode({ district: read, id, data: selectDataFolder(options, read, id) });
  });
  return { ...selectSite(file, district, options), fileProblem };
};

const selectSite = (file: string, district: District, options: Options): Site => {
  const { intersections } = district.numbered ?? district;
  if (options.intersection === undefined && intersections.length > 1) {
    throw new OperatorError(`${file} has several intersections; choose one with --intersection`);
  }
  const ids = options.intersection === undefined ? [] : [options.intersection];
  const [selected] = selectIntersections(file, district, ids);
  const intersection = intersections.find(({ id }) => id === selected?.id);
  if (!intersection) throw new OperatorError(`${file} has no such intersection`);
  if (options.steer) requireSteerable(intersection, undefined);
  return { file, district, intersection };
};

const requireSteerable = (intersection: NumberedIntersection, configuration?: Configuration) => {
  const problems = findSteeringProblems(intersection, configuration);
  if (problems.length === 0) return;
  const list = problems.map((problem) => `  ${problem}`).join('\n');
  throw new OperatorError(
    `${intersection.id} cannot be steered:\n${list}\nThe number of each signal group must be its phase; --read-timing writes such a file.`,
  );
};

const warnOfMismatches = (intersection: NumberedIntersection, configuration: Configuration) => {
  const [mismatch] = findMismatches(createPhaseMap(intersection, configuration));
  if (mismatch === undefined) return;
  printError(`warning: the lamps of ${intersection.id} may be shown wrongly: ${mismatch}`);
};

const buildDistrict = (configuration: Configuration, { intersection = 'x1' }: Options) => {
  const built = buildTimingDistrict(configuration, intersection);
  const result = checkDistrict(built.file);
  const errors = 'problems' in result ? result.problems : [];
  return { ...built, errors: errors.map(({ path, message }) => `${path.join('.')}: ${message}`) };
};

/** Monitoring needs only the names of the signal groups, so it accepts any timing. */
const describeController = (configuration: Configuration, options: Options): Site => {
  const { file } = buildDistrict(configuration, options);
  const [intersection] = file.intersections;
  if (!intersection) throw new OperatorError('the controller has no phases');
  return { district: withDefaults(file), intersection };
};

const writeTiming = (path: string, configuration: Configuration, options: Options): void => {
  const { file, problems, errors } = buildDistrict(configuration, options);
  if (errors.length > 0) {
    throw new OperatorError(`the timing does not fit a district file:\n  ${errors.join('\n  ')}`);
  }
  const output = toDistrictOutput(path, { $schema: relativeSchemaPath(path), ...file });
  writeOutputFiles([output], options);
  const { rings, overlaps, detectors } = configuration;
  const counts = { overlaps: overlaps.length, detectors: detectors.length };
  if (options.json)
    printOutput(JSON.stringify({ file: path, rings, ...counts, warnings: problems }));
  else {
    for (const problem of problems) printError(`warning: ${problem}`);
    const ringText = rings.map((ring) => ring.join(' ')).join(' | ');
    printOutput(
      `wrote ${path} (rings: ${ringText}; overlaps: ${counts.overlaps}; detectors: ${counts.detectors})`,
    );
  }
};

/** Serves the web UI, whose code is loaded only when it is wanted. */
const openPage = async (district: District, port: number) => {
  const { PageStream } = await import('../../visualizer/server/page-stream.ts');
  const { servePage } = await import('../../visualizer/server/page-server.ts');
  const stream = new PageStream(district, 'greenwave ntcip takes no actions from the web UI');
  return { stream, server: await servePage(stream, { port }) };
};

const run = async (site: Site & { contact: Contact; name: string }, options: Options) => {
  const { district, intersection, contact, name } = site;
  const { steer, pagePort, metricsPort, port: tcpPort } = options;
  if (steer) requireSteerable(intersection, contact.connection?.configuration);
  else if (contact.connection) warnOfMismatches(intersection, contact.connection.configuration);
  const printText = options.json ? printError : createLivePrinter();
  const print = options.json ? liveJsonPrinter() : createNtcipPrinter(printText);
  const page = pagePort === undefined ? undefined : await openPage(district, pagePort);
  const isPrinted = options.quiet ? createQuietFilter() : () => true;
  const journal = (line: JournalLine) => {
    if (isPrinted(line)) print(line);
    page?.stream.append(line);
  };
  const { promise: exitCode, resolve: exit } = Promise.withResolvers<number>();
  onStopSignal(() => exit(0));
  const ended: RunNodeOptions['ended'] = ({ why, reason }) => {
    printError(`greenwave: ${reason}`);
    exit(EXIT_CODES[why]);
  };
  const { keyFile, insecure, ttl, peers, data } = options;
  const id = nodesOf(intersection)[0] ?? intersection.id;
  const node = {
    interface: options.interface,
    ended,
    ...(site.file !== undefined && { file: site.file, fileProblem: site.fileProblem }),
    ...(keyFile !== undefined && { keyFile }),
    ...(insecure && { insecure }),
    ...(ttl !== undefined && { ttl }),
    ...(data !== undefined && { data }),
    ...(peers !== undefined && { peers }),
    ...(tcpPort !== undefined && { tcpPort }),
  };
  const steering = {
    holdMaxS: options.maxHold,
    advanceDistanceM: options.advanceDistance,
    detectorLengths: options.detectorLength,
    node,
  };
  const eventLog = eventLogFolder(district, options);
  try {
    const running = await runNtcip({
      ...site,
      id,
      eventLog,
      journal,
      notify: printText,
      ...(metricsPort !== undefined && { metrics: { host: options.interface, port: metricsPort } }),
      ...(steer && { steering }),
    });
    const action = steer ? 'steering' : 'monitoring';
    printText(
      styleText(
        'dim',
        `${action} ${intersection.id} at ${name}, with the event log in ${eventLog}`,
      ),
    );
    if (page) printText(`Web UI: ${styleText('underline', page.server.url)}`);
    if (running.metricsUrl) printText(`Metrics: ${running.metricsUrl}`);
    process.exitCode = await exitCode;
    if (await running.stop()) return;
    printError(
      `greenwave: ${name} did not confirm the release; its backup timer will clear the commands`,
    );
    process.exitCode ||= 1;
  } finally {
    page?.server.close();
  }
};
