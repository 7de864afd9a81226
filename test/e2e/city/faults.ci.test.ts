/**
 * After a fault of a NATS server, every event that still exists reaches the control centre, or an
 * alarm names the district. The servers are real; the gateway's engine and the control centre run in
 * this process. `server-faults.ci.test.ts` repeats this with real processes.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { jetstreamManager } from '@nats-io/jetstream';
import { afterAll, describe, type TestContext, test, vi } from 'vitest';
import { CityState } from '../../../gateways/city/centre/city-state.ts';
import { CityStream } from '../../../gateways/city/centre/city-stream.ts';
import { classifyCondition } from '../../../gateways/city/centre/condition.ts';
import { runCentre } from '../../../gateways/city/centre/run-centre.ts';
import { connectPersistently } from '../../../gateways/city/client/connection.ts';
import { StreamEngine } from '../../../gateways/city/gateway/stream-engine.ts';
import { centreStreams, streamsOf } from '../../../gateways/city/subjects.ts';
import { event, summary } from '../../gateways/city/centre/district-messages.ts';
import { Sandbox } from '../processes.ts';
import { ConfiguredCity } from './configured-city.ts';
import { hasNats } from './nats.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

const north = streamsOf('north');
const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 90_000, interval: 500 });

/** Starts the servers, a control centre and an engine that publishes a summary every second. */
const openCity = async ({ expect, onTestFinished }: TestContext) => {
  const city = await ConfiguredCity.open(sandbox);
  const gatewayLog: string[] = [];
  const report = (text: string | undefined) => void gatewayLog.push(text ?? 'ok');
  const connection = await connectPersistently(city.optionsFor('leaf'), {
    name: 'gateway',
    onStatus: report,
  });
  const createEngine = (retainedBytesMax: number) =>
    new StreamEngine({
      connection,
      district: 'north',
      retainedBytesMax,
      onError: report,
      onWarning: report,
      onStoreLost: () => report('store lost'),
    });
  let engine = createEngine(1_000_000);
  const timer = setInterval(() => {
    const atMs = Date.now();
    engine.replace(summary('north', { atMs, toldMs: atMs }));
  }, 1_000);
  const state = new CityState();
  /** The ids of the printed events, and the changes of the centre's own alarms. */
  const printed: string[] = [];
  let stop = () => {};
  const running = runCentre({
    ...city.optionsFor('hub'),
    state,
    stream: new CityStream(state, {}),
    retainedBytesMax: 20_000_000,
    stopped: new Promise((resolve) => {
      stop = resolve;
    }),
    log: (line) => {
      if (line.kind !== 'happening') return;
      const { id, kind, alarm } = line.happening;
      printed.push(alarm === undefined ? id : `${line.name} ${kind} ${alarm}`);
    },
  });
  onTestFinished(async () => {
    clearInterval(timer);
    stop();
    await running;
    void connection.close();
    await city.close();
  });
  /** Retries like the gateway's outbox. */
  const publish = (id: string) =>
    eventually(async () => {
      const message = event('north', id, Date.now());
      expect(await new Promise((done) => engine.keep(message, done))).toBe(true);
    });
  const expectInStream = (stream: string, ids: readonly string[]) =>
    eventually(async () => expect((await city.readEventIds('hub', stream)).sort()).toEqual(ids));
  const expectPrinted = (lines: readonly string[]) =>
    eventually(() => expect(printed).toEqual(lines));
  /** Waits until the control centre has a new summary that reports no storage error. */
  const expectHealthySummary = () => {
    const sinceMs = Date.now();
    return eventually(() => {
      const latest = state.districts[0]?.summary;
      expect(latest?.atMs).toBeGreaterThan(sinceMs);
      expect(latest?.storageError).toBeUndefined();
    });
  };
  await publish('first');
  await expectInStream(centreStreams.past, ['first']);
  await expectPrinted(['first']);
  const restartGateway = (retainedBytesMax = 1_000_000) => {
    engine = createEngine(retainedBytesMax);
  };
  const condition = () => state.districts.map((one) => classifyCondition(one, Date.now()));
  return {
    city,
    gatewayLog,
    printed,
    publish,
    restartGateway,
    expectInStream,
    expectPrinted,
    expectHealthySummary,
    condition,
  };
};

describe.skipIf(!hasNats('city fault tests')).concurrent('faults', { timeout: 240_000 }, () => {
  test('a wrong leaf domain raises an alarm until it is corrected', async (context) => {
    const { city, publish, expectPrinted, condition, printed } = await openCity(context);
    await city.start('leaf', (text) => text.replace('domain: "north"', 'domain: "nort"'));
    await publish('second');
    await expectPrinted(['first', 'north raised streamsUnreachable']);
    context.expect(condition()).toEqual(['urgent']);
    await city.start('leaf');
    await eventually(() => context.expect(printed).toContain('north ended streamsUnreachable'));
    context.expect(printed).toContain('second');
    context.expect(condition()).toEqual(['well']);
  });

  test('after the leaf is restored from a backup, events with reused numbers arrive', async (context) => {
    const { city, publish, expectPrinted, expectHealthySummary } = await openCity(context);
    const restore = await city.backUp('leaf');
    await publish('second');
    await expectPrinted(['first', 'second']);
    // Two restarts in a row would be one failure, which can last long enough for an alarm.
    await expectHealthySummary();
    await restore();
    await publish('third');
    await expectPrinted(['first', 'second', 'third']);
  });

  test('logs do not evict events, and a repeated event is not stored again', async (context) => {
    const { city, publish, restartGateway, expectInStream, expectPrinted } =
      await openCity(context);
    await city.floodWithLogs();
    context.expect(await city.readEventIds('leaf', north.past)).toEqual([]);
    restartGateway();
    await publish('first');
    await publish('second');
    context.expect(await city.readEventIds('leaf', north.events)).toEqual(['first', 'second']);
    await expectInStream(centreStreams.past, ['first', 'second']);
    await expectInStream(centreStreams.events, ['first', 'second']);
    await expectPrinted(['first', 'second']);
  });

  test('after the leaf has lost its store, events arrive on both paths', async (context) => {
    const { city, publish, gatewayLog, expectInStream, expectPrinted } = await openCity(context);
    await city.loseStore('leaf');
    await publish('second');
    await expectPrinted(['first', 'second']);
    await expectInStream(centreStreams.past, ['first', 'second']);
    context.expect(gatewayLog).toContain('store lost');
  });

  test('after the hub has lost its store, its streams are filled again', async (context) => {
    const { city, publish, expectInStream, expectPrinted } = await openCity(context);
    await city.floodWithLogs();
    await city.loseStore('hub');
    await publish('second');
    await expectInStream(centreStreams.events, ['first', 'second']);
    await expectInStream(centreStreams.past, ['second']);
    await expectPrinted(['first', 'second']);
  });

  test('a changed limit is applied, and one that the server refuses stops nothing', async (context) => {
    const { city, publish, restartGateway, gatewayLog, expectPrinted } = await openCity(context);
    restartGateway(5_000_000);
    await publish('second');
    const manager = await jetstreamManager(await city.connect('leaf'));
    context.expect((await manager.streams.info(north.past)).config.max_bytes).toBe(5_000_000);
    restartGateway(1e15);
    await publish('third');
    await expectPrinted(['first', 'second', 'third']);
    context.expect(gatewayLog.join('\n')).toMatch(/cannot apply --keep .* remains 5 MB/);
  });

  test('gateway and centre reconnect after their logins were refused', async (context) => {
    const { city, publish, gatewayLog, printed } = await openCity(context);
    await city.start('leaf', (text) => `${text}authorization { user: a, password: b }\n`);
    await city.start('hub', (text) => text.replaceAll('password: "', 'password: "x'));
    await wait(10_000);
    await eventually(() => context.expect(gatewayLog.join('\n')).toMatch(/login was refused/));
    await city.start('hub');
    await city.start('leaf');
    await publish('second');
    await eventually(() => context.expect(printed).toContain('second'));
  });
});
