/**
 * `greenwave rsmp`: connects a running district to a control room that speaks RSMP. It observes the
 * district as `greenwave watch` does, and orders as an operator does, so that no node knows of it.
 */
import type { ConnectionOptions } from 'node:tls';
import { Option } from 'commander';
import pc from 'picocolors';
import { realClock } from '../../actors/bus/clock.ts';
import { commands } from '../../integrations/rsmp/exchange-list/commands.ts';
import { statuses } from '../../integrations/rsmp/exchange-list/statuses.ts';
import {
  CORE_VERSIONS,
  LIST_VERSIONS,
  listVersionOf,
} from '../../integrations/rsmp/exchange-list/versions.ts';
import { SecurityCodes } from '../../integrations/rsmp/gateway/security-codes.ts';
import { assertDistinct, SITE_PATTERN } from '../../integrations/rsmp/gateway/site-names.ts';
import {
  type SiteEvent,
  SiteRunner,
  type SiteSettings,
} from '../../integrations/rsmp/gateway/site-runner.ts';
import { alarmsAfter, type DistrictAlarm } from '../../protocol/alarms.ts';
import type { Heard } from '../../protocol/cluster/event.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { contentOf } from '../../runtime/files/file-content.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { folderTrouble } from '../../runtime/files/system-errors.ts';
import { complain, livePrinter } from '../../runtime/io/live-output.ts';
import { stopSignal } from '../../runtime/io/process-io.ts';
import { followedKeyring, type KeyOptions } from '../../runtime/keys/keyring.ts';
import { ObservedJournal } from '../../runtime/operator/observed-journal.ts';
import { type Observer, withObserver } from '../../runtime/operator/observer.ts';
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

/** How often sites look for changes. In milliseconds. */
const LOOK_MS = 100;
/** How long nodes report what their lamps follow, and how often they are asked. In milliseconds. */
const FOLLOW_MS = 60_000;
const ASK_MS = 10_000;

interface Options extends KeyOptions {
  readonly supervisor: { readonly host: string; readonly port: number };
  readonly intersection: readonly string[];
  readonly siteId: string;
  readonly sxl: string;
  readonly core?: string;
  readonly allow: readonly string[];
  readonly codes?: string;
  readonly forcedFor: number;
  readonly keep: readonly string[];
  readonly state?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly certKey?: string;
  readonly watchdog: number;
  readonly acknowledge: number;
  readonly reconnect: number;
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
    const settings = settingsOf(district, options);
    const stopped = stopSignal();
    let alarms: readonly DistrictAlarm[] = [];
    let runners: readonly SiteRunner[] = [];
    const journal = new ObservedJournal({
      by: 'rsmp',
      beatMs: district.timing.beatMs,
      now: realClock.now,
      wall: Date.now,
      write: (line) => {
        if (line.kind === 'alarm') alarms = alarmsAfter(alarms, line, line.t);
      },
    });
    const follow: typeof journal.record = (event) => {
      journal.record(event);
      const told = event as Heard;
      if (told.type !== 'phases.tell' && told.type !== 'node.forecast') return;
      const at = runners.find(({ view }) => view.intersection.id === told.intersection);
      if (told.type === 'phases.tell') at?.view.follow(told);
      else at?.view.foresee(told.groups);
    };
    const { keyFile, insecure, interface: address } = options;
    const keys = keyFile === undefined ? insecure && { insecure } : { keyFile };
    const joining = {
      interface: address,
      onEvent: follow,
      ...keys,
      keyring: followedKeyring(district.name, address, { ...keys }, complain),
      onlyWatches: settings.onlyReads !== undefined || settings.allowed.size === 0,
    };
    const connected = withObserver(district, joining, async (observer: Observer) => {
      runners = chosen.map((one) => new SiteRunner(one, observer, settings, () => alarms));
      const ask = () => observer.node.survey(FOLLOW_MS, true, true);
      ask();
      const asking = setInterval(ask, ASK_MS);
      const looking = setInterval(() => {
        for (const runner of runners) runner.look();
      }, LOOK_MS);
      for (const runner of runners) runner.open();
      await stopped;
      clearInterval(asking);
      clearInterval(looking);
      for (const runner of runners) runner.close();
    });
    // A district that is not found yet must not delay the end.
    await Promise.race([
      stopped.then(() => (runners.length > 0 ? connected : undefined)),
      connected,
    ]);
    process.exit();
  });

const settingsOf = (district: District, options: Options): SiteSettings => {
  const { sxl, core, siteId, supervisor, allow, codes, insecure, keep, json, state } = options;
  const list = listVersionOf(sxl);
  if (!list)
    throw new OperatorError(`--sxl ${sxl} is unknown; there are ${LIST_VERSIONS.join(', ')}`);
  const newest = CORE_VERSIONS.findIndex((known) => known === (core ?? CORE_VERSIONS.at(-1)));
  if (newest < 0) {
    throw new OperatorError(`--core ${core} is unknown; there are ${CORE_VERSIONS.join(', ')}`);
  }
  assertDistinct(siteId, district.name, numbersOf(district));
  const tls = tlsOf(options);
  const allowed = new Set(allow.includes('all') ? Object.keys(commands) : allow);
  const isOpen = allowed.size > 0 && !tls;
  if (isOpen && insecure) complain(pc.yellow(OPEN));
  if (isOpen && !insecure) complain(`greenwave: ${ONLY_READS}: use --ca, or say --insecure`);
  const trouble = state === undefined ? undefined : folderTrouble(state, 0o700);
  if (trouble !== undefined) throw new OperatorError(trouble);
  const print = livePrinter();
  return {
    district,
    siteId,
    list,
    ...supervisor,
    allowed,
    cores: CORE_VERSIONS.slice(0, newest + 1),
    ...(tls && { tls }),
    ...(isOpen && !insecure && { onlyReads: ONLY_READS }),
    timing: { acknowledgeMs: options.acknowledge * 1000, watchdogMs: options.watchdog * 1000 },
    againMsMax: options.reconnect * 1000,
    codes: codes === undefined ? undefined : new SecurityCodes(codes),
    forcedMs: options.forcedFor * 60_000,
    kept: new Set(keep),
    ...(state !== undefined && { state }),
    tell: (intersection, event) =>
      print(json ? jsonOf(intersection, event) : `${intersection} ${event.event}: ${event.text}`),
  };
};

const OPEN =
  'WARNING: commands are accepted without TLS (--insecure): anybody on the way can give them';
const ONLY_READS = 'without TLS the control room may only read';

const jsonOf = (intersection: string, event: SiteEvent): string =>
  JSON.stringify({ t: Date.now(), intersection, ...event });

const tlsOf = ({ ca, cert, certKey, supervisor }: Options): ConnectionOptions | undefined => {
  if (ca === undefined) {
    if (cert === undefined && certKey === undefined) return undefined;
    throw new OperatorError('--cert and --cert-key are for TLS: name --ca, too');
  }
  return {
    ca: contentOf(ca),
    minVersion: 'TLSv1.2',
    servername: serverName(supervisor.host),
    ...(cert !== undefined && { cert: contentOf(cert) }),
    ...(certKey !== undefined && { key: contentOf(certKey) }),
  };
};

/** TLS names hosts, and no addresses. */
const serverName = (host: string): string => (/^[\d.]+$|:/.test(host) ? '' : host);
