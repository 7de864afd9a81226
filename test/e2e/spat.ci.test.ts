/** `greenwave spat` beside a real node and lamp driver. `tools/bench/spat` has the long run. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Spat } from '../../gateways/spat/spat-encoding.ts';
import { judgeCapture, startReceiver } from '../../tools/bench/spat/capture.ts';
import { ETSI_MAP } from '../gateways/spat/sample-map.ts';
import { crossroad, crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const sandbox = new Sandbox();
const intersections = [{ ...crossroad(1), control: 'fixed' as const }];
const file = sandbox.file('district.json', {
  ...crossroads(1, discoveryPort(0), 'spat'),
  intersections,
});
let [driver, node]: (Process | undefined)[] = [];

beforeAll(() => {
  driver = sandbox.start('lamps', file, 'x1', '--json');
  node = sandbox.start('node', file, 'n1', '--data', sandbox.path('data'), '--json');
});
afterAll(() => sandbox.clear());

const startSender = async (...options: string[]) => {
  const receiver = await startReceiver();
  const to = `127.0.0.1:${receiver.port}`;
  const sender = sandbox.start(
    'spat',
    file,
    'x1',
    '--format',
    'etsi',
    '--to',
    to,
    '--json',
    ...options,
  );
  const messages = (): Spat[] =>
    sender.lines.flatMap((line) => ('spat' in line ? [line.spat as Spat] : []));
  const next = (description: string, matches: (spat: Spat) => boolean) => {
    const from = messages().length;
    return sender.until(description, () => messages().slice(from).find(matches));
  };
  const stop = async () => {
    sender.signal('SIGTERM');
    expect(await sender.ended()).toBe(0);
    receiver.close();
  };
  return { sender, receiver, next, stop };
};

const hasGreen = ({ states }: Spat) => states.some(({ eventState }) => eventState === 6);
const hasTimes = ({ states }: Spat) => states.every(({ timing }) => timing.maxEndTime !== 36_001);
const isUnavailable = ({ states }: Spat) => states.every(({ eventState }) => eventState === 0);

describe('greenwave spat', () => {
  it.skipIf(spawnSync('tshark', ['-v']).error)(
    'sends what tshark decodes as the lamps’ states (needs tshark)',
    async () => {
      const { receiver, next, stop } = await startSender('--clock-check', 'true');
      await next('a green with times', (spat) => hasGreen(spat) && hasTimes(spat));
      const fromMs = Date.now();
      await sleep(10_000);
      await stop();
      const records = driver?.lines.filter((line) => line.kind === 'lamps') ?? [];
      const datagrams = receiver.datagrams.filter(({ t }) => t > fromMs);
      const {
        decoded,
        problems,
        results: [result],
      } = judgeCapture(datagrams, records, { intersections, fromMs });
      expect([decoded, problems]).toEqual([datagrams.length, []]);
      expect(decoded).toBeGreaterThan(50);
      expect(result?.counts.changes).toBeGreaterThan(3);
      // A busy test host delays the lamps and the messages. Simulations check the exact bounds.
      expect(result?.violations.filter(({ byMs }) => byMs > 1000 && byMs < Infinity)).toEqual([]);
      expect(datagrams[0]?.text).toMatch(
        /^Version=0.7\nType=SPAT\nPSID=0x8002\n(.+\n){8}Payload=0204/,
      );
    },
  );

  it('repeats the MAP, and sends unknown times while the clock check fails', async () => {
    const map = sandbox.file('map.hex', ETSI_MAP);
    const { sender, receiver, next, stop } = await startSender(
      '--clock-check',
      'false',
      '--map',
      map,
    );
    await sender.until('the condition', () => sender.stdout.includes('"noClock"'));
    const spat = await next('a green', hasGreen);
    expect(spat).toMatchObject({
      region: 7,
      id: 4711,
      revision: 9,
      moy: 527_040,
      timeStamp: 65_535,
    });
    expect(spat.states.map(({ timing }) => timing.minEndTime)).toEqual([36_001, 36_001]);
    const findMaps = () => receiver.datagrams.filter(({ text }) => text.includes('Type=MAP'));
    await sender.until('two MAPs', () => findMaps().length >= 2);
    expect(findMaps()[1]?.payload.toString('hex')).toBe(ETSI_MAP);
    await stop();
  });

  it('does not hold up the lamps while it is frozen, and never sends a stale green', async () => {
    const { sender, next, stop } = await startSender('--trust-clock');
    await next('a green', hasGreen);
    sender.signal('SIGSTOP');
    const from = driver?.lines.length ?? 0;
    await driver?.until(
      'three lamp changes',
      () => driver?.lines.slice(from).filter(({ kind }) => kind === 'lamps')[2],
    );
    expect(
      [node, driver].flatMap((one) => one?.lines.filter(({ kind }) => kind === 'error')),
    ).toEqual([]);
    sender.signal('SIGCONT');
    await next('a green', hasGreen);
    node?.signal('SIGKILL');
    await next('states without times', (spat) => !isUnavailable(spat) && !hasTimes(spat));
    driver?.signal('SIGSTOP');
    await next('"unavailable"', isUnavailable);
    driver?.signal('SIGCONT');
    await next('states', (spat) => !isUnavailable(spat));
    driver?.signal('SIGKILL');
    await next('"unavailable"', isUnavailable);
    await stop();
  });
});
