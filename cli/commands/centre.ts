/**
 * `greenwave centre`: shows all districts of a city on one page, as their gateways (`greenwave city`)
 * tell it over NATS. It changes nothing, and no district waits for it.
 */

import pc from 'picocolors';
import { CityState } from '../../integrations/nats/centre/city-state.ts';
import { CityStream } from '../../integrations/nats/centre/city-stream.ts';
import { placesIn } from '../../integrations/nats/centre/places-file.ts';
import { type CentreLine, runCentre } from '../../integrations/nats/centre/run-centre.ts';
import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { natsOptions } from '../options/nats-options.ts';
import { wholeNumber } from '../options/options.ts';
import { centreText } from '../output/centre-text.ts';
import { timeOfDay } from '../output/journal-text.ts';

interface Options extends NatsOptions {
  readonly keep: number;
  readonly places?: string;
  readonly pagePort?: number;
  readonly json?: true;
}

export const centreCommand: DocumentedCommand = new DocumentedCommand('centre')
  .addOptions(natsOptions())
  .option(
    '--keep <megabytes>',
    'how much the server keeps of events and logs, for two weeks at most',
    wholeNumber(1, 10_000_000),
    1_000,
  )
  .option('--places <file>', 'where districts stand on the map, in metres (docs/city.md)')
  .option(
    '--page-port <number>',
    'port of the page (default: the first free one)',
    wholeNumber(0, 65_535),
  )
  .option('--json', 'print one JSON object a line')
  .document({
    notes: [
      'It shows every district whose gateway (greenwave city) reaches the same servers. The page is served on this machine only. What districts told while this command did not run is shown when it starts again.',
    ],
    examples: [
      {
        does: 'Show the city whose NATS server runs on this machine',
        run: 'greenwave centre --nats nats://127.0.0.1:4222',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal', 2: NOT_DONE },
  })
  .action(async (options: Options) => {
    const places = options.places === undefined ? {} : placesIn(options.places);
    const stopped = stopSignal();
    const print = livePrinter();
    const tell = (line: CentreLine) =>
      print(
        options.json
          ? JSON.stringify({ t: Date.now(), ...line })
          : `${pc.dim(timeOfDay(Date.now()))} ${centreText(line)}`,
      );
    const state = new CityState();
    const stream = new CityStream(state, places);
    const page = await servePage(stream, { port: options.pagePort, index: 'centre.html' });
    tell({ kind: 'page', text: page.url });
    const keptBytesMax = options.keep * 1_000_000;
    await Promise.race([
      stopped,
      runCentre({ ...options, keptBytesMax, state, stream, tell, stopped }),
    ]);
    page.close();
    process.exit();
  });
