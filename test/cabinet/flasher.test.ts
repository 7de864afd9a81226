/** Tests the lamp driver's displays for flash, faults and a latch, and their sequences. */
import { describe, expect, test } from 'vitest';
import type { Driver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { crossing, setUpDriver, sharedCrossing } from './crossing.ts';

const flashSequence = { entryRedS: 3, exitAmberS: 4, exitRedS: 6 };

const withDisplays = (
  displays: (group: Group) => Partial<Group>,
  base = crossing(),
): Intersection => ({
  ...base,
  groups: base.groups.map((group) => ({ ...group, ...displays(group) })),
  flashSequence,
});

const mainAmber = (base = crossing()) => withDisplays(() => ({ faultDisplay: 'red' }), base);

const sideAmber = (base = crossing()): Intersection => ({
  ...withDisplays(({ id }) => {
    const flash = id === 'east' ? 'amber' : 'dark';
    return { flash, latchDisplay: flash };
  }, base),
  flashSequence: { ...flashSequence, startUpFlashS: 7 },
});

const greenFrom = (s: number) =>
  ['red', s, 'green', s + 20, 'amber', s + 23, 'red', s + 26] as const;

/** Returns a driver at 20 s that has followed an order since 6 s. The order expires at 40 s. */
const setUpOrdered = (lamps: 'amber' | 'dark', intersection = mainAmber()) => {
  const fixture = setUpDriver({ intersection });
  fixture.order(lamps, 40);
  fixture.clock.run(20_000);
  return fixture;
};

describe('sequences', () => {
  test('flash begins after the entry all-red', () => {
    const { clock, send, order, history } = setUpDriver({ intersection: mainAmber() });
    send({ north: greenFrom(6) });
    clock.run(12_000);
    order('amber', 60);
    clock.run(30_000);
    expect(history('north')).toBe('red 0, green 6, amber 12, red 15, flashingAmber 18');
  });

  test('flashing amber ends with steady amber and all-red, however early the node schedules green', () => {
    const { clock, send, history } = setUpOrdered('amber');
    expect(send({ east: greenFrom(25) })).toBeUndefined();
    clock.run(22_000);
    expect(send({ east: greenFrom(25) })).toBeUndefined();
    clock.run(35_000);
    expect(history('north')).toBe('red 0, flashingAmber 6, amber 20, red 24');
    expect(history('east')).toBe('red 0, flashingRed 6, red 20, green 30');
  });

  test('dark ends with amber only where the signal does not flash red', () => {
    const { clock, send, history } = setUpOrdered('dark');
    send({ east: greenFrom(30) });
    clock.run(29_000);
    expect(history('north')).toBe('red 0, dark 6, amber 20, red 24');
    expect(history('east')).toBe('red 0, dark 6, red 20');
  });

  test.each([crossing, sharedCrossing])(
    'an expired order ends with amber before flashing red (%#)',
    (base) => {
      const { clock, history } = setUpOrdered('amber', mainAmber(base()));
      clock.run(60_000);
      expect(history('north')).toBe('red 0, flashingAmber 6, amber 40, red 44, flashingRed 50');
    },
  );

  test('an order that expires during the entry sequence is never shown', () => {
    const { clock, order, history } = setUpDriver({ intersection: mainAmber(sharedCrossing()) });
    order('amber', 4);
    clock.run(30_000);
    expect(history('north')).toBe('red 0, flashingRed 6');
  });

  test('a driver that is stopped during flash shows amber first', () => {
    const { clock, driver, history } = setUpOrdered('amber');
    let stoppedMs = 0;
    driver.stop(() => {
      stoppedMs = clock.now();
    });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingAmber 6, amber 20, red 24');
    expect(stoppedMs).toBe(24_000);
  });

  test.each<[string, (driver: Driver) => unknown, string | undefined]>([
    ['nothing', () => {}, 'a bulb is dark'],
    ['another fault', (driver) => driver.fail('a bulb is lit'), 'a bulb is dark'],
    ['a changeover', (driver) => driver.load(mainAmber()), 'a bulb is dark'],
    ['a suspension', (driver) => driver.handleSuspension(5000), 'a bulb is dark'],
    ['clear', (driver) => driver.clear(), undefined],
  ])('a latched driver stops after a full amber, with %s in between', (_, disturb, reason) => {
    const { clock, driver, history, latch } = setUpDriver({ intersection: sideAmber() });
    driver.fail('a bulb is dark');
    clock.run(2000);
    const stopsMs: number[] = [];
    driver.stop(() => stopsMs.push(clock.now()));
    clock.run(3000);
    disturb(driver);
    clock.run(60_000);
    expect(history('north')).toBe('dark 0, amber 2, red 6');
    expect(history('east')).toBe('flashingAmber 0, amber 2, red 6');
    expect(stopsMs).toEqual([6000]);
    expect(latch.read()).toBe(reason);
  });

  test('a changeover that moves the flashing amber runs the exit sequence', () => {
    const { clock, driver, history } = setUpOrdered('amber');
    driver.load(withDisplays(({ id }) => ({ flash: id === 'east' ? 'amber' : 'red' })));
    clock.run(35_000);
    expect(history('north')).toBe('red 0, flashingAmber 6, amber 20, red 24, flashingRed 30');
    expect(history('east')).toBe('red 0, flashingRed 6, red 20, flashingAmber 30');
  });

  test('a changeover keeps a minimum red that is longer than every clearance', () => {
    const withMinRed = (minRedS: number): Intersection => ({
      ...crossing(),
      groups: crossing().groups.map((group) => ({ ...group, minRedS })),
    });
    const { clock, driver, send, history } = setUpDriver({ intersection: withMinRed(15) });
    send({ north: greenFrom(20) });
    clock.run(30_000);
    driver.load(withMinRed(1));
    clock.run(40_000);
    send({ north: greenFrom(41) });
    clock.run(55_000);
    // The driver changes over at 35 s, when the red clearance has ended.
    expect(history('north')).toBe('red 0, green 20, amber 30, red 33, green 50');
  });

  test('a driver starts with the stated start-up flash', () => {
    const { clock, send, history } = setUpDriver({ intersection: sideAmber() });
    send({ north: greenFrom(10) });
    clock.run(20_000);
    expect(history('north')).toBe('dark 0, amber 7, red 11, green 17');
    expect(history('east')).toBe('flashingAmber 0, amber 7, red 11');
  });
});

describe('displays', () => {
  test('a latch shows its display at once, also after a restart, and ends with the exit sequence', () => {
    const options = { intersection: sideAmber(), latch: memoryLatch() };
    const first = setUpDriver(options);
    first.send({ north: greenFrom(17) });
    first.clock.run(18_000);
    first.driver.fail('a bulb is dark');
    expect(first.history('north')).toMatch(/green 17, dark 18$/);
    const { clock, driver, history } = setUpDriver(options);
    clock.run(2000);
    driver.clear();
    clock.run(10_000);
    expect(history('east')).toBe('flashingAmber 0, amber 2, red 6');
  });

  test('a shared intersection starts with red and flashes red on faults, whatever the file states', () => {
    const { clock, driver, history } = setUpDriver({ intersection: sideAmber(sharedCrossing()) });
    clock.run(20_000);
    driver.fail('a bulb is dark');
    for (const id of ['north', 'east']) expect(history(id)).toBe('red 0, flashingRed 6');
  });

  test('the driver flashes red instead of a stated amber for crossing roads', () => {
    const { history } = setUpOrdered(
      'amber',
      withDisplays(() => ({ flash: 'amber' })),
    );
    expect(history('north')).toBe('red 0, flashingRed 6');
  });
});

test.each([
  ['an amber main road', mainAmber()],
  ['an amber side road', sideAmber()],
  ['dark signals', withDisplays(() => ({ flash: 'dark' }))],
  ['a yielding amber', withDisplays(({ id }) => (id === 'left' ? { flash: 'amber' } : {}))],
  ['two nodes', sideAmber(sharedCrossing())],
])('random commands never violate the sequences of %s', (_, intersection) => {
  const groups = intersection.nodes ? ['north', 'south', 'left'] : undefined;
  for (let seed = 1; seed <= 5; seed += 1) {
    const random = createRandom(seed, 'flash');
    const { clock, driver, send, order, checker, latch } = setUpDriver({ intersection });
    for (let step = 0; step < 40; step += 1) {
      const atS = clock.now() / 1000 + random.pick([1, 5, 12, 30]);
      random.pick<() => unknown>([
        () => send({ north: greenFrom(atS) }, groups),
        () => order('amber', atS),
        () => order('dark', atS),
        () => driver.load(intersection),
        () => clock.stall(intersection.nodes ? 200 : 4000),
      ])();
      clock.run(clock.now() + random.pick([0, 500, 2000, 4000, 7000, 25_000]));
    }
    expect([latch.read(), ...checker.verdict().unsafe], `seed ${seed}`).toEqual([undefined]);
  }
});
