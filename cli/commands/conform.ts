/**
 * `greenwave conform`: emulates the other members of a cluster to test one node of any
 * implementation, and reports which protocol requirements the node meets. The node under test is
 * started normally, with the same district file.
 */

import { styleText } from 'node:util';
import { Argument, InvalidArgumentError } from 'commander';
import { realClock } from '../../actors/bus/clock.ts';
import { readDistrict, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { warnIfInsecure } from '../../runtime/keys/insecure-warning.ts';
import { type KeyOptions, loadKeyring } from '../../runtime/keys/keyring.ts';
import { runConformanceTest } from '../../simulation/conformance/conformance-run.ts';
import type { RequirementResult } from '../../simulation/conformance/requirement-results.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import type { Address } from '../../transport/transport.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  districtFileArgument,
  insecureOption,
  integerInRange,
  interfaceOption,
  parseIpv4Address,
  parseSeconds,
} from '../options/options.ts';
import { formatFindings, formatMissingNode } from '../output/conformance-text.ts';

/**
 * The emulated cluster members bind to TCP ports that start at the district's TCP port plus this
 * offset.
 */
const PORT_OFFSET = 100;
const STEPS_MAX = 1_000;
const SHARED_KEY_ADVICE =
  'pass one shared key to this command and the node with --key-file (`greenwave key FILE` creates it)';

interface Options extends KeyOptions {
  readonly interface: string;
  readonly port?: number;
  readonly seed: number;
  readonly steps: number;
  readonly wait: number;
  readonly leave?: true;
  readonly json?: true;
}

const parseAddress = (text: string): Address => {
  const [, host, port] = /^(\d+\.\d+\.\d+\.\d+):(\d+)$/.exec(text) ?? [];
  if (host === undefined || !(Number(port) > 0 && Number(port) <= 65_535)) {
    throw new InvalidArgumentError(
      'It must be an IPv4 address and a TCP port, such as 127.0.0.1:6000.',
    );
  }
  return { host: parseIpv4Address(host), port: Number(port) };
};

export const conformCommand: DocumentedCommand = new DocumentedCommand('conform')
  .addArgument(
    new Argument('<address>', 'TCP address of the node under test, as HOST:PORT').argParser(
      parseAddress,
    ),
  )
  .addArgument(districtFileArgument('district file that the node uses'))
  .addOption(interfaceOption())
  .option('--key-file <file>', 'shared key that the node uses, from greenwave key FILE')
  .addOption(insecureOption())
  .option(
    '--port <number>',
    'first TCP port to try for the emulated members',
    integerInRange(1, 65_535),
  )
  .option('--seed <number>', 'random seed for the message sequence', integerInRange(0, 2 ** 31), 1)
  .option('--steps <count>', 'number of random messages', integerInRange(0, STEPS_MAX), 60)
  .option('--wait <seconds>', 'maximum time to wait for the node to start', parseSeconds, 30)
  .option(
    '--leave',
    'after the tests, wait for you to stop the node and check that it leaves the cluster ' +
      'gracefully',
  )
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'The command emulates the other members of the cluster. Start it first, then start the ' +
        'node in a second terminal. The node must not belong to a cluster yet.',
    ],
    examples: [
      {
        does: 'Test the node started by `greenwave node districts/arterial.json n1`',
        run: 'greenwave conform 127.0.0.1:6000',
      },
    ],
    exits: {
      0: 'the node met all requirements',
      1: 'a requirement was violated or could not be tested',
      2: 'invalid arguments or input file, or the node was not found',
    },
  })
  .action(async (target: Address, file: string | undefined, options: Options) => {
    const { name, timing, discovery } = readDistrict(file ?? shippedDistrict);
    const { interface: localAddress, seed, steps, wait, leave } = options;
    const keys = loadKeyring(
      name,
      localAddress,
      options,
      `${SHARED_KEY_ADVICE}, or use --insecure`,
    );
    if (keys?.holder) {
      throw new OperatorError(
        `${options.keyFile} is the key of ${keys.holder.name}, which cannot speak for the ` +
          `emulated members: ${SHARED_KEY_ADVICE}`,
      );
    }
    warnIfInsecure(localAddress, options);
    const tcpPort = options.port ?? Math.min(discovery.tcpPort + PORT_OFFSET, 65_000);
    const createTransport = () => udpTcp({ discovery, interface: localAddress, keys, tcpPort });
    const findings = await runConformanceTest({
      transports: [createTransport(), createTransport()],
      clock: realClock,
      wall: Date.now,
      district: { name, contract: { timing, discovery } },
      target,
      seal: keys,
      randomMessages: { seed, steps },
      waitMs: wait * 1000,
      ...(leave && { leaveMs: wait * 1000 }),
      onProgress: (message) => printError(styleText('dim', message)),
    });
    if (findings.node === null) throw new OperatorError(formatMissingNode(findings, target, name));
    process.stdout.write(
      options.json ? `${JSON.stringify(findings)}\n` : layOutText(formatFindings(findings)),
    );
    if (findings.verdicts.some(isFailure)) process.exitCode = 1;
  });

const isFailure = ({ verdict }: RequirementResult): boolean =>
  verdict === 'failed' || verdict === 'not reached';
