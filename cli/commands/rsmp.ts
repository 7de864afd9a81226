/**
 * `greenwave rsmp`: connects a running district to an RSMP supervisor. The gateway observes the
 * district like `greenwave watch` and issues commands like an operator, so the nodes need no RSMP
 * support.
 */

import { styleText } from 'node:util';
import { Option } from 'commander';
import { commands } from '../../gateways/rsmp/exchange-list/commands.ts';
import { statuses } from '../../gateways/rsmp/exchange-list/statuses.ts';
import { runRsmpGateway } from '../../gateways/rsmp/gateway/run-gateway.ts';
import { SITE_PATTERN } from '../../gateways/rsmp/gateway/site-names.ts';
import {
  READ_ONLY_REASON,
  resolveSiteSettings,
  type SiteEvent,
  type SiteOptions,
} from '../../gateways/rsmp/gateway/site-settings.ts';
import { selectIntersections } from '../../runtime/district/files/intersection-selection.ts';
import { createLivePrinter, printError } from '../../runtime/io/live-output.ts';
import { waitForStopSignal } from '../../runtime/io/process-io.ts';
import { type KeyOptions, loadAndWatchKeyring } from '../../runtime/keys/keyring.ts';
import { ClusterCommand, GATEWAY_REFUSAL, nameDistrictSource } from '../options/cluster-command.ts';
import { USAGE_OR_DISTRICT_ERROR } from '../options/documented-command.ts';
import { wholeDurationInRange } from '../options/durations.ts';
import { commaSeparatedList } from '../options/list-option.ts';
import { keyFileOption, networkOptions } from '../options/options.ts';
import { collectAlarmInput, collectSupervisor } from '../options/rsmp-options.ts';

interface Options extends KeyOptions, SiteOptions {
  readonly intersection: readonly string[];
  readonly interface: string;
  readonly peers?: readonly string[];
  readonly json?: true;
}

export const rsmpCommand: ClusterCommand = new ClusterCommand('rsmp', {
  search: 'host',
  adHocRefusal: GATEWAY_REFUSAL,
})
  .addDistrictArgument()
  .addOption(
    new Option(
      '--supervisor <host:port>',
      'address of an RSMP supervisor; repeat it for secondary supervisors, which receive no alarms',
    )
      .argParser(collectSupervisor)
      .makeOptionMandatory(),
  )
  .addOption(
    new Option('--intersection <list>', 'connect only these intersections, such as a1,a2')
      .argParser(commaSeparatedList())
      .default([], 'all'),
  )
  .option(
    '--site-id <pattern>',
    'prefix of the RSMP ids; {district}, {intersection} and {number} are substituted',
    SITE_PATTERN,
  )
  .option(
    '--sxl <version>',
    'version of the signal exchange list (SXL) for traffic lights',
    '1.2.1',
  )
  .option('--core <version>', 'highest RSMP core version to offer (default: all versions)')
  .addOption(
    new Option(
      '--allow <list>',
      'commands that the supervisor may send, such as M0001,M0002, or all',
    )
      .argParser(commaSeparatedList([...Object.keys(commands), 'all']))
      .default([], 'none'),
  )
  .option('--codes <file>', 'file with the two security codes; must be readable only by its owner')
  .option(
    '--forced-for <minutes>',
    'time after which forced inputs and detectors return to their hardware values',
    wholeDurationInRange(1, 1440, 'min'),
    60,
  )
  .addOption(
    new Option(
      '--alarm-input <input=detector>',
      'an unused input that raises alarm A0302 of a detector logic while it is forced on, such as 100=1',
    )
      .argParser(collectAlarmInput)
      .default([], 'none'),
  )
  .addOption(
    new Option(
      '--keep <list>',
      'RSMP status codes whose updates are buffered while a supervisor is disconnected, or all',
    )
      .argParser(commaSeparatedList([...Object.keys(statuses), 'all']))
      .default([], 'none'),
  )
  .option(
    '--state <dir>',
    'directory in which alarms and buffered messages persist across gateway restarts (default: one for this district and primary supervisor in the state directory)',
  )
  .option('--ca <file>', 'enable TLS and trust the CA certificates in this file')
  .option('--cert <file>', 'TLS client certificate of this gateway')
  .option('--cert-key <file>', 'private key of the TLS client certificate')
  .option(
    '--watchdog <seconds>',
    'interval between watchdog messages',
    wholeDurationInRange(1, 3600, 's'),
    60,
  )
  .option(
    '--sync-clock',
    'set the clock for timestamps from the primary supervisor’s watchdog messages',
  )
  .option(
    '--acknowledge <seconds>',
    'timeout for the supervisor to acknowledge a message',
    wholeDurationInRange(1, 600, 's'),
    30,
  )
  .option(
    '--reconnect <seconds>',
    'maximum delay between connection attempts',
    wholeDurationInRange(1, 3600, 's'),
    10,
  )
  .addOptions(networkOptions())
  .addOption(keyFileOption())
  .option(
    '--insecure',
    'accept commands without TLS; if there is no --key-file, messages to the nodes are ' +
      'also unauthenticated',
  )
  .option('--json', 'print JSON lines')
  .document({
    notes: [
      'Each intersection is an RSMP site with its own connection. Run the ' +
        'gateway on the same host and as the same user as the lamp drivers, ' +
        'because it cannot read lamps and detectors on other hosts. The signals ' +
        'keep running if the gateway or the supervisor fails.',
      'Without TLS, the supervisor has read-only access. RSMP authenticates commands only ' +
        'by security codes inside the messages, so use `--allow` to permit only the ' +
        'commands that you need, and give the gateway a key with only those (`greenwave key add ' +
        '--gateway`). See docs/connect/rsmp.md for all statuses, commands and alarms.',
    ],
    examples: [
      {
        does: 'Connect the district on this machine to a supervisor',
        run: 'greenwave rsmp --supervisor 127.0.0.1:13111',
        prints: 'a1 …',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal', 2: USAGE_OR_DISTRICT_ERROR },
  })
  .action(async (file: string | undefined, options: Options) => {
    const district = await rsmpCommand.selectDistrict(file, options.intersection);
    const selected = selectIntersections(
      nameDistrictSource(file, district),
      district,
      options.intersection,
    );
    const { keyFile, insecure, interface: address, json } = options;
    const settings = resolveSiteSettings(district, { ...options, intersections: selected }, () =>
      printError(
        insecure
          ? styleText('yellow', INSECURE_WARNING)
          : `greenwave: ${READ_ONLY_REASON}: use --ca or --insecure`,
      ),
    );
    const print = createLivePrinter();
    const logEvent = (intersection: string, event: SiteEvent) =>
      print(json ? formatJson(intersection, event) : formatText(intersection, event, options));
    const stopped = waitForStopSignal();
    // If a key file is given, `--insecure` disables only the TLS requirement for RSMP. Messages to
    // the nodes stay authenticated.
    const keys = keyFile === undefined ? insecure && { insecure } : { keyFile };
    await runRsmpGateway(district, {
      interface: address,
      peers: options.peers,
      ...keys,
      keyring: loadAndWatchKeyring(district.name, address, { ...keys }, printError),
      intersections: selected,
      settings: { ...settings, onEvent: logEvent },
      onWarning: (text) => printError(`greenwave: ${text}`),
      stopped,
    });
    process.exit();
  });

const INSECURE_WARNING =
  'WARNING: accepting commands without TLS (--insecure); anyone on the network path can send them';

/** Names the supervisor only if there are several, and if the text does not already do so. */
const formatText = (
  intersection: string,
  { event, text, supervisor }: SiteEvent,
  options: Options,
): string => {
  const isNamed =
    options.supervisor.length > 1 && supervisor !== undefined && event !== 'connected';
  return `${intersection} ${event}: ${text}${isNamed ? ` (${supervisor})` : ''}`;
};

const formatJson = (intersection: string, event: SiteEvent): string =>
  JSON.stringify({ t: Date.now(), intersection, ...event });
