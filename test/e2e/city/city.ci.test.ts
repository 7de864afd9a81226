/** A district of real processes reports its status through a real NATS server. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CityEvent, LogChunk, Summary } from '../../../gateways/city/messages.ts';
import { streamsOf } from '../../../gateways/city/subjects.ts';
import { crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

/** A district name with characters that are special in NATS subjects. */
const NAME = 'old.town*';
const streams = streamsOf(NAME);
const sandbox = new Sandbox();
let run: RunningDistrict;
let server: NatsServer;

const isAvailable = hasNats('district reporting tests');

beforeAll(async () => {
  if (!isAvailable) return;
  run = await startDistrict(sandbox, crossroads(2, discoveryPort(21), NAME));
  server = await NatsServer.open(sandbox);
});
afterAll(async () => {
  await server?.kill();
  await sandbox.clear();
});

const gateway = (): Process => sandbox.start('city', run.file, '--nats', server.url);
const waitForOutput = (process: Process, text: RegExp) =>
  process.until(`${text}`, () => text.test(process.stdout));

/**
 * Polls until `read` returns a value, because the server sends no notification when it stores a
 * message. The timeout is several minutes, because event logs are forwarded only once a minute.
 */
const eventually = async <T>(read: () => Promise<T | undefined>, limitMs = 200_000): Promise<T> => {
  const endMs = performance.now() + limitMs;
  for (;;) {
    const found = await read();
    if (found !== undefined) return found;
    if (performance.now() > endMs) throw new Error('timed out while polling');
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
};

const summary = (is: (summary: Summary) => boolean) =>
  eventually(async () => {
    const found = await server.contentOf<Summary>(streams.last);
    return found.find((one) => 'leader' in one && is(one));
  });
const events = async (): Promise<CityEvent[]> =>
  (await server.contentOf<CityEvent>(streams.past)).filter((one) => 'kind' in one);
const order = async (...args: readonly string[]) => {
  const process = sandbox.start('order', ...args, run.file);
  expect(await process.ended()).toBe(0);
};

test.skipIf(!isAvailable)(
  'each event is stored exactly once with two gateways and a server restart',
  async () => {
    const both = [gateway(), gateway()];
    for (const one of both) await waitForOutput(one, /discovered district/);
    const first = await summary(({ present }) => present === 2);
    expect(first).toMatchObject({ district: NAME, leader: run.leader, nodes: 2, flashing: [] });
    await order('x1', 'flash');
    expect(await summary(({ flashing }) => flashing.length > 0)).toMatchObject({
      flashing: ['x1'],
    });
    await server.kill();
    await order('x1', 'normal');
    for (const one of both) await waitForOutput(one, /x1: override ended: /);
    await server.start();
    const overrideEvents = await eventually(async () => {
      const found = (await events()).filter(({ text }) => text.startsWith('x1: '));
      return found.length >= 2 ? found : undefined;
    });
    expect(overrideEvents.map(({ text }) => text)).toEqual([
      'x1: override set: flash',
      'x1: override ended: any flash, dark, stage or fixed order',
    ]);
    const all = await events();
    expect(new Set(all.map(({ id }) => id)).size).toBe(all.length);
    for (const one of both) one.signal('SIGTERM');
    for (const one of both) expect(await one.ended()).toBe(0);
  },
  700_000,
);

test.skipIf(!isAvailable)(
  'event log parts stay contiguous when another gateway takes over',
  async () => {
    const partsAt = async (intersection: string) =>
      (await server.contentOf<LogChunk>(streams.past)).filter(
        (one) => one.intersection === intersection,
      );
    const before = (await partsAt('x1')).length;
    const one = gateway();
    await eventually(async () => ((await partsAt('x1')).length > before ? true : undefined));
    one.signal('SIGKILL');
    await one.ended();
    const two = gateway();
    await waitForOutput(two, /discovered district/);
    const parts = await eventually(async () => {
      const found = await partsAt('x1');
      return found.length > before + 1 ? found : undefined;
    });
    for (const [k, part] of parts.entries()) {
      if (k > 0) expect(part.fromMs).toBe(parts[k - 1]?.untilMs);
    }
    const rowsOfParts = parts.map(
      ({ fromMs, rows }) =>
        new Set(rows.map(([afterMs, ...event]) => `${fromMs + afterMs} ${event}`)),
    );
    const rows = rowsOfParts.flatMap((rowsOfPart) => [...rowsOfPart]);
    expect(rows).toEqual([...new Set(rows)]);
    two.signal('SIGTERM');
    expect(await two.ended()).toBe(0);
  },
  500_000,
);
