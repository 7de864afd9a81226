/**
 * `greenwave inspect`: a local inspector server, to which nodes stream that run with `--inspect`.
 */

import { Option } from 'commander';
import { InspectorServer, type News } from '../../integrations/inspector/server.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { INSPECTOR_PORT } from '../../runtime/inspector-client.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { webPage, wholeNumber } from '../options/options.ts';
import { inspectorText, listeningText } from '../output/inspector-text.ts';

const HOSTED_INSPECTOR = new URL('https://stately.ai/inspect');
const MEGABYTE = 2 ** 20;

interface Options {
  readonly port: number;
  readonly keep: number;
  readonly frame: URL;
  readonly json?: true;
}

export const inspectCommand: DocumentedCommand = new DocumentedCommand('inspect')
  .option(
    '--port <number>',
    'port on 127.0.0.1; 0 takes a free one',
    wholeNumber(0, 65_535),
    INSPECTOR_PORT,
  )
  .option(
    '--keep <megabytes>',
    'how much is kept for viewers that join later',
    wholeNumber(1, 4096),
    64,
  )
  .addOption(
    new Option('--frame <url>', 'inspector that the page shows')
      .argParser(webPage)
      .default(HOSTED_INSPECTOR, HOSTED_INSPECTOR.href),
  )
  .option('--json', 'print what happens as JSON lines')
  .document({
    examples: [
      {
        does: 'Start it on a free port; it prints how to start the nodes',
        run: 'greenwave inspect --port 0',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal' },
  })
  .action(async ({ port: asked, keep, frame, json }: Options) => {
    const print = livePrinter();
    const tell = (news: News) =>
      print(json ? JSON.stringify({ t: Date.now(), ...news }) : inspectorText(news));
    const server = new InspectorServer({ bytesMax: keep * MEGABYTE, frame, tell });
    const port = await server.listen(asked).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE') throw error;
      throw new OperatorError(`port ${asked} is not free; take another by --port`);
    });
    const stopped = stopSignal();
    const page = `http://127.0.0.1:${port}`;
    const stream = `ws://127.0.0.1:${port}`;
    if (json) print(JSON.stringify({ t: Date.now(), kind: 'listening', page, stream, frame }));
    else print(listeningText(page, stream, frame));
    await stopped;
    server.close();
  });
