/**
 * `greenwave city-config DISTRICT... --hub HOST -o FOLDER`: writes the configuration of a city's
 * NATS servers, gateways and control centre.
 */
import { isIP } from 'node:net';
import { join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { type Corridor, listMembers } from '../../gateways/city/setup/city-members.ts';
import { writeCityConfig } from '../../gateways/city/setup/config-folder.ts';
import { type CityPlan, listHubOptions } from '../../gateways/city/setup/server-config.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { ForceOption } from '../../runtime/files/output-file.ts';
import { isLoopbackAddress } from '../../transport/host-addresses.ts';
import { DocumentedCommand, USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { forceOption } from '../options/force-option.ts';
import { parseCorridorName } from '../options/nats-options.ts';
import { integerInRange } from '../options/options.ts';
import { type OutputWriter, stdioWriter } from '../output/output-writer.ts';

interface Options extends ForceOption, Omit<CityPlan, 'members' | 'tls'> {
  readonly output: string;
  readonly corridor?: readonly Corridor[];
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
  readonly insecure?: boolean;
  readonly json?: boolean;
}

const parseHost = (text: string): string => {
  if (isIP(text) !== 0 || /^\w([\w.-]*\w)?$/.test(text)) return text;
  throw new InvalidArgumentError('It must be a host name or an IP address, without a port.');
};

const parseAddress = (text: string): string => {
  if (isIP(text) !== 0) return text;
  throw new InvalidArgumentError('It must be an IP address, without a port.');
};

/** The servers run on other hosts, so a relative path would mean nothing there. */
const parseServerPath = (text: string): string => {
  if (/^\/\P{Cc}*$/u.test(text)) return text;
  throw new InvalidArgumentError('It must be an absolute path on the host that runs the server.');
};

const parseCorridor = (text: string, earlier: readonly Corridor[] = []): Corridor[] => {
  const [, name = '', list = ''] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  const districts = list.split(',').map((district) => district.trim());
  if (districts.includes(''))
    throw new InvalidArgumentError('It must have the form NAME=DISTRICT,DISTRICT.');
  return [...earlier, { name: parseCorridorName(name), districts }];
};

export const cityConfigCommand: DocumentedCommand = new DocumentedCommand('city-config')
  .argument('<districts...>', 'the district files of the whole city')
  .requiredOption('--hub <host>', 'name or address at which the districts reach the hub', parseHost)
  .requiredOption('-o, --output <folder>', 'output directory; existing passwords in it are kept')
  .addOption(forceOption())
  .option('--tls-cert <path>', 'enable TLS with this certificate on the hub', parseServerPath)
  .option('--tls-key <path>', 'private key of that certificate on the hub', parseServerPath)
  .option(
    '--tls-ca <path>',
    'CA certificate on every host (default: the system’s CA certificates)',
    parseServerPath,
  )
  .addOption(
    new Option(
      '--insecure',
      'do without TLS, although passwords then cross the network unencrypted',
    ).conflicts('tlsCert'),
  )
  .option(
    '--corridor <name=districts>',
    'districts that share green waves, separated by commas; may be repeated',
    parseCorridor,
  )
  .option('--listen <address>', 'address on which the hub listens', parseAddress, '0.0.0.0')
  .option('--port <number>', 'client port of every server', integerInRange(1, 65_535), 4222)
  .option('--leaf-port <number>', 'the hub’s port for districts', integerInRange(1, 65_535), 7422)
  .option('--store-dir <path>', 'data directory of every server', parseServerPath, '/var/lib/nats')
  .option('--json', 'print the result as JSON')
  .document({
    notes: [
      'The hub is the NATS server of the control centre, and each district has a leaf server. ' +
        'The command writes one folder for each of these hosts, with the server’s ' +
        'configuration and the options of the systemd unit. See docs/operate/cities.md for how to ' +
        'install them.',
      'Unless `--hub` and `--listen` are both loopback addresses, the command needs TLS or `--insecure`.',
      'Each district gets a random password, and may publish only in its own name. To add ' +
        'or remove a district, run the command again with the same output directory and `--force`.',
    ],
    examples: [
      {
        does: 'Write the configuration for a city of one district',
        run: 'greenwave city-config districts/arterial.json --hub centre.example -o nats --tls-cert /etc/nats/centre.pem --tls-key /etc/nats/centre.key',
        prints: `Wrote the configuration of the hub and 1 district to nats
…`,
      },
    ],
    exits: { 0: 'the files were written', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action((files: string[], options: Options) => runCityConfig(files, options));

const isLoopback = (host: string): boolean =>
  isIP(host) === 4 ? isLoopbackAddress(host) : ['localhost', '::1'].includes(host);

const selectTls = (options: Options): Pick<CityPlan, 'tls'> => {
  const { tlsCert: cert, tlsKey: key, tlsCa: ca, hub, listen, insecure } = options;
  if (cert !== undefined && key !== undefined)
    return { tls: { cert, key, ...(ca !== undefined && { ca }) } };
  if ((cert ?? key ?? ca) !== undefined)
    throw new OperatorError('TLS needs both --tls-cert and --tls-key');
  const exposed = [hub, listen].find((host) => !isLoopback(host));
  if (exposed === undefined || insecure) return {};
  throw new OperatorError(
    `passwords would reach the hub at ${exposed} unencrypted; add --tls-cert and --tls-key, or --insecure on a private network`,
  );
};

/** Runs `greenwave city-config`. Nothing is written unless all districts and options are valid. */
export const runCityConfig = (
  files: readonly string[],
  options: Options,
  writer: OutputWriter = stdioWriter,
): void => {
  const { hub, listen, port, leafPort, storeDir, output, corridor = [], json } = options;
  if (port === leafPort) throw new OperatorError('--port and --leaf-port must differ');
  const sources = files.map((file) => ({ file, district: readDistrict(file) }));
  const members = listMembers(sources, corridor);
  const plan = { members, hub, listen, port, leafPort, storeDir, ...selectTls(options) };
  const { files: written, removed } = writeCityConfig(plan, output, options);
  const warnings = removed.map((folder) => `the hub no longer accepts the district of ${folder}`);
  if (json) {
    writer.writeResult(`${JSON.stringify({ districts: members, files: written, warnings })}\n`);
    return;
  }
  const login = ['--nats-creds', join(output, 'passwords', 'operator.creds')];
  const count = `${members.length} ${members.length === 1 ? 'district' : 'districts'}`;
  const lines = [
    `Wrote the configuration of the hub and ${count} to ${output}`,
    `  ${join(output, 'centre')}: for ${hub}`,
    ...members.map(({ id, district }) => `  ${join(output, 'districts', id)}: for ${district}`),
    'Install each folder on its host, as described in docs/operate/cities.md.',
    `Operators connect with: ${[...listHubOptions(plan), ...login].join(' ')}`,
    ...warnings.map((text) => `Warning: ${text}`),
  ];
  writer.writeMessage(`${lines.join('\n')}\n`);
};
