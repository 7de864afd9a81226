/** `greenwave spat`: sends signal phase and timing messages to roadside units. */

import { Option } from 'commander';
import { DEFAULT_CLOCK_CHECK } from '../../gateways/spat/clock-monitor.ts';
import { FORMATS } from '../../gateways/spat/formats.ts';
import type { Condition } from '../../gateways/spat/spat-builder.ts';
import { type SenderEvent, sendSpat } from '../../gateways/spat/spat-sender.ts';
import { createPrinter, onStopSignal } from '../../runtime/io/process-io.ts';
import { ClusterCommand, GATEWAY_REFUSAL } from '../options/cluster-command.ts';
import { integerInRange } from '../options/options.ts';
import {
  collectDestination,
  collectMapFile,
  collectSignalGroup,
  parsePsid,
  resolveSites,
  type SiteOptions,
} from '../options/spat-options.ts';

/** Lines are dropped while this much output is unread. */
const UNREAD_BYTES_MAX = 1_000_000;

interface Options extends SiteOptions {
  readonly stationId?: number;
  readonly channel: number;
  readonly psid: string;
  readonly mapPsid: string;
  readonly sign?: true;
  readonly raw?: true;
  readonly clockCheck: string;
  readonly trustClock?: true;
  readonly json?: true;
}

export const spatCommand: ClusterCommand = new ClusterCommand('spat', {
  search: 'host',
  adHocRefusal: GATEWAY_REFUSAL,
})
  .addDistrictArgument()
  .argument('[intersection...]', 'intersections to send (default: all whose lamp driver is found)')
  .option(
    '--to <[intersection=]ip[:port]>',
    'roadside unit; repeatable (default: 127.0.0.1:1516)',
    collectDestination,
  )
  .addOption(
    new Option('--format <name>', 'header, and value for an unknown time')
      .choices(FORMATS)
      .default('j2735'),
  )
  .option(
    '--map <[intersection=]file>',
    'MAP message in UPER to repeat once a second; repeatable',
    collectMapFile,
  )
  .option(
    '--signal-group <[intersection/]group=number>',
    'number of a signal group in the MAP; repeatable',
    collectSignalGroup,
  )
  .option('--region <number>', 'road regulator id, if there is no MAP', integerInRange(0, 65_535))
  .option(
    '--station-id <number>',
    'ETSI station id (default: region × 65536 + intersection id)',
    integerInRange(0, 2 ** 32 - 1),
  )
  .option('--channel <number>', 'radio channel', integerInRange(0, 255), 183)
  .option('--psid <hex>', 'provider service identifier of SPaT', parsePsid, '0x8002')
  .option('--map-psid <hex>', 'provider service identifier of the MAP', parsePsid, '0xE0000017')
  .option('--sign', 'ask the roadside unit to sign the messages')
  .addOption(
    new Option('--raw', 'send bare UPER, without the immediate-forward text').conflicts('sign'),
  )
  .addOption(
    new Option(
      '--clock-check <command>',
      'shell command that succeeds while the clock is synchronised',
    ).default(DEFAULT_CLOCK_CHECK, 'ask timedatectl'),
  )
  .addOption(
    new Option(
      '--trust-clock',
      'send times without checking the clock, for laboratories',
    ).conflicts('clockCheck'),
  )
  .option('--json', 'print every message and change of condition as a JSON line')
  .document({
    notes: [
      'Run it on the host of the lamp driver, under the same user account and with the same ' +
        'TMPDIR. It only reads, and needs no key. Without fresh lamp state it sends ' +
        '"unavailable", and without a synchronised clock it sends unknown times. See docs/connect/spat.md.',
    ],
    examples: [
      {
        does: 'Send the ETSI form for one intersection to a receiver on this machine',
        run: 'greenwave spat districts/arterial.json a1 --format etsi --trust-clock',
        prints: 'a1: sending as intersection 1 to 127.0.0.1:1516; signal groups: …',
        isEndless: true,
      },
    ],
    exits: { 0: 'stopped by a signal' },
  })
  .action(async (file: string | undefined, named: string[], options: Options) => {
    const district = await spatCommand.selectDistrict(file);
    const { format, stationId, channel, psid, mapPsid, json } = options;
    const sites = resolveSites(district, named, options);
    const stopping = new AbortController();
    onStopSignal(() => stopping.abort());
    const print = createPrinter();
    const psids = { SPAT: psid, MAP: mapPsid };
    await sendSpat({
      district,
      sites,
      format,
      stationId,
      radio: options.raw ? undefined : { channel, psids, isSigned: options.sign === true },
      clockCheck: options.trustClock ? undefined : options.clockCheck,
      signal: stopping.signal,
      onEvent: (event) => {
        const line = json ? formatJson(event) : formatText(event);
        if (line !== undefined && process.stdout.writableLength < UNREAD_BYTES_MAX) print(line);
      },
    });
  });

const CONDITIONS: Readonly<Record<Condition, string>> = {
  normal: 'sending states and times',
  noLamps: 'the lamp driver does not answer; sending "unavailable"',
  noClock:
    'the clock is not known to be synchronised; sending unknown times. Set up NTP, or use --clock-check or --trust-clock',
  noForecast:
    'no forecast, because the node is down, starting or overridden; sending unknown times',
};

const formatText = (event: SenderEvent): string | undefined => {
  if (event.kind === 'spat') return undefined;
  if (event.kind === 'error') return event.message;
  if (event.kind === 'condition') return `${event.intersection}: ${CONDITIONS[event.condition]}`;
  const { identity, destinations } = event.site;
  const units = destinations.map(
    ({ address, port }) => `${address.includes(':') ? `[${address}]` : address}:${port}`,
  );
  const groups = [...identity.signalGroups].map(([group, number]) => `${group}=${number}`);
  return `${identity.intersection.id}: sending as intersection ${identity.id} to ${units.join(', ')}; signal groups: ${groups.join(' ')}`;
};

const formatJson = (event: SenderEvent): string => {
  if (event.kind !== 'started') return JSON.stringify({ t: Date.now(), ...event });
  const { intersection, signalGroups, ...numbers } = event.site.identity;
  return JSON.stringify({
    t: Date.now(),
    kind: event.kind,
    intersection: intersection.id,
    ...numbers,
    signalGroups: Object.fromEntries(signalGroups),
    destinations: event.site.destinations,
  });
};
