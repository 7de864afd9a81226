/**
 * `greenwave inspect`: runs a local inspector server that shows the nodes on this host, and nodes
 * that were started with `--inspect`.
 */

import { INSPECTOR_PORT } from '../../runtime/district/inspector-client.ts';
import { listFeedSockets } from '../../runtime/district/live-feed/feed-address.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createLivePrinter } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import type { Selection } from '../../visualizer/inspector/local-nodes.ts';
import { selectFrame } from '../../visualizer/inspector/page.ts';
import type { InspectorEvent } from '../../visualizer/inspector/server.ts';
import { startLocalInspector } from '../../visualizer/server/local-inspector.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { assertMachines, machinesOption, nodesOption } from '../options/inspector-selection.ts';
import { integerInRange } from '../options/options.ts';
import { type StatelyOptions, statelyOptions } from '../options/stately-options.ts';
import {
  formatActorsHint,
  formatInspectorAddresses,
  formatInspectorEvent,
  NO_NODE_HINT,
} from '../output/inspector-text.ts';

const MEGABYTE = 2 ** 20;
/** A running node answers on its live feed within this time. */
const FIRST_NODE_MS = 2_000;

interface Options extends Selection, StatelyOptions {
  readonly port: number;
  readonly keep?: number;
  readonly acceptActors?: true;
  readonly json?: true;
}

export const inspectCommand: DocumentedCommand = new DocumentedCommand('inspect')
  .option(
    '--port <number>',
    'port to listen on at 127.0.0.1; 0 selects a free port',
    integerInRange(0, 65_535),
    INSPECTOR_PORT,
  )
  .addOption(nodesOption())
  .addOption(machinesOption())
  .option(
    '--keep <megabytes>',
    'replay this much history to viewers that connect later (default: only the current state)',
    integerInRange(1, 4096),
  )
  .addOptions(statelyOptions())
  .option(
    '--accept-actors',
    'also show the actors that local programs send with greenwave/inspect or @statelyai/inspect',
  )
  .option('--json', 'print events as JSON lines')
  .document({
    notes: [
      'The inspector finds the nodes that you run on this host, and shows their state changes and ' +
        'main events. A node that was started with `--inspect` sends every event instead, whatever ' +
        '`--nodes` and `--machines` select.',
      'To start a district and this server together, run `greenwave up --with-inspector`.',
    ],
    examples: [
      {
        does: 'Inspect the nodes on this host, on a free port',
        run: 'greenwave inspect --port 0',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal' },
  })
  .action(async (options: Options) => {
    const { port: requestedPort, keep, acceptActors, json } = options;
    const { frame, opensFrame } = selectFrame(options);
    await assertMachines(options.machines);
    const print = createLivePrinter();
    let hasFoundNode = false;
    const log = (event: InspectorEvent) => {
      hasFoundNode ||= 'node' in event;
      print(json ? JSON.stringify({ t: Date.now(), ...event }) : formatInspectorEvent(event));
    };
    const { close, ...addresses } = await startLocalInspector(requestedPort, {
      listPaths: listFeedSockets,
      selection: options,
      bytesMax: keep === undefined ? undefined : keep * MEGABYTE,
      frame,
      opensFrame,
      acceptsApplications: acceptActors === true,
      onEvent: log,
    }).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE') throw error;
      throw new OperatorError(
        `port ${requestedPort} is already in use; choose another with --port`,
      );
    });
    const stopped = waitForStopSignal();
    if (json) print(JSON.stringify({ t: Date.now(), kind: 'listening', ...addresses, frame }));
    else print(formatInspectorAddresses(addresses, opensFrame ? frame : undefined));
    if (acceptActors && !json) print(formatActorsHint(addresses));
    const hintTimer = setTimeout(() => {
      if (!json && !acceptActors && !hasFoundNode) print(NO_NODE_HINT);
    }, FIRST_NODE_MS);
    await stopped;
    clearTimeout(hintTimer);
    close();
  });
