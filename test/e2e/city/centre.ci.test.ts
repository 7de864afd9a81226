/**
 * Districts report their status to a control centre through their own NATS leaf servers. The
 * servers use the files that `greenwave city-config` writes.
 */
import type { NatsConnection } from '@nats-io/transport-node';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import type { CentreMessage } from '../../../gateways/city/centre/page-messages.ts';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import { encodeJson } from '../../../gateways/city/messages.ts';
import { subjectsOf } from '../../../gateways/city/subjects.ts';
import { event, summary } from '../../gateways/city/centre/district-messages.ts';
import { type Process, Sandbox } from '../processes.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const sandbox = new Sandbox();
const isAvailable = hasNats('control centre tests');

let city: ConfiguredCity;
let north: NatsConnection;
/** Publishes reports as the gateway of district `north` would. */
let engine: StreamEngine;

beforeAll(async () => {
  if (!isAvailable) return;
  city = await ConfiguredCity.open(sandbox, { corridor: [{ name: 'main', districts: ['north'] }] });
  north = await city.connect('leaf');
  engine = new StreamEngine({
    connection: north,
    district: 'north',
    retainedBytesMax: 10_000_000,
    onError: () => {},
  });
});

afterAll(async () => {
  await sandbox.clear();
  await city?.close();
});

const startCentre = (): Process =>
  sandbox.start(
    'centre',
    ...city.argumentsFor('hub'),
    '--json',
    '--page-port',
    '0',
    '--keep',
    '20',
  );

/**
 * Publishes an event. JetStream stores it immediately, because the district's NATS leaf server
 * keeps running throughout these tests.
 */
const publishEvent = (id: string) => engine.keep(event('north', id, Date.now()), () => {});

/** Returns the ids of all events that the control centre has printed. */
const printedEventIds = ({ stdout }: Process): string[] =>
  [...stdout.matchAll(/"kind":"happening","name":"north","happening":\{.*?"id":"(\w+)"/g)].map(
    ([, id = '']) => id,
  );

/** Opens the web UI's event stream and collects messages until they satisfy the predicate. */
const collectUiMessages = async (
  centre: Process,
  isComplete: (messages: readonly CentreMessage[]) => boolean,
): Promise<readonly CentreMessage[]> => {
  const page = await centre.until(
    'the web UI URL',
    () => /http:(\/\/[\d.:]+\/)/.exec(centre.stdout)?.[1],
  );
  const socket = new WebSocket(`ws:${page}stream`);
  const messages: CentreMessage[] = [];
  await new Promise<void>((resolve, reject) => {
    socket.on('error', reject).on('message', (data) => {
      messages.push(JSON.parse(String(data)) as CentreMessage);
      if (isComplete(messages)) resolve();
    });
  });
  socket.close();
  return messages;
};

const idsIn = (messages: readonly CentreMessage[]): string[] =>
  messages.flatMap(({ districts }) =>
    districts.flatMap(({ happenings = [] }) => happenings.map(({ id }) => id)),
  );

/**
 * Publishes a summary periodically, as a gateway does, until the control centre lists the district.
 */
const publishUntilListed = async (centre: Process): Promise<void> => {
  const publish = () => engine.replace(summary('north', { atMs: Date.now() }));
  const timer = setInterval(publish, 500);
  await centre.until('north', () => /"kind":"district","name":"north"/.test(centre.stdout));
  clearInterval(timer);
};

test.skipIf(!isAvailable)(
  'events that occur while the link or the control centre is down are shown later, exactly once',
  async () => {
    const centre = startCentre();
    await publishUntilListed(centre);
    publishEvent('first');
    const waitForEvent = (process: Process, id: string) =>
      process.until(id, () => printedEventIds(process).includes(id));
    await waitForEvent(centre, 'first');
    await city.stop('hub');
    await centre.until('the lost server connection', () => /connection lost/.test(centre.stdout));
    publishEvent('second');
    await city.start('hub');
    await waitForEvent(centre, 'second');
    expect(printedEventIds(centre)).toEqual(['first', 'second']);
    centre.signal('SIGTERM');
    expect(await centre.ended()).toBe(0);

    publishEvent('third');
    const next = startCentre();
    const messages = await collectUiMessages(next, (all) => idsIn(all).length >= 3);
    expect(idsIn(messages).sort()).toEqual(['first', 'second', 'third']);
    // The district has published no status summary since the control centre restarted, so its
    // last-seen time (`seenMs`) comes from the last stored summary.
    const { districts } = (await collectUiMessages(next, () => true))[0] ?? { districts: [] };
    expect(districts).toMatchObject([{ name: 'north', summary: { leader: 'n1' } }]);
    expect(districts[0]?.seenMs).toBe(districts[0]?.summary?.atMs);
    next.signal('SIGTERM');
    expect(await next.ended()).toBe(0);
  },
);

test.skipIf(!isAvailable)(
  'the control centre receives event log parts and reports gaps between them',
  async () => {
    const centre = startCentre();
    await publishUntilListed(centre);
    // Once an event is printed, the control centre has started to follow the logs.
    publishEvent('ready');
    await centre.until('an event', () => printedEventIds(centre).includes('ready'));
    const baseLogPart = {
      district: 'north',
      gateway: 'g1',
      atMs: Date.now(),
      intersection: 'x1',
      rows: [],
    };
    for (const fromMs of [1000, 2000, 5000, 6000]) {
      const part = { ...baseLogPart, fromMs, untilMs: fromMs + 1000 };
      expect(await engine.append('x1', async () => part)).toBe(true);
    }
    // After its restart, a recent hub waits up to a minute before it resumes a source.
    await centre.until(
      'a report of the gap',
      () => /"id":"log x1 3000","kind":"logMissing"/.test(centre.stdout),
      90_000,
    );
    expect(centre.stdout.match(/logMissing/g)).toHaveLength(1);
    centre.signal('SIGTERM');
    expect(await centre.ended()).toBe(0);
  },
);

test.skipIf(!isAvailable)(
  'a district cannot impersonate another district, on either district’s subject',
  async () => {
    const centre = startCentre();
    await publishUntilListed(centre);
    const forged = encodeJson(summary('south', { atMs: Date.now() }));
    // The central server does not permit `north` to publish on the subject of `south`.
    north.publish(subjectsOf('south').summary, forged);
    north.publish(subjectsOf('north').summary, forged);
    await centre.until('the rejection', () =>
      /"kind":"refused","name":"north"/.test(centre.stdout),
    );
    const [first] = await collectUiMessages(centre, () => true);
    const { districts = [], refused } = first ?? {};
    expect(districts.map(({ name }) => name)).toEqual(['north']);
    expect(refused?.count).toBeGreaterThan(0);
    expect(refused?.last).toContain('the message is about another district (south)');
    centre.signal('SIGTERM');
    expect(await centre.ended()).toBe(0);
  },
);

test.skipIf(!isAvailable)(
  'a district exchanges forecasts and corridor messages, but cannot publish forecasts as another district',
  async () => {
    const south = await city.connect('hub');
    const forged: string[] = [];
    const corridor = subjectsOf('*').corridor('main');
    const westSubject = subjectsOf('west').platoons('south');
    south.subscribe(westSubject, { callback: (_, { subject }) => void forged.push(subject) });
    /**
     * Publishes repeatedly until a message is delivered, because subscriptions take time to
     * propagate between servers.
     */
    const waitForDelivery = async (
      from: NatsConnection,
      to: NatsConnection,
      subject: string,
      filter = subject,
    ) => {
      const received = new Promise<void>((resolve) => {
        to.subscribe(filter, { max: 1, callback: () => resolve() });
      });
      const timer = setInterval(() => from.publish(subject), 50);
      await received;
      clearInterval(timer);
    };
    await waitForDelivery(south, north, subjectsOf('south').platoons('north'));
    await waitForDelivery(north, south, subjectsOf('north').platoons('south'));
    await waitForDelivery(south, north, subjectsOf('south').corridor('main'), corridor);
    await waitForDelivery(north, south, subjectsOf('north').corridor('main'), corridor);
    north.publish(westSubject);
    await waitForDelivery(north, south, subjectsOf('north').platoons('south'));
    expect(forged).toEqual([]);
  },
);

test.skipIf(!isAvailable)(
  'an operator’s password permits requests to a district, but no access to the streams',
  async () => {
    const operator = await city.connect('hub', 'operator');
    const { ask } = subjectsOf('north');
    north.subscribe(ask, { callback: (_, message) => void message.respond('here') });
    await vi.waitFor(
      async () => expect((await operator.request(ask)).string()).toBe('here'),
      30_000,
    );
    await expect(operator.request('$JS.API.STREAM.NAMES')).rejects.toThrow(
      /Permissions Violation/i,
    );
  },
);
