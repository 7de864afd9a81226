/**
 * `greenwave event-log`: reads the event log that an intersection has kept on this host, and writes
 * it in the formats of the field or serves it as controllers do.
 */
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { Option } from 'commander';
import { eventLogFolder } from '../../integrations/event-log/cabinet/cabinet-recorders.ts';
import { writeEconolite } from '../../integrations/event-log/cabinet/econolite-files.ts';
import {
  type CabinetLog,
  openCabinetLog,
} from '../../integrations/event-log/cabinet/read-cabinet-log.ts';
import { serveEventLog } from '../../integrations/event-log/cabinet/serve-event-log.ts';
import { parseClock } from '../../integrations/event-log/formats/clock-text.ts';
import { CSV_HEADER, csvText } from '../../integrations/event-log/writing/csv-text.ts';
import { detectorsText } from '../../integrations/event-log/writing/detectors-text.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { complain } from '../../runtime/io/live-output.ts';
import { onStopSignal } from '../../runtime/io/process-io.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument, eventLogOption, wholeNumber } from '../options/options.ts';

interface Options {
  readonly since?: number;
  readonly dat?: string;
  readonly detectors?: true;
  readonly serve?: number;
  readonly eventLog?: string;
}

const timeGiven = (text: string): number => {
  const at = parseClock(text);
  if (at !== undefined) return at;
  throw new OperatorError(`--since ${text} is no time; write it as "2026-05-12 08:00"`);
};

export const eventLogCommand: DocumentedCommand = new DocumentedCommand('event-log')
  .argument('<intersection>', 'intersection')
  .addArgument(districtArgument())
  .option(
    '--since <time>',
    'leave out what was before, by the clock at the intersection',
    timeGiven,
  )
  .addOption(
    new Option('--dat <folder>', 'write files as Econolite’s controllers do, one for each hour'),
  )
  .addOption(
    new Option(
      '--detectors',
      'print which detector serves which phase, for greenwave measures',
    ).conflicts(['dat', 'serve', 'since']),
  )
  .addOption(
    new Option(
      '--serve <port>',
      'serve it on 127.0.0.1 as MAXTIME controllers do, at /v1/asclog/xml/full?since=…',
    )
      .argParser(wholeNumber(1, 65_535))
      .conflicts(['dat', 'since']),
  )
  .addOption(eventLogOption())
  .document({
    notes: [
      'Without an option it prints CSV, which `greenwave measures` reads. Every `greenwave lamps` and `greenwave node` keeps the log of its intersections on its own host. docs/measures.md says what is in it, and in which folder.',
    ],
    examples: [
      {
        does: 'Print what a1 has kept',
        run: 'greenwave event-log a1',
        prints: `TimeStamp,DeviceId,EventId,Parameter
…`,
      },
      {
        does: 'Serve it to the tools of a city',
        run: 'greenwave event-log a1 --serve 8650',
        isEndless: true,
      },
    ],
    exits: { 0: 'it is written' },
  })
  .action(async (id: string, file: string, options: Options) => {
    const district = readDistrict(file);
    const [intersection] = chosenIntersections(file, district, [id]);
    if (!intersection) return;
    if (options.detectors) {
      if (!intersection.lanes?.length) {
        throw new OperatorError(
          `${file} lists no lanes of ${id}, and detectors belong to lanes; greenwave import writes them`,
        );
      }
      process.stdout.write(detectorsText(district, intersection));
      return;
    }
    const log = openCabinetLog({
      district,
      intersection,
      folder: eventLogFolder(district, options),
      note: complain,
    });
    if (options.serve !== undefined) {
      const server = await serveEventLog(log, options.serve);
      process.stdout.write(`${server.url}\n`);
      await new Promise<void>((resolve) => onStopSignal(resolve));
      server.close();
      return;
    }
    const since = options.since ?? Number.NEGATIVE_INFINITY;
    if (options.dat !== undefined) await writeEconolite(log, { folder: options.dat, since });
    else await printCsv(log, since);
  });

const printCsv = async (log: CabinetLog, since: number): Promise<void> => {
  const parts = async function* () {
    let begin = CSV_HEADER;
    for await (const events of log.read({ since })) {
      yield begin + csvText(events);
      begin = '';
    }
    yield begin;
  };
  // Whoever reads the beginning alone closes the pipe.
  await pipeline(Readable.from(parts()), process.stdout, { end: false }).catch((error) => {
    if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
  });
};
