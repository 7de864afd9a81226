/**
 * `greenwave event-log`: reads the event log that is stored for an intersection on this host.
 * Writes the log in industry formats, or serves it over HTTP in the format of MAXTIME signal
 * controllers.
 */

import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { Option } from 'commander';
import { parseTimestamp } from '../../formats/event-log/formats/timestamp-text.ts';
import { CSV_HEADER, formatEventsCsv } from '../../formats/event-log/writing/csv-text.ts';
import { eventLogFolder } from '../../gateways/event-recorder/cabinet-recorders.ts';
import { formatDetectorTable } from '../../gateways/event-recorder/detector-table.ts';
import { writeEconolite } from '../../gateways/event-recorder/econolite-files.ts';
import { type CabinetLog, openCabinetLog } from '../../gateways/event-recorder/read-cabinet-log.ts';
import { serveEventLog } from '../../gateways/event-recorder/serve-event-log.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { ForceOption } from '../../runtime/files/output-file.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { ClusterCommand, nameDistrictSource } from '../options/cluster-command.ts';
import { forceOption } from '../options/force-option.ts';
import { eventLogOption, integerInRange } from '../options/options.ts';

interface Options extends ForceOption {
  readonly since?: number;
  readonly dat?: string;
  readonly detectors?: true;
  readonly serve?: number;
  readonly eventLog?: string;
}

const parseSince = (text: string): number => {
  const at = parseTimestamp(text);
  if (at !== undefined) return at;
  throw new OperatorError(`invalid time for --since: ${text}; use the format "2026-05-12 08:00"`);
};

export const eventLogCommand: ClusterCommand = new ClusterCommand('event-log', {
  search: 'host',
  adHocRefusal: 'they write no event log',
})
  .argument('<intersection>', 'intersection id')
  .addDistrictArgument()
  .option(
    '--since <time>',
    'omit events before this time, in the intersection’s local time',
    parseSince,
  )
  .addOption(
    new Option('--dat <folder>', 'write hourly files in the format of Econolite controllers'),
  )
  .addOption(forceOption())
  .addOption(
    new Option(
      '--detectors',
      'print the mapping of detectors to phases, for greenwave measures',
    ).conflicts(['dat', 'serve', 'since']),
  )
  .addOption(
    new Option(
      '--serve <port>',
      'serve the log on 127.0.0.1 in MAXTIME format, at /v1/asclog/xml/full?since=…',
    )
      .argParser(integerInRange(1, 65_535))
      .conflicts(['dat', 'since']),
  )
  .addOption(eventLogOption())
  .document({
    notes: [
      'By default, the log is printed as CSV that `greenwave measures` can read. `greenwave ' +
        'lamps` and `greenwave node` store the logs of their intersections on the local host. ' +
        'See docs/study/measures.md for the contents and location of the logs.',
    ],
    examples: [
      {
        does: 'Print the event log of a1',
        run: 'greenwave event-log a1',
        prints: `TimeStamp,DeviceId,EventId,Parameter
…`,
      },
      {
        does: 'Serve the event log to third-party tools',
        run: 'greenwave event-log a1 --serve 8650',
        isEndless: true,
      },
    ],
    exits: { 0: 'the log was written' },
  })
  .action(async (id: string, file: string | undefined, options: Options) => {
    const district = await eventLogCommand.selectDistrict(file, [id]);
    const source = nameDistrictSource(file, district);
    const [intersection] = selectIntersections(source, district, [id]);
    if (!intersection) return;
    const folder = eventLogFolder(district, options);
    if (options.detectors) {
      if (!intersection.lanes?.length) {
        throw new OperatorError(
          `${source} defines no lanes for ${id}, so it has no detectors; greenwave import generates lanes`,
        );
      }
      process.stdout.write(formatDetectorTable(district, intersection, folder));
      return;
    }
    const log = openCabinetLog({ district, intersection, folder, note: printError });
    if (options.serve !== undefined) {
      const server = await serveEventLog(log, options.serve);
      process.stdout.write(`${server.url}\n`);
      await new Promise<void>((resolve) => onStopSignal(resolve));
      server.close();
      return;
    }
    const since = options.since ?? Number.NEGATIVE_INFINITY;
    const { dat: output, force } = options;
    if (output !== undefined) await writeEconolite(log, { folder: output, since, force });
    else await printCsv(log, since);
  });

const printCsv = async (log: CabinetLog, since: number): Promise<void> => {
  const generateChunks = async function* () {
    let header = CSV_HEADER;
    for await (const events of log.read({ since })) {
      yield header + formatEventsCsv(events);
      header = '';
    }
    yield header;
  };
  // `watchOutputErrors` handles the errors of standard output.
  await pipeline(Readable.from(generateChunks()), process.stdout, { end: false }).catch((error) => {
    if ((error as NodeJS.ErrnoException).syscall !== 'write') throw error;
  });
};
