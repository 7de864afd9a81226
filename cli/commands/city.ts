/**
 * `greenwave city`: runs the gateway that connects a district to the rest of its city over NATS.
 * The gateway observes the district without voting, like `greenwave watch`. It forwards commands
 * from the control centre and from green wave coordination, and reports approaching vehicles to
 * neighbouring districts.
 */

import { styleText } from 'node:util';
import { CabinetLogReader } from '../../formats/event-log/files/cabinet-log-reader.ts';
import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import { BOUND_MS_MAX } from '../../gateways/city/corridor/time-reference.ts';
import { runGateway } from '../../gateways/city/gateway/run-gateway.ts';
import { eventLogFolder } from '../../gateways/event-recorder/cabinet-recorders.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createLivePrinter } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { type KeyOptions, loadAndWatchKeyring } from '../../runtime/keys/keyring.ts';
import { ClusterCommand, GATEWAY_REFUSAL } from '../options/cluster-command.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { wholeDurationInRange } from '../options/durations.ts';
import { natsOptions, parseCorridorName } from '../options/nats-options.ts';
import {
  eventLogOption,
  insecureOption,
  integerInRange,
  keyFileOption,
  networkOptions,
} from '../options/options.ts';
import { formatLogTime } from '../output/journal-text.ts';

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

export const cityCommand: ClusterCommand = new ClusterCommand('city', {
  search: 'host',
  adHocRefusal: GATEWAY_REFUSAL,
})
  .addDistrictArgument()
  .addOptions(natsOptions())
  .option(
    '--keep <megabytes>',
    'storage limit for logs on the NATS server; events get a tenth of it in addition',
    integerInRange(1, 1_000_000),
    256,
  )
  .addOption(eventLogOption())
  .option('--no-logs', 'do not upload the event logs of the intersections on this host')
  .option(
    '--corridor <name>',
    'coordinate green waves with all districts that use the same corridor name',
    parseCorridorName,
  )
  .option(
    '--clock-bound <ms>',
    'with --corridor: maximum clock error of this host (default: as reported by chronyc)',
    wholeDurationInRange(0, BOUND_MS_MAX, 'ms'),
  )
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .addOption(insecureOption())
  .option(
    '--unsigned-orders',
    'if the district has no keys, accept commands from any client of the NATS server',
  )
  .option('--json', 'print JSON lines')
  .document({
    notes: [
      'The gateway sends the control centre a summary every ten seconds, events as they ' +
        'occur, and the event logs of the intersections whose lamp drivers run on this host. ' +
        'The district’s NATS server buffers this data until the control centre has received ' +
        'it. If two gateways run on different hosts, their messages are deduplicated.',
      'Operator commands that are run with `--nats` reach the district through ' +
        'this gateway. The gateway forwards them only if its own key file ' +
        'authorises them; create such a key with `greenwave key add --gateway`.',
      'The signals keep running if the NATS server, the control centre or this gateway fails. ' +
        'docs/operate/cities.md describes the servers, and what `--corridor` requires.',
    ],
    examples: [
      {
        does: 'Connect the district on this machine to its city',
        run: 'greenwave city --nats nats://127.0.0.1:4222',
        isEndless: true,
      },
      {
        does: 'Coordinate green waves with the other districts along a street',
        run: 'greenwave city --nats nats://127.0.0.1:4222 --corridor main-street',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action(async (file: string | undefined, options: Options) => {
    const district = await cityCommand.selectDistrict(file);
    const print = createLivePrinter();
    const log = (text: string) =>
      print(
        options.json
          ? JSON.stringify({ t: Date.now(), text })
          : `${styleText('dim', formatLogTime(Date.now()))} ${text}`,
      );
    const keys = loadAndWatchKeyring(district.name, options.interface, options, log);
    const acceptsUnsignedOrders = options.unsignedOrders === true;
    if (acceptsUnsignedOrders && keys?.hasOperators) {
      throw new OperatorError(
        '--unsigned-orders cannot be used in a district with keys; remove the option',
      );
    }
    const stopped = waitForStopSignal();
    const running = runGateway(district, {
      ...options,
      keyring: keys,
      retainedBytesMax: options.keep * 1_000_000,
      acceptsUnsignedOrders,
      logs: options.logs ? new CabinetLogReader(eventLogFolder(district, options)) : undefined,
      report: log,
      stopped,
    });
    await Promise.race([stopped, running]);
    process.exit();
  });
