/** Tests the transfer of an event log from a node to an observer, in virtual time. */
import { expect, test } from 'vitest';
import type { ReadExcerpt } from '../../actors/district/io/event-log.ts';
import {
  TRANSFER_IDLE_MS_MAX,
  TRANSFERS_MAX,
} from '../../actors/district/node/event-log-responder.ts';
import type { BusEvent } from '../../protocol/district/events/event.ts';
import { PART_CHARS_MAX } from '../../protocol/district/events/event-log-messages.ts';
import { createNode } from '../../runtime/district/create-node.ts';
import { DistrictReports } from '../../runtime/district/operator/district-reports.ts';
import {
  EventLogClient,
  PART_CHARS_MIN,
} from '../../runtime/district/operator/event-log-client.ts';
import { TestDistrict } from './test-district.ts';

const PERIOD = { fromMs: 0, toMs: 3_600_000 };
const createText = (length: number) => Array.from({ length }, (_, k) => 'abcdefg'[k % 7]).join('');

/** Each request is delayed by the time that the link takes for it and its response. */
const start = async (
  readEventLog: ReadExcerpt | undefined,
  { bytesPerS = Infinity, roundTripMs = 0 } = {},
) => {
  const town = new TestDistrict(1);
  const cabinet = await town.open('n1', {
    create: (options) => createNode({ ...options, readEventLog }),
  });
  const { node } = await town.open('watcher', { isObserver: true });
  const reports = new DistrictReports();
  node.watch(reports.record);
  const sizes: number[] = [];
  node.watch((emitted: { readonly type: string }) => {
    const event = emitted as BusEvent;
    if (event.type === 'node.logPart') sizes.push(event.data.length);
  });
  await town.advance(8_000);
  node.survey(0, { alarms: true });
  await town.advance(200);
  const askForEventLog: typeof node.askForEventLog = (to, ask) =>
    town.clock.setTimeout(
      () => node.askForEventLog(to, ask),
      roundTripMs + (1000 * ask.charsMax) / bytesPerS,
    );
  const client = new EventLogClient({ node: { ...node, askForEventLog }, reports }, town.clock);
  const fetch = async (period = PERIOD): Promise<string> => {
    let result: string | undefined;
    const keep = (text: string) => {
      result = text;
    };
    client.fetch('n1', period).then(keep, ({ message }: Error) => keep(message));
    for (let step = 0; step < 20_000 && result === undefined; step += 1) {
      town.run(10);
      await new Promise(setImmediate);
    }
    return result ?? 'no result';
  };
  return { town, cabinet, node, sizes, fetch };
};

test.each([0, 600])(
  'parts grow to their limit on a wide link with a round trip of %i ms',
  async (roundTripMs) => {
    const text = createText(300_000);
    const { fetch, sizes } = await start(async () => ({ text }), { roundTripMs });
    expect(await fetch()).toBe(text);
    expect([sizes[0], Math.max(...sizes)]).toEqual([PART_CHARS_MIN, PART_CHARS_MAX]);
  },
);

test.each([0, 600])(
  'parts keep their smallest size at 96 kbit/s with a round trip of %i ms',
  async (roundTripMs) => {
    const text = createText(30_000);
    const { fetch, sizes } = await start(async () => ({ text }), {
      bytesPerS: 12_000,
      roundTripMs,
    });
    expect(await fetch()).toBe(text);
    expect(Math.max(...sizes)).toBe(PART_CHARS_MIN);
  },
);

test('a node that reads for a long time does not count as unreachable', async () => {
  const { town, fetch } = await start(
    () => new Promise((resolve) => town.clock.setTimeout(() => resolve({ text: 'abc' }), 20_000)),
  );
  expect(await fetch()).toBe('abc');
});

test.each<[string, ReadExcerpt | undefined, RegExp]>([
  ['of an earlier release', undefined, /^n1 does not serve its event log; upgrade/],
  ['without a log', async () => ({ problem: 'noLog' }), /^n1 has no event log/],
  ['with a failed disk', () => Promise.reject(new Error('EIO')), /^n1 cannot read its event log/],
])('a node %s gives a message', async (_, read, message) => {
  expect(await (await start(read)).fetch()).toMatch(message);
});

test('a dead node gives a message', async () => {
  const { cabinet, fetch } = await start(async () => ({ text: 'abc' }));
  cabinet.node.kill();
  expect(await fetch()).toMatch(/^n1 does not respond/);
});

test('a node refuses a long period, and more transfers than its limit until they expire', async () => {
  const { town, node, fetch } = await start(async () => ({ text: 'abc' }));
  expect(await fetch({ fromMs: 0, toMs: 26 * 3_600_000 })).toMatch(/choose a shorter one/);
  for (let k = 0; k < TRANSFERS_MAX; k += 1)
    node.askForEventLog('n1', { ...PERIOD, ticket: 100 + k, offset: 0, charsMax: 1 });
  await town.advance(200);
  expect(await fetch()).toMatch(/too many clients/);
  await town.advance(TRANSFER_IDLE_MS_MAX);
  expect(await fetch()).toBe('abc');
});

test('a transfer goes on after a long pause of its client', async () => {
  const { town, node, sizes } = await start(async () => ({ text: 'abc' }));
  for (const offset of [0, 1]) {
    node.askForEventLog('n1', { ...PERIOD, ticket: 1, offset, charsMax: 1 });
    await town.advance(TRANSFER_IDLE_MS_MAX + 1_000);
  }
  expect(sizes).toEqual([1, 1]);
});
