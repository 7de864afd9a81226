/** `greenwave virtual-controller`: a simulated NTCIP 1202 controller that answers SNMP. */
import { createInterface } from 'node:readline';
import { Option } from 'commander';
import snmp from 'net-snmp';
import * as codes from '../../formats/event-log/event-codes.ts';
import { withImportErrors } from '../../formats/import/import-result.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { SynchroError } from '../../formats/synchro/utdf/tables.ts';
import { readUtdfText } from '../../formats/synchro/utdf/utdf-text.ts';
import {
  CONSOLE_HELP,
  executeLine,
} from '../../gateways/ntcip/virtual-controller/cabinet-console.ts';
import { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import {
  type ControllerDatabase,
  defaultDatabase,
} from '../../gateways/ntcip/virtual-controller/database.ts';
import type { Quirks } from '../../gateways/ntcip/virtual-controller/quirks.ts';
import {
  type RunOptions,
  runController,
} from '../../gateways/ntcip/virtual-controller/run-controller.ts';
import { readUtdfIntersection } from '../../gateways/ntcip/virtual-controller/utdf-database.ts';
import { readInputFile } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { createPrinter, waitForStopSignal } from '../../runtime/io/process-io.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { wholeDurationInRange } from '../options/durations.ts';
import { integerInRange, interfaceOption } from '../options/options.ts';
import { quirkOption } from '../options/quirk-option.ts';

/** SNMP's own port, 161, needs root. */
const DEFAULT_PORT = 1161;
/** The shortest password that RFC 3414 allows. */
const PASSWORD_LENGTH_MIN = 8;
/** The events that are printed as text. */
const EVENT_NAMES: Readonly<Record<number, string>> = {
  [codes.GREEN]: 'green: phase',
  [codes.GAP_OUT]: 'gap-out: phase',
  [codes.MAX_OUT]: 'max-out: phase',
  [codes.FORCE_OFF]: 'force-off: phase',
  [codes.WALK]: 'walk: phase',
  [codes.PREEMPT_ENTRY]: 'start of preempt',
  [codes.PREEMPT_EXIT]: 'end of preempt',
  [codes.PATTERN_CHANGE]: 'pattern',
  [codes.FLASH_CHANGE]: 'flash status',
};

interface Options {
  readonly interface: string;
  readonly port: number;
  readonly utdf?: string;
  readonly intersection?: string;
  readonly traffic: RunOptions['traffic'];
  readonly seed: number;
  readonly program?: 'free' | 'pattern';
  readonly backupTime: number;
  readonly userBackupTime: number;
  readonly communityFile?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  readonly quirk?: Quirks;
  readonly eventLog?: string;
  readonly console?: true;
  readonly json?: true;
}

export const virtualControllerCommand: DocumentedCommand = new DocumentedCommand(
  'virtual-controller',
)
  .addOption(interfaceOption())
  .option(
    '--port <number>',
    'UDP port; 0 selects a free port',
    integerInRange(0, 65_535),
    DEFAULT_PORT,
  )
  .option('--utdf <file>', 'take timing and volumes from a Synchro UTDF file')
  .option('--intersection <id>', 'the node of the UTDF file')
  .addOption(
    new Option('--traffic <source>', 'what operates the detectors; SUMO needs --utdf')
      .choices(['random', 'none', 'sumo', 'sumo-gui'])
      .default('random'),
  )
  .option('--seed <number>', 'seed of the traffic', integerInRange(0, 2 ** 31 - 1), 1)
  .addOption(
    new Option(
      '--program <kind>',
      'the controller’s own program (default: as in the UTDF file, or free)',
    ).choices(['free', 'pattern']),
  )
  .option(
    '--backup-time <s>',
    'unitBackupTime; 0 disables it',
    wholeDurationInRange(0, 65_535, 's'),
    5,
  )
  .option(
    '--user-backup-time <s>',
    'unitUserDefinedBackupTime, which replaces --backup-time unless it is 0',
    wholeDurationInRange(0, 16_777_216, 's'),
    0,
  )
  .option(
    '--community-file <file>',
    'file with the community for versions 1 and 2c (default: public)',
  )
  .option('--user <name>', 'user for SNMP version 3, with SHA-1 and AES-128')
  .option(
    '--password-file <file>',
    'file with the user’s password, for both authentication and privacy',
  )
  .addOption(quirkOption())
  .option('--event-log <file>', 'write the controller’s high-resolution log to a new CSV file')
  .option('--console', 'read commands for the cabinet from standard input')
  .option('--json', 'print the address and all events as JSON lines')
  .document({
    notes: [
      'A simulated ring-and-barrier controller for trying and testing `greenwave ntcip` or any ' +
        'other SNMP client. It switches no lamps. With --console, type ' +
        `${CONSOLE_HELP}. See docs/connect/ntcip.md.`,
    ],
    examples: [
      {
        does: 'Run the built-in eight-phase intersection with random traffic',
        run: 'greenwave virtual-controller',
        prints: 'virtual controller listening on UDP 127.0.0.1:1161',
        isEndless: true,
      },
      {
        does: 'Imitate a controller that takes one object at a time and answers slowly',
        run: 'greenwave virtual-controller --port 1162 --quirk too-big=1 --quirk delay=30',
        prints: 'virtual controller listening on UDP 127.0.0.1:1162',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal' },
  })
  .action(async (options: Options) => {
    const stopped = waitForStopSignal();
    const { interface: host, port, communityFile, json } = options;
    const intersection = await readIntersection(options);
    const controller = new VirtualController(
      applyOptions(intersection?.database ?? defaultDatabase(), options),
    );
    const community = communityFile === undefined ? undefined : readSecret(communityFile, 1);
    const agent = { host, port, community, user: readUser(options), quirks: options.quirk ?? {} };
    const print = createPrinter();
    // A background job that reads its terminal is stopped, so the console is optional.
    const input = options.console && createInterface({ input: process.stdin });
    input?.on('line', (line) => {
      const error = executeLine(controller, line);
      if (error !== undefined) printError(error);
    });
    await asOperatorError(() =>
      runController(controller, {
        agent,
        intersection,
        stopped,
        traffic: options.traffic,
        seed: options.seed,
        eventLog: options.eventLog,
        onListening: (bound) =>
          print(
            json
              ? JSON.stringify({ kind: 'listening', host, port: bound })
              : `virtual controller listening on UDP ${host}:${bound}`,
          ),
        onEvent: ({ timeMs, code, parameter }, t) => {
          const name = EVENT_NAMES[code];
          if (json) print(JSON.stringify({ kind: 'event', t, code, parameter }));
          else if (name) print(`${(timeMs / 1000).toFixed(1)} s  ${name} ${parameter}`);
        },
      }),
    ).finally(() => input?.close());
  });

const readIntersection = async ({ utdf, intersection }: Options) => {
  if (utdf === undefined && intersection === undefined) return undefined;
  if (utdf === undefined || intersection === undefined) {
    throw new OperatorError('--utdf and --intersection must be used together');
  }
  return withImportErrors(utdf, [SynchroError], async () =>
    readUtdfIntersection(await readUtdfText(utdf), intersection, ({ message }) => {
      printError(`warning: ${utdf}: ${message}`);
    }),
  );
};

const applyOptions = (database: ControllerDatabase, options: Options): ControllerDatabase => {
  const { program, backupTime, userBackupTime, quirk } = options;
  if (program === 'pattern' && database.patterns.length === 0) {
    throw new OperatorError('this intersection is not coordinated; omit --program pattern');
  }
  if (userBackupTime > 0 && quirk?.withoutV3Objects) {
    throw new OperatorError('--user-backup-time is a version 3 object; omit it or the quirk');
  }
  return {
    ...database,
    ...(program && { localPattern: program === 'free' ? 0 : 1 }),
    backupTimeS: backupTime,
    userDefinedBackupTimeS: userBackupTime,
  };
};

const readUser = ({ user, passwordFile }: Options): snmp.User | undefined => {
  if (user === undefined && passwordFile === undefined) return undefined;
  if (user === undefined || passwordFile === undefined) {
    throw new OperatorError('--user and --password-file must be used together');
  }
  const password = readSecret(passwordFile, PASSWORD_LENGTH_MIN);
  return {
    name: user,
    level: snmp.SecurityLevel.authPriv,
    authProtocol: snmp.AuthProtocols.sha,
    authKey: password,
    privProtocol: snmp.PrivProtocols.aes,
    privKey: password,
  };
};

const readSecret = (file: string, lengthMin: number): string => {
  const [secret = ''] = new TextDecoder().decode(readInputFile(file)).split(/\r?\n/);
  if (secret.length >= lengthMin) return secret;
  throw new OperatorError(`${file}: the first line must have at least ${lengthMin} characters`);
};
