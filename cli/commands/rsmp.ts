/**
 * `greenwave rsmp`: connects a running district to a control room that speaks RSMP. It observes the
 * district as `greenwave watch` does, and orders as an operator does, so that no node knows of it.
 */

import { Option } from 'commander';
import pc from 'picocolors';
import { commands } from '../../integrations/rsmp/exchange-list/commands.ts';
import { statuses } from '../../integrations/rsmp/exchange-list/statuses.ts';
import { runRsmpGateway } from '../../integrations/rsmp/gateway/run-gateway.ts';
import { SITE_PATTERN } from '../../integrations/rsmp/gateway/site-names.ts';
import type { SiteEvent } from '../../integrations/rsmp/gateway/site-runner.ts';
import {
  ONLY_READS,
  resolveSiteSettings,
  type SiteOptions,
} from '../../integrations/rsmp/gateway/site-settings.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { complain, livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { followedKeyring, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand, NOT_DONE } from '../options/documented-command.ts';
import {
  districtArgument,
  interfaceOption,
  keyFileOption,
  wholeNumber,
} from '../options/options.ts';
import { supervisorAddress } from '../options/rsmp-options.ts';
import { listOf } from '../options/word-list.ts';

interface Options extends KeyOptions, SiteOptions {
  readonly intersection: readonly string[];
  readonly interface: string;
  readonly json?: true;
}

export const rsmpCommand: DocumentedCommand = new DocumentedCommand('rsmp')
  .addArgument(districtArgument())
  .addOption(
    new Option('--supervisor <host:port>', 'where the control room listens')
      .argParser(supervisorAddress)
      .makeOptionMandatory(),
  )
  .option('--intersection <list>', 'only these intersections, such as a1,a2', listOf(), [])
  .option(
    '--site-id <pattern>',
    'beginning of the ids; {district}, {intersection} and {number} are filled in',
    SITE_PATTERN,
  )
  .option('--sxl <version>', 'version of the traffic light exchange list', '1.2.1')
  .option('--core <version>', 'newest version of the core protocol to offer (default: all)')
  .option(
    '--allow <list>',
    'commands that the control room may give, such as M0001,M0002, or all (default: none)',
    listOf([...Object.keys(commands), 'all']),
    [],
  )
  .option('--codes <file>', 'file of the two security codes, which only its owner can read')
  .option(
    '--forced-for <minutes>',
    'how long inputs and detectors stay forced',
    wholeNumber(1, 1440),
    60,
  )
  .option(
    '--keep <list>',
    'statuses that are kept for the control room while the connection is broken',
    listOf([...Object.keys(statuses), 'all']),
    [],
  )
  .option(
    '--state <dir>',
    'folder for alarms and missed messages, which then outlast a restart of the gateway',
  )
  .option('--ca <file>', 'use TLS, and trust the certificates in this file')
  .option('--cert <file>', 'certificate of this gateway, for TLS')
  .option('--cert-key <file>', 'private key of that certificate')
  .option('--watchdog <seconds>', 'how often a watchdog is sent', wholeNumber(1, 3600), 60)
  .option(
    '--acknowledge <seconds>',
    'how long the control room may take to acknowledge a message',
    wholeNumber(1, 600),
    30,
  )
  .option(
    '--reconnect <seconds>',
    'the longest pause between two attempts to connect',
    wholeNumber(1, 3600),
    30,
  )
  .addOption(interfaceOption())
  .addOption(keyFileOption())
  .option(
    '--insecure',
    'accept commands without TLS; without --key-file, use no keys in the district either',
  )
  .option('--json', 'print one JSON object a line')
  .document({
    notes: [
      'Each intersection is a site with a connection of its own. Run the gateway on the host of the lamp drivers, as their user: what lamps and detectors on other hosts do is not known to it. When the gateway or the control room is gone, signals go on.',
      'Without TLS the control room may only read. RSMP has no better proof of who commands than codes inside messages, so give only what is needed with `--allow`, and make the gateway a key with limits (`greenwave key limit`). docs/rsmp.md has every status, command and alarm.',
    ],
    examples: [
      {
        does: 'Show the district on this machine to a control room',
        run: 'greenwave rsmp --supervisor 127.0.0.1:13111',
        prints: 'a1 …',
        isEndless: true,
      },
    ],
    exits: { 0: 'it was stopped by a signal', 2: NOT_DONE },
  })
  .action(async (file: string, options: Options) => {
    const district = readDistrict(file);
    const chosen = chosenIntersections(file, district, options.intersection);
    const { keyFile, insecure, interface: address, json } = options;
    const settings = resolveSiteSettings(district, options, () =>
      complain(
        insecure ? pc.yellow(OPEN) : `greenwave: ${ONLY_READS}: use --ca, or say --insecure`,
      ),
    );
    const print = livePrinter();
    const tell = (intersection: string, event: SiteEvent) =>
      print(json ? jsonOf(intersection, event) : `${intersection} ${event.event}: ${event.text}`);
    const stopped = stopSignal();
    // With a key file, --insecure applies only to the RSMP connection.
    const keys = keyFile === undefined ? insecure && { insecure } : { keyFile };
    await runRsmpGateway(district, {
      interface: address,
      ...keys,
      keyring: followedKeyring(district.name, address, { ...keys }, complain),
      intersections: chosen,
      settings: { ...settings, tell },
      stopped,
    });
    process.exit();
  });

const OPEN =
  'WARNING: commands are accepted without TLS (--insecure): anybody on the way can give them';

const jsonOf = (intersection: string, event: SiteEvent): string =>
  JSON.stringify({ t: Date.now(), intersection, ...event });
