/**
 * `greenwave city`: joins a running district to its city, over NATS. It observes the district as
 * `greenwave watch` does, commands it for operators at the centre and for corridors, and tells
 * districts at its borders which vehicles come.
 */

import { randomUUID } from 'node:crypto';
import pc from 'picocolors';
import { eventLogFolder } from '../../integrations/event-log/cabinet/cabinet-recorders.ts';
import { connectToNats, type NatsOptions } from '../../integrations/nats/client/connection.ts';
import { BOUND_MS_MAX } from '../../integrations/nats/corridor/time-reference.ts';
import { CorridorMember, corridorName } from '../../integrations/nats/gateway/corridor-member.ts';
import { forwardLog } from '../../integrations/nats/gateway/log-forwarder.ts';
import { OperatorsDesk } from '../../integrations/nats/gateway/operators-desk.ts';
import { exchangePlatoons } from '../../integrations/nats/gateway/platoon-exchange.ts';
import { StreamEngine } from '../../integrations/nats/gateway/stream-engine.ts';
import { Gateway } from '../../integrations/nats/gateway.ts';
import type { Replica } from '../../machines/consensus/replica-state.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { followedKeyring, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { withObserver } from '../../runtime/operator/observer.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import { natsOptions } from '../options/nats-options.ts';
import {
  districtArgument,
  eventLogOption,
  insecureOption,
  interfaceOption,
  keyFileOption,
  wholeNumber,
} from '../options/options.ts';
import { timeOfDay } from '../output/journal-text.ts';

/** How often nodes are asked for their alarms, and how long they answer. In milliseconds. */
const ASK_MS = 10_000;
const FOLLOW_MS = 30_000;
const LOGS_MS = 60_000;
/** The pause before the district is looked for again. In milliseconds. */
const FIND_AGAIN_MS = 2_000;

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
    const run = async () => {
      // It may be started before its server, and waits.
      tell(`looks for ${options.nats}`);
      const connection = await connectToNats(options, {
        name: `greenwave city ${district.name}`,
        isPatient: true,
      });
      tell(`connected to ${options.nats}`);
      const engine = new StreamEngine({
        connection,
        district: district.name,
        keptBytesMax: options.keep * 1_000_000,
        tell: (trouble) => tell(trouble === undefined ? 'the server keeps events' : trouble),
      });
      const name = randomUUID();
      const gateway = new Gateway({
        district,
        engine,
        gateway: name,
        clock: { setTimeout, clearTimeout, wall: Date.now },
        tell: ({ text }) => tell(text),
      });
      const desk = new OperatorsDesk({
        connection,
        tell,
        gateway: name,
        district: district.name,
        keys,
        isOpen,
      });
      const onEvent: typeof gateway.record = (event) => {
        gateway.record(event);
        desk.record(event);
      };
      const { corridor, clockBound } = options;
      const onlyWatches = corridor === undefined;
      const joining = { ...options, keyring: keys, onlyWatches, onEvent };
      await untilFound(tell, () =>
        withObserver(district, joining, async (observer) => {
          const { node } = observer;
          tell(`${district.name} is found`);
          gateway.open(() => node.stateOf('replica')?.context as Replica | undefined);
          desk.open(observer);
          const ask = () => node.survey(FOLLOW_MS, true);
          ask();
          setInterval(ask, ASK_MS);
          if (options.logs) forwardLogs(district, engine, { ...options, gateway: name });
          const endExchange = exchangePlatoons({ district, node, connection });
          const member =
            corridor !== undefined &&
            new CorridorMember({
              corridor,
              district,
              observer,
              connection,
              tell,
              ...(clockBound !== undefined && { clockBound }),
            });
          await stopped;
          if (member) member.close();
          endExchange();
          desk.close();
          gateway.close();
        }),
      );
    };
    await Promise.race([stopped, run()]);
    process.exit();
  });

/** The district may start after its gateway, or have no leader for a while. */
const untilFound = async (
  tell: (text: string) => void,
  join: () => Promise<void>,
): Promise<void> => {
  for (;;) {
    try {
      return await join();
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
      tell(error.message);
      await new Promise((resolve) => setTimeout(resolve, FIND_AGAIN_MS));
    }
  }
};

/** Hands on the logs of this host every minute, one intersection after the other. */
const forwardLogs = (
  { name: district, ...rest }: District,
  engine: StreamEngine,
  { gateway, eventLog }: { gateway: string; eventLog?: string },
): void => {
  const folder = eventLogFolder(
    { name: district, ...rest },
    eventLog === undefined ? {} : { eventLog },
  );
  const tell = () => ({ district, gateway, atMs: Date.now() });
  const forward = async () => {
    for (const { id } of rest.intersections) await forwardLog(id, { engine, folder, tell });
    setTimeout(forward, LOGS_MS);
  };
  void forward();
};
