/**
 * `greenwave centre`: shows all districts of a city in one web UI, based on the reports that their
 * gateways (`greenwave city`) publish over NATS. The command is read-only, and no district depends
 * on it.
 */

import { styleText } from 'node:util';
import { CityState } from '../../gateways/city/centre/city-state.ts';
import { CityStream } from '../../gateways/city/centre/city-stream.ts';
import { readPlacesFile } from '../../gateways/city/centre/places-file.ts';
import { type CentreLine, runCentre } from '../../gateways/city/centre/run-centre.ts';
import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import { createLivePrinter } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { DocumentedCommand, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { natsOptions } from '../options/nats-options.ts';
import { integerInRange } from '../options/options.ts';
import { formatCentreLine } from '../output/centre-text.ts';
import { formatLogTime } from '../output/journal-text.ts';

interface Options extends NatsOptions {
  readonly keep: number;
  readonly districts?: readonly string[];
  readonly places?: string;
  readonly pagePort?: number;
  readonly json?: true;
}

export const centreCommand: DocumentedCommand = new DocumentedCommand('centre')
  .addOptions(natsOptions())
  .option(
    '--keep <megabytes>',
    'storage limit for logs on the NATS server; events get a tenth of it in addition',
    integerInRange(1, 10_000_000),
    1_000,
  )
  .option(
    '--districts <names...>',
    'raise an alarm if one of these districts does not report (default: all that ever reported)',
  )
  .option(
    '--places <file>',
    'file with the map positions of the districts, in metres (see docs/operate/cities.md)',
  )
  .option(
    '--page-port <number>',
    'port of the web UI (default: the first free port)',
    integerInRange(0, 65_535),
  )
  .option('--json', 'print JSON lines')
  .document({
    notes: [
      'Shows every district whose gateway (`greenwave city`) is connected to the same ' +
        'NATS servers. The web UI is served on localhost only. Reports published while ' +
        'this command is not running are shown when it restarts.',
      'Repairs its streams, and raises an alarm that names the district if a district’s ' +
        'status, events or logs do not arrive (see docs/operate/cities.md#faults).',
    ],
    examples: [
      {
        does: 'Show all districts that report to the NATS server on this machine',
        run: 'greenwave centre --nats nats://127.0.0.1:4222',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action(async (options: Options) => {
    const positions = options.places === undefined ? {} : readPlacesFile(options.places);
    const stopped = waitForStopSignal();
    const print = createLivePrinter();
    const log = (line: CentreLine) =>
      print(
        options.json
          ? JSON.stringify({ t: Date.now(), ...line })
          : `${styleText('dim', formatLogTime(Date.now()))} ${formatCentreLine(line)}`,
      );
    const state = new CityState();
    const stream = new CityStream(state, positions);
    const page = await servePage(stream, { port: options.pagePort, index: 'centre.html' });
    log({ kind: 'page', text: page.url });
    const retentionBytesMax = options.keep * 1_000_000;
    await Promise.race([
      stopped,
      runCentre({ ...options, retainedBytesMax: retentionBytesMax, state, stream, log, stopped }),
    ]);
    page.close();
    process.exit();
  });
