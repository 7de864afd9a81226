/**
 * `greenwave city`: joins a running district to its city, over NATS. It observes the district as
 * `greenwave watch` does, commands it for operators at the centre and for corridors, and tells
 * districts at its borders which vehicles come.
 */

import pc from 'picocolors';
import { eventLogFolder } from '../../integrations/event-log/cabinet/cabinet-recorders.ts';
import { CabinetLogReader } from '../../integrations/event-log/files/cabinet-log-reader.ts';
import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { BOUND_MS_MAX } from '../../integrations/nats/corridor/time-reference.ts';
import { runGateway } from '../../integrations/nats/gateway/run-gateway.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { followedKeyring, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { corridorName, natsOptions } from '../options/nats-options.ts';
import {
  districtArgument,
  eventLogOption,
  insecureOption,
  interfaceOption,
  keyFileOption,
  wholeNumber,
} from '../options/options.ts';
import { timeOfDay } from '../output/journal-text.ts';

interface Options extends KeyOptions, NatsOptions {
  readonly interface: string;
  readonly keep: number;
  readonly logs: boolean;
  readonly corridor?: string;
  readonly clockBound?: number;
  readonly eventLog?: string;
  readonly unsignedOrders?: true;
  readonly json?: true;
}

export const cityCommand: DocumentedCommand = new DocumentedCommand('city')
  .addArgument(districtArgument())
  .addOptions(natsOptions())
  .option(
    '--keep <megabytes>',
    'how much the server keeps of what the centre has not fetched',
    wholeNumber(1, 1_000_000),
    256,
  )
  .addOption(eventLogOption())
  .option('--no-logs', 'keep the event logs of this host’s intersections here')
  .option(
    '--corridor <name>',
    'share green waves with the districts whose gateways name the same corridor',
    corridorName,
  )
  .option(
    '--clock-bound <ms>',
    'with --corridor: how wrong the clock of this host can be (default: what chronyc says)',
    wholeNumber(0, BOUND_MS_MAX),
  )
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option(
    '--unsigned-orders',
    'where the district has no keys, take orders from whoever reaches the server',
  )
  .option('--json', 'print one JSON object a line')
  .document({
    notes: [
      'The centre gets a summary every ten seconds, events as they happen, and the event logs of the intersections whose lamp drivers run on this host. The server beside the district keeps them until the centre has them. Two gateways, on different hosts, tell everything once.',
      'Through it the commands of operators reach the district from the centre, with their `--nats`. It passes on orders only if its key file is one that may order: `greenwave key limit` makes it.',
      'Districts tell each other which vehicles come over the border, if their files name the streets between them.',
      'With --corridor the districts agree on one cycle, and green waves go on over their borders (docs/city.md#corridors). This needs a clock that is right, and an operator’s key where the district has keys.',
      'When the server, the centre or this command is gone, signals go on. docs/city.md has configuration files for the servers.',
    ],
    examples: [
      {
        does: 'Join the district on this machine to its city',
        run: 'greenwave city --nats nats://127.0.0.1:4222',
        isEndless: true,
      },
      {
        does: 'Share the green waves of a street with its other districts',
        run: 'greenwave city --nats nats://127.0.0.1:4222 --corridor main-street',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal', 2: NOT_DONE },
  })
  .action(async (file: string, options: Options) => {
    const district = readDistrict(file);
    const print = livePrinter();
    const tell = (text: string) =>
      print(
        options.json
          ? JSON.stringify({ t: Date.now(), text })
          : `${pc.dim(timeOfDay(Date.now()))} ${text}`,
      );
    const keys = followedKeyring(district.name, options.interface, options, tell);
    const isOpen = options.unsignedOrders === true;
    if (isOpen && keys?.hasOperators) {
      throw new OperatorError('--unsigned-orders is for a district without keys: leave it out');
    }
    const stopped = stopSignal();
    const running = runGateway(district, {
      ...options,
      keyring: keys,
      keptBytesMax: options.keep * 1_000_000,
      acceptsUnsignedOrders: isOpen,
      logs: options.logs ? new CabinetLogReader(eventLogFolder(district, options)) : undefined,
      report: tell,
      stopped,
    });
    await Promise.race([stopped, running]);
    process.exit();
  });
