/**
 * Tests that events reach the NATS server exactly once and in order, despite message loss and
 * outages.
 */
import { describe, expect, test } from 'vitest';
import { findUnendedAlarms } from '../../../gateways/city/alarm-reporter.ts';
import { Gateway, type StorageEngine } from '../../../gateways/city/gateway.ts';
import type { CityEvent, DistrictMap, Summary } from '../../../gateways/city/messages.ts';
import { QUEUED_EVENTS_MAX } from '../../../gateways/city/outbox.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { crossroads } from '../../e2e/crossroads.ts';

const district = withDefaults(crossroads(2, 5007));
const HOUR_MS = 3_600_000;

/**
 * A fake server that two gateways share. It drops requests and acknowledgements at random, and can
 * be made unavailable.
 */
class FakeEngine implements StorageEngine {
  readonly stored: CityEvent[] = [];
  readonly #ids = new Set<string>();
  summary: Summary | null = null;
  isDown = false;
  readonly #clock: VirtualClock;
  readonly #random: () => number;

  constructor(clock: VirtualClock, seed: number) {
    this.#clock = clock;
    this.#random = createRandom(seed, 'engine').next;
  }

  keep = (event: CityEvent, done: (isStored: boolean) => void): void => {
    const isReceived = !this.isDown && this.#random() > 0.2;
    if (isReceived && !this.#ids.has(event.id)) this.stored.push(event);
    if (isReceived) this.#ids.add(event.id);
    const isAcknowledged = isReceived && this.#random() > 0.2;
    this.#clock.setTimeout(() => done(isAcknowledged), 1 + this.#random() * 5_000);
  };
  replace = (message: Summary | DistrictMap): void => {
    if (!this.isDown && 'term' in message) this.summary = message;
  };
  lastSummary: StorageEngine['lastSummary'] = (done) => done(this.summary);
  unendedAlarms: StorageEngine['unendedAlarms'] = (done) => done(findUnendedAlarms(this.stored));
}

const open = (engine: StorageEngine, clock: VirtualClock, gateway: string) => {
  const timers = { setTimeout: clock.setTimeout, clearTimeout: clock.clearTimeout };
  const one = new Gateway({
    district,
    engine,
    gateway,
    clock: { ...timers, wall: clock.now },
  });
  one.record({ type: 'genesis.formed', group: 'g', at: 0 } as never);
  one.open(() => ({ state: { voters: [], members: [] }, term: 1, commit: 1 }));
  return one;
};
const commit = (gateway: Gateway, index: number) =>
  gateway.record({
    type: 'replica.committed',
    index,
    term: 1,
    at: 0,
    command: { kind: 'preempt.clear', id: `p${index}` },
  } as never);

describe('event delivery from a gateway to its server', () => {
  test.each([1, 2, 3, 4, 5])(
    'seed %i: every event that two gateways publish is stored exactly once',
    (seed) => {
      const clock = new VirtualClock(1_000);
      const engine = new FakeEngine(clock, seed);
      const both = [open(engine, clock, 'one'), open(engine, clock, 'two')];
      const { next } = createRandom(seed, 'outages');
      for (let index = 1; index <= 200; index += 1) {
        engine.isDown = next() < 0.3;
        for (const one of both) commit(one, index);
        clock.run(clock.now() + next() * 10_000);
      }
      engine.isDown = false;
      clock.run(clock.now() + HOUR_MS);
      const ids = engine.stored.map(({ id }) => id);
      expect(ids).toHaveLength(200);
      expect(new Set(ids).size).toBe(200);
    },
  );

  test('after an outage that overflows the outbox, the number of lost events is reported', () => {
    const clock = new VirtualClock(1_000);
    const engine = new FakeEngine(clock, 1);
    engine.isDown = true;
    const gateway = open(engine, clock, 'one');
    for (let index = 1; index <= QUEUED_EVENTS_MAX + 1; index += 1) commit(gateway, index);
    clock.run(clock.now() + 60_000);
    engine.isDown = false;
    clock.run(clock.now() + 4 * HOUR_MS);
    const lost = engine.stored.filter(({ kind }) => kind === 'unwatched');
    expect(lost.map(({ text }) => text)).toEqual(['200 events were lost']);
    expect(engine.stored[0]?.text).toBe('preemption p201 cleared');
    expect(engine.stored).toHaveLength(QUEUED_EVENTS_MAX - 200 + 2);
  });

  test('a starting gateway reports how long the district was unmonitored', () => {
    const clock = new VirtualClock(1_000);
    const engine = new FakeEngine(clock, 1);
    const first = open(engine, clock, 'one');
    clock.run(60_500);
    first.close();
    clock.run(60_500 + 20_000);
    open(engine, clock, 'soon').close();
    clock.run(HOUR_MS);
    open(engine, clock, 'late');
    clock.run(2 * HOUR_MS);
    expect(engine.stored).toMatchObject([
      { kind: 'unwatched', text: 'no gateway was monitoring the district', atMs: HOUR_MS },
    ]);
    const gapMs = HOUR_MS - (engine.stored[0]?.sinceMs ?? 0);
    expect(gapMs).toBeGreaterThan(HOUR_MS - 81_500);
  });
});

describe('an alarm that was active when the gateway stopped', () => {
  const alarm = { alarm: 'lampsLost', about: 'x1', sinceMs: 500 };
  const report = (gateway: Gateway, alarms: readonly object[]) =>
    gateway.record({ type: 'node.alarms', from: 'n1', alarms, at: 0 } as never);

  const restart = (forget: (engine: FakeEngine) => void = () => {}) => {
    const clock = new VirtualClock(1_000);
    const engine = new FakeEngine(clock, 1);
    const first = open(engine, clock, 'one');
    report(first, [alarm]);
    clock.run(60_000);
    first.close();
    forget(engine);
    clock.run(66_000);
    const gateway = open(engine, clock, 'two');
    const kindsAfter = (ms: number) => {
      clock.run(clock.now() + ms);
      return engine.stored.map(({ kind }) => kind);
    };
    return { gateway, kindsAfter };
  };

  test.each([
    ['both the event and the summary', () => {}, ['raised', 'ended']],
    [
      'only the event',
      (engine: FakeEngine) => Object.assign(engine, { summary: null }),
      ['raised', 'ended'],
    ],
    ['only the summary', (engine: FakeEngine) => engine.stored.pop(), ['ended']],
  ])('ends once if it was cleared meanwhile, and the server has %s', (_, forget, kinds) => {
    const { gateway, kindsAfter } = restart(forget);
    report(gateway, []);
    expect(kindsAfter(120_000)).toEqual(kinds);
  });

  test('stays raised while its node still reports it, even if the report is late', () => {
    const { gateway, kindsAfter } = restart();
    expect(kindsAfter(20_000)).toEqual(['raised']);
    report(gateway, [alarm]);
    expect(kindsAfter(120_000)).toEqual(['raised']);
    report(gateway, []);
    expect(kindsAfter(60_000)).toEqual(['raised', 'ended']);
  });
});
