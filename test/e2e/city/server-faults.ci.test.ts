/**
 * Injects each server fault into a city of real processes, with the current or the previous release
 * on either side. Every event that still exists must reach the control centre within a minute, or an
 * alarm must name the district. All cities observe one district, whose lamp driver fails regularly.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, test, vi } from 'vitest';
import type { TimelineEvent } from '../../../gateways/city/centre/timeline.ts';
import { streamsOf } from '../../../gateways/city/subjects.ts';
import { sized } from '../../size.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { hasPreviousRelease, launchOptionsOf, type Release } from '../previous-release.ts';
import { discoveryPort, Sandbox } from '../processes.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const LIMIT_MS = 60_000;
/** Longer than the interval at which a gateway surveys the alarms. */
const LAMP_FAULT_MS = 12_000;

interface Actions {
  readonly city: ConfiguredCity;
  readonly restartGateway: (...args: string[]) => Promise<void>;
  readonly restartCentre: () => Promise<void>;
  readonly setLampDriver: (mode: 'failed' | 'alternating') => Promise<void>;
}

const setDomain = (domain: string) => (text: string) => text.replace('domain: "north",', domain);

const FAULTS = {
  'repeated event': async ({ city, restartGateway, setLampDriver }) => {
    await setLampDriver('failed');
    await city.floodWithLogs();
    await restartGateway();
    await wait(2 * LAMP_FAULT_MS);
    await setLampDriver('alternating');
  },
  'leaf store lost': ({ city }) => city.loseStore('leaf'),
  'leaf store lost, gateway restarted': async ({ city, restartGateway }) => {
    await city.loseStore('leaf');
    await restartGateway();
  },
  'hub store lost': ({ city }) => city.loseStore('hub'),
  'hub store lost, centre restarted': async ({ city, restartCentre }) => {
    await city.loseStore('hub');
    await restartCentre();
  },
  'misspelt domain': ({ city }) => city.start('leaf', setDomain('domain: "nort",')),
  'no domain': ({ city }) => city.start('leaf', setDomain('')),
  'the hub’s domain': ({ city }) => city.start('leaf', setDomain('domain: "centre",')),
  '--keep changed': ({ restartGateway }) => restartGateway('--keep', '500'),
  'logins refused for 10 s': async ({ city }) => {
    await city.start('leaf', (text) => `${text}authorization { user: a, password: b }\n`);
    await city.start('hub', (text) => text.replaceAll('password: "', 'password: "x'));
    await wait(10_000);
    await city.start('hub');
    await city.start('leaf');
  },
  'leaf login refused': ({ city }) => city.start('leaf', (text) => text.replace('@', 'x@')),
} satisfies Record<string, (actions: Actions) => Promise<void>>;

type Case = [
  fault: keyof typeof FAULTS,
  gateway: Release,
  centre: Release,
  outcome: 'events' | 'alarm',
];

const CASES: Case[] = [
  ['leaf store lost', 'previous', 'current', 'events'],
  ['misspelt domain', 'previous', 'current', 'alarm'],
  ['repeated event', 'current', 'current', 'events'],
  ['leaf store lost', 'current', 'current', 'events'],
  ['leaf store lost', 'current', 'previous', 'events'],
  ['leaf store lost, gateway restarted', 'current', 'current', 'events'],
  ['hub store lost', 'current', 'current', 'events'],
  ['hub store lost, centre restarted', 'previous', 'current', 'events'],
  ['no domain', 'current', 'current', 'alarm'],
  ['the hub’s domain', 'current', 'current', 'alarm'],
  ['--keep changed', 'current', 'current', 'events'],
  ['logins refused for 10 s', 'current', 'current', 'events'],
  ['leaf login refused', 'current', 'current', 'alarm'],
];

describe.skipIf(!hasNats('city faults with real processes')).concurrent('a city', () => {
  const sandbox = new Sandbox();
  let run: RunningDistrict;
  /** The number of cases that need the lamp driver to stay down. */
  let holds = 0;
  let timer: NodeJS.Timeout;

  beforeAll(async () => {
    run = await startDistrict(sandbox, crossroads(1, discoveryPort(23), 'north'));
    let { lamps } = run;
    timer = setInterval(() => {
      if (lamps.code === undefined) lamps.signal('SIGKILL');
      else if (holds === 0) lamps = sandbox.start('lamps', run.file, '--json');
    }, LAMP_FAULT_MS);
  });
  afterAll(async () => {
    clearInterval(timer);
    await sandbox.clear();
  });

  const launch = (release: Release, args: readonly string[]) =>
    sandbox.launch([...args, '--json'], launchOptionsOf(release));

  test.for(CASES.slice(0, sized(2, Infinity)))(
    '%s, %s gateway, %s centre: %s',
    async ([fault, gatewayRelease, centreRelease, outcome], context) => {
      const { expect, onTestFinished, skip, task } = context;
      skip([gatewayRelease, centreRelease].includes('previous') && !hasPreviousRelease());
      const city = await ConfiguredCity.open(sandbox);
      const hub = city.argumentsFor('hub');
      const startCentre = () => launch(centreRelease, ['centre', ...hub, '--page-port', '0']);
      const gatewayArgs = ['city', run.file, ...city.argumentsFor('leaf'), '--keep', '1'];
      let centre = startCentre();
      let gateway = launch(gatewayRelease, gatewayArgs);
      onTestFinished(async () => {
        for (const one of [centre, gateway]) one.signal('SIGKILL');
        await city.close();
      });
      const printed = () =>
        centre.lines.flatMap((line) => (line as { happening?: TimelineEvent }).happening ?? []);
      const alarms = () => printed().filter(({ alarm }) => alarm !== undefined);
      const readStoredIds = async () => {
        const { past, events } = streamsOf('north');
        const ids = [
          await city.readEventIds('leaf', past),
          await city.readEventIds('leaf', events),
        ];
        return [...new Set(ids.flat())];
      };
      await centre.until('an alarm', () => printed().some(({ kind }) => kind === 'ended'), 200_000);

      await FAULTS[fault]({
        city,
        restartGateway: async (...args) => {
          gateway.signal('SIGKILL');
          await gateway.ended();
          gateway = launch(gatewayRelease, [...gatewayArgs, ...args]);
        },
        restartCentre: async () => {
          centre.signal('SIGKILL');
          await centre.ended();
          centre = startCentre();
        },
        setLampDriver: async (mode) => {
          holds += mode === 'failed' ? 1 : -1;
          if (mode === 'failed') await wait(2 * LAMP_FAULT_MS);
        },
      });
      const faultMs = Date.now();

      if (outcome === 'alarm') {
        const { alarm } = await centre.until('an alarm', () => alarms()[0], LIMIT_MS);
        console.log(`${task.name}: ${alarm} after ${(Date.now() - faultMs) / 1000} s`);
        return;
      }
      const before = await readStoredIds();
      const stored = await vi.waitFor(
        async () => {
          const ids = await readStoredIds();
          expect(ids.filter((id) => id.startsWith('ended') && !before.includes(id))).not.toEqual(
            [],
          );
          return ids;
        },
        { timeout: 2 * LIMIT_MS, interval: 2_000 },
      );
      const storedMs = Date.now();
      const hasAll = () => stored.every((id) => printed().some((one) => one.id === id));
      await centre.until('all events', hasAll, LIMIT_MS);
      const ids = printed().map(({ id }) => id);
      expect(new Set(ids).size).toBe(ids.length);
      const raised = alarms().map(({ kind, alarm }) => `, ${kind} ${alarm}`);
      const delayS = (Date.now() - storedMs) / 1000;
      console.log(`${task.name}: all ${stored.length} after ${delayS} s${raised.join('')}`);
    },
  );
});
