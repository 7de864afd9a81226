/**
 * `greenwave centre`: shows all districts of a city on one page, as their gateways (`greenwave city`)
 * tell it over NATS. It changes nothing, and no district waits for it.
 */

import pc from 'picocolors';
import { CityReader } from '../../integrations/nats/centre/city-reader.ts';
import { CityState, type DistrictNews } from '../../integrations/nats/centre/city-state.ts';
import { CityStream } from '../../integrations/nats/centre/city-stream.ts';
import type { Happening } from '../../integrations/nats/centre/happenings.ts';
import { placesIn } from '../../integrations/nats/centre/places-file.ts';
import { connectToNats, type NatsOptions } from '../../integrations/nats/client/connection.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { servePage } from '../../visualizer/server/page-server.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { natsOptions } from '../options/nats-options.ts';
import { wholeNumber } from '../options/options.ts';
import { timeOfDay } from '../output/journal-text.ts';

interface Options extends NatsOptions {
  readonly keep: number;
  readonly places?: string;
  readonly pagePort?: number;
  readonly json?: true;
}

/** What is printed, as text or as one JSON object. */
type Line =
  | ({ readonly kind: 'district' } & Pick<DistrictNews, 'name'>)
  | { readonly kind: 'happening'; readonly name: string; readonly happening: Happening }
  | { readonly kind: 'refused'; readonly name: string; readonly reason: string }
  | { readonly kind: 'page' | 'server'; readonly text: string };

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
    const tell = (line: Line) =>
      print(
        options.json
          ? JSON.stringify({ t: Date.now(), ...line })
          : `${pc.dim(timeOfDay(Date.now()))} ${textOf(line)}`,
      );
    const state = new CityState();
    const stream = new CityStream(state, places);
    const page = await servePage(stream, { port: options.pagePort, index: 'centre.html' });
    tell({ kind: 'page', text: page.url });
    const run = async () => {
      const connection = await connectToNats(options, {
        name: 'greenwave centre',
        isPatient: true,
      });
      tell({ kind: 'server', text: `connected to ${options.nats}` });
      const reader = new CityReader({
        connection,
        state,
        keptBytesMax: options.keep * 1_000_000,
        ...listenersOf({ state, stream, tell }),
      });
      await reader.open();
      await stopped;
      reader.close();
    };
    await Promise.race([stopped, run()]);
    page.close();
    process.exit();
  });

interface Listening {
  readonly state: CityState;
  readonly stream: CityStream;
  readonly tell: (line: Line) => void;
}

/** Prints what is new, and tells the pages everything. */
const listenersOf = ({ state, stream, tell }: Listening) => {
  const known = new Set<string>();
  let last = '';
  return {
    onNews: (news: DistrictNews, isPast: boolean) => {
      const { name, happenings = [] } = news;
      if (!known.has(name)) tell({ kind: 'district', name });
      known.add(name);
      if (!isPast) for (const happening of happenings) tell({ kind: 'happening', name, happening });
      stream.news(news);
    },
    onRefused: (name: string, reason: string) => {
      const text = `${name}: ${reason}`;
      // Whoever sends nonsense sends much of it.
      if (text !== last) tell({ kind: 'refused', name, reason });
      last = text;
      stream.tell({ refused: { count: state.refused, last } });
    },
    tell: (trouble: string | undefined) => {
      const text = trouble === undefined ? 'the server answers' : `the server: ${trouble}`;
      tell({ kind: 'server', text });
      stream.tell({ trouble: trouble ?? null });
    },
  };
};

/** What others wrote cannot command the terminal. */
const plain = (text: string): string => text.replaceAll(/\p{Cc}/gu, '�');

const textOf = (line: Line): string => {
  switch (line.kind) {
    case 'page':
      return `The page: ${pc.underline(line.text)} (Ctrl-C ends this)`;
    case 'server':
      return line.text;
    case 'district':
      return `${pc.bold(plain(line.name))} is there`;
    case 'refused':
      return pc.yellow(plain(`refused from ${line.name}: ${line.reason}`));
    case 'happening': {
      const { name, happening } = line;
      const { kind, text, node, sinceMs } = happening;
      const since = sinceMs === undefined ? '' : ` (since ${new Date(sinceMs).toISOString()})`;
      const who = node === undefined ? name : `${name} ${node}`;
      return `${pc.bold(plain(who))} ${kind}: ${plain(text)}${since}`;
    }
  }
};
