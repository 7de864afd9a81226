/** Tests which lamp states the lamp driver shows, and when, for given sequences. */
import { describe, expect, test } from 'vitest';
import { memoryLatch } from '../../cabinet/latch.ts';
import { computeMaxShutdownMs } from '../../cabinet/rules/timing-rules.ts';
import {
  type CompactTimeline,
  crossing,
  setUpDriver,
  sharedCrossing,
  timelines,
} from './crossing.ts';

/** A green from 6 s to 16 s, followed by amber and red clearance. */
const green: CompactTimeline = ['red', 6, 'green', 16, 'amber', 19, 'red', 21];

/** The signal groups that node n1 controls at the shared intersection. */
const n1 = ['north', 'south', 'left'];

describe('without commands', () => {
  test('the driver shows red, then all groups start flashing together', () => {
    const { clock, history } = setUpDriver();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingAmber 5');
    expect(history('east')).toBe('red 0, flashingRed 5');
  });

  test('a shared intersection that receives no lamp commands flashes red, regardless of its `flash` settings', () => {
    const { clock, history } = setUpDriver({ intersection: sharedCrossing() });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingRed 5');
  });

  test('conflicting groups never flash amber together, even if they are configured to', () => {
    const intersection = crossing();
    const groups = intersection.groups.map((group) => ({ ...group, flash: 'amber' as const }));
    const { clock, history } = setUpDriver({ intersection: { ...intersection, groups } });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, flashingRed 5');
  });
});

describe('a sequence', () => {
  test('a lamp sequence ends in red if its node crashes, and the lamps then flash', () => {
    const { clock, send, history, checker } = setUpDriver();
    expect(send({ north: green })).toBeUndefined();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 16, red 19, flashingAmber 21');
    expect(history('east')).toBe('red 0, flashingRed 21');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('is followed by flashing only after the last red clearance has elapsed', () => {
    const { clock, send, history } = setUpDriver();
    send({ north: ['red', 6, 'green', 16, 'amber', 19, 'red', 19] });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 16, red 19, flashingAmber 21');
  });

  test('that arrives late takes effect from the current time', () => {
    const { clock, send, history } = setUpDriver();
    send({ east: ['red', 30] });
    clock.run(10_000);
    expect(send({ north: green })).toBeUndefined();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 10, amber 16, red 19, flashingAmber 21');
  });

  test('skips a green with less than its minimum remaining, and shows the next green', () => {
    const { clock, send, history, reports } = setUpDriver();
    send({ east: ['red', 30] });
    clock.run(12_000);
    const twice: CompactTimeline = [...green.slice(0, -1), 30, 'green', 40, 'amber', 43, 'red', 50];
    expect(send({ north: twice })).toBeUndefined();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 30, amber 40, red 43, flashingAmber 50');
    expect(reports).toEqual(['north stays red: too late for its minimum green']);
  });

  test('the lamp driver delays the first green until the start-up all-red interval has ended', () => {
    const { clock, send, history } = setUpDriver();
    expect(send({ north: ['green', 16, 'amber', 19, 'red', 21] })).toBeUndefined();
    clock.run(20_000);
    expect(history('north')).toBe('red 0, green 5, amber 16, red 19');
  });

  test('the lamp driver shows the start-up all-red interval when a lamp sequence ends flashing mode', () => {
    const { clock, send, history } = setUpDriver();
    clock.run(100_000);
    send({ north: ['green', 116, 'amber', 119, 'red', 121] });
    clock.run(117_000);
    expect(history('north')).toBe('red 0, flashingAmber 5, red 100, green 105, amber 116');
    expect(history('east')).toBe('red 0, flashingRed 5, red 100');
  });

  test('must respect the minimum of a green that the previous sequence started', () => {
    const { clock, send, history } = setUpDriver();
    send({ north: green });
    clock.run(8_000);
    expect(send({ north: ['green', 10, 'amber', 13, 'red', 15] })).toBe(
      'north: green from 6000 ms to 10000 ms is shorter than the minimum of 5000 ms',
    );
    expect(send({ north: ['green', 11, 'amber', 14, 'red', 16] })).toBeUndefined();
    clock.run(15_000);
    expect(history('north')).toBe('red 0, green 6, amber 11, red 14');
  });

  test('continues a green of the previous sequence without a gap', () => {
    const { clock, send, history } = setUpDriver();
    send({ north: green });
    clock.run(15_000);
    expect(send({ north: ['green', 26, 'amber', 29, 'red', 31] })).toBeUndefined();
    clock.run(30_000);
    expect(history('north')).toBe('red 0, green 6, amber 26, red 29');
  });

  test('turns a permissive green into a protected one when the opposing groups are red', () => {
    const { clock, send, history, checker } = setUpDriver();
    const left: CompactTimeline = [
      'red',
      6,
      'greenPermissive',
      21,
      'green',
      27,
      'amber',
      30,
      'red',
      32,
    ];
    expect(send({ south: green, left })).toBeUndefined();
    clock.run(31_000);
    expect(history('left')).toBe('red 0, greenPermissive 6, green 21, amber 27, red 30');
    expect(checker.verdict().unsafe).toEqual([]);
  });
});

describe('with two nodes at one intersection', () => {
  const n2 = ['east'];

  test('the lamp driver rejects the second of two conflicting sequences', () => {
    const { clock, send, history } = setUpDriver({ intersection: sharedCrossing() });
    expect(send({ north: green }, n1)).toBeUndefined();
    expect(send({ east: ['red', 18, 'green', 28, 'amber', 31, 'red', 33] }, n2)).toBe(
      'east: green from 18000 ms to 28000 ms conflicts with north: amber from 16000 ms to 19000 ms',
    );
    expect(send({ east: ['red', 21, 'green', 28, 'amber', 31, 'red', 33] }, n2)).toBeUndefined();
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 16, red 19, flashingRed 33');
    expect(history('east')).toBe('red 0, green 21, amber 28, red 31, flashingRed 33');
  });

  test('a sequence for groups of both nodes is rejected', () => {
    const { send } = setUpDriver({ intersection: sharedCrossing() });
    expect(send({ north: green })).toBe(
      'signal groups north and east are commanded by different nodes',
    );
  });

  test('each node has its own sequence counter', () => {
    const { driver } = setUpDriver({ intersection: sharedCrossing() });
    const sendRed = (counter: number, group: string, groups: string[]) =>
      driver.accept({
        incarnation: 1,
        counter,
        notAfterMs: 100_000,
        timelines: timelines({ [group]: ['red', 20] }, groups),
      }).refused;
    expect(sendRed(7, 'north', n1)).toBeUndefined();
    expect(sendRed(1, 'east', n2)).toBeUndefined();
    expect(sendRed(6, 'north', n1)).toBe('stale command from n1: 1.6 is not newer than 1.7');
  });
});

describe('when timers fire late', () => {
  test('an amber that starts late keeps its full duration, and conflicting greens are delayed', () => {
    const { clock, send, history, checker } = setUpDriver();
    send({ north: green, east: ['red', 21, 'green', 31, 'amber', 34, 'red', 36] });
    clock.run(15_900);
    clock.stall(300);
    clock.run(35_000);
    expect(history('north')).toBe('red 0, green 6, amber 16.2, red 19.2');
    expect(history('east')).toBe('red 0, green 21.2, amber 31, red 34');
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('a long pause discards all sequences: the lamps show amber, red, then flash', () => {
    const { clock, send, history, reports } = setUpDriver();
    send({ north: green, east: ['red', 21, 'green', 51, 'amber', 54, 'red', 56] });
    clock.run(10_000);
    clock.stall(15_000);
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 25, red 28, flashingAmber 30');
    expect(history('east')).toBe('red 0, flashingRed 30');
    expect(reports).toEqual([
      'the process was paused for at least 9000 ms; discarded all sequences',
    ]);
  });
});

describe('after a host suspension that stopped the clock, the driver', () => {
  test('after a host suspension, the lamp driver discards all sequences, shows amber and red, and then flashes', () => {
    const { clock, driver, send, history, reports, checker } = setUpDriver();
    send({ north: green, east: ['red', 21, 'green', 51, 'amber', 54, 'red', 56] });
    clock.run(12_000);
    driver.handleSuspension(3_600_000);
    expect(history('north')).toBe('red 0, green 6, amber 12');
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 12, red 15, flashingAmber 17');
    expect(history('east')).toBe('red 0, flashingRed 17');
    expect(reports).toEqual(['the host was suspended for 3600000 ms; discarded all sequences']);
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('after a host suspension, the driver of a shared intersection flashes red immediately, because conflicting groups may have turned green', () => {
    const { clock, driver, send, history, reports } = setUpDriver({
      intersection: sharedCrossing(),
    });
    send({ north: green }, n1);
    clock.run(7_000);
    driver.handleSuspension(500);
    expect(history('north')).toBe('red 0, green 6, flashingRed 7');
    expect(reports).toEqual(['the host was suspended for 500 ms; discarded all sequences']);
    send({ north: ['red', 11, 'green', 30, 'amber', 33, 'red', 40] }, n1);
    clock.run(20_000);
    expect(history('north')).toBe('red 0, green 6, flashingRed 7, red 7, green 12');
  });

  test('still completes the minimum of a green that has just started', () => {
    const { clock, driver, send, history } = setUpDriver();
    send({ north: green });
    clock.run(7_000);
    driver.handleSuspension(500);
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 11, red 14, flashingAmber 16');
  });

  test('shows no green until start-up red has elapsed, even if a sequence requests it', () => {
    const { clock, driver, send, history } = setUpDriver();
    send({ east: ['red', 60] });
    clock.run(20_000);
    driver.handleSuspension(500);
    expect(send({ north: ['green', 40, 'amber', 43, 'red', 45] })).toBeUndefined();
    clock.run(50_000);
    expect(history('north')).toBe('red 0, green 25, amber 40, red 43, flashingAmber 45');
  });
});

describe('at a pedestrian crossing', () => {
  /** East is a pedestrian crossing with 5 s of walk, 3 s of clearance and 2 s of red clearance. */
  const setUpWithPedestrians = () => {
    const { groups, ...rest } = crossing();
    const east = { ...groups[3]!, kind: 'pedestrian' as const };
    return setUpDriver({ intersection: { ...rest, groups: [...groups.slice(0, 3), east] } });
  };
  const walk: CompactTimeline = ['red', 6, 'green', 11, 'amber', 14, 'red', 30];

  test.each([
    [
      'rejected during the walk interval',
      ['red', 10, 'green', 20, 'amber', 23, 'red', 30],
      'east: green from 6000 ms to 11000 ms conflicts with north: green from 10000 ms to 20000 ms',
    ],
    [
      'rejected during the clearance interval',
      ['red', 13, 'green', 20, 'amber', 23, 'red', 30],
      'east: amber from 11000 ms to 14000 ms conflicts with north: green from 13000 ms to 20000 ms',
    ],
    [
      'rejected during the red clearance',
      ['red', 15, 'green', 20, 'amber', 23, 'red', 30],
      'north: green from 15000 ms to 20000 ms overlaps the red clearance of east, which ends at 16000 ms',
    ],
    [
      'accepted after the red clearance',
      ['red', 16, 'green', 21, 'amber', 24, 'red', 30],
      undefined,
    ],
  ] as const)('a conflicting vehicle green is %s', (_, north, refused) => {
    expect(setUpWithPedestrians().send({ east: walk, north })).toBe(refused);
  });

  test.each([
    [
      'walk',
      ['red', 6, 'green', 10, 'amber', 13, 'red', 30],
      'east: green from 6000 ms to 10000 ms is shorter than the minimum of 5000 ms',
    ],
    [
      'clearance',
      ['red', 6, 'green', 11, 'amber', 13, 'red', 30],
      'east: amber from 11000 ms to 13000 ms is shorter than the required 3000 ms',
    ],
  ] as const)('a sequence that shortens the %s interval is rejected', (_, east, refused) => {
    expect(setUpWithPedestrians().send({ east })).toBe(refused);
  });
});

describe('the driver’s built-in safety checker', () => {
  test('the lamp driver latches into flashing mode instead of showing a conflict that is missing from its conflict table', () => {
    const { conflicts: all, ...rest } = crossing();
    let reads = 0;
    const inconsistent = {
      ...rest,
      /**
       * Returns all conflicts on the first two reads, which are made by the safety checkers of the
       * fixture and of the lamp driver. Returns an empty list on later reads.
       */
      get conflicts() {
        reads += 1;
        return reads <= 2 ? all : [];
      },
    };
    const { clock, send, history, checker, latch } = setUpDriver({ intersection: inconsistent });
    expect(send({ north: green, east: green })).toBeUndefined();
    clock.run(60_000);
    // The conflict table, and the three stated flash patterns.
    expect(reads).toBe(2 + 4);
    expect(latch.read()).toBe(
      'blocked an unsafe lamp change: north shows green while east shows green',
    );
    expect(history('north')).toBe('red 0, flashingRed 6');
    expect(history('east')).toBe('red 0, flashingRed 6');
    expect(checker.verdict().unsafe).toEqual([]);
  });
});

describe('latching', () => {
  const clash = { north: 'green', east: 'amber', south: 'red', left: 'red' } as const;

  test('if output feedback shows conflicting lamps, the driver flashes until its latch is cleared, even across restarts', () => {
    const latch = memoryLatch();
    const { clock, driver, send, history } = setUpDriver({ latch });
    send({ north: green });
    clock.run(10_000);
    driver.checkSensedLamps(clash);
    expect(history('north')).toBe('red 0, green 6, flashingRed 10');
    expect(latch.read()).toBe('sensed conflicting lamps: north green with east amber');
    expect(send({ north: green })).toBe(
      'latched to flashing: sensed conflicting lamps: north green with east amber',
    );
    const next = setUpDriver({ latch, clock });
    clock.run(20_000);
    expect(next.history('north')).toBe('flashingRed 10');
    next.driver.clear();
    clock.run(40_000);
    expect(next.history('north')).toBe('flashingRed 10, red 20, flashingAmber 25');
    expect(latch.read()).toBeUndefined();
  });

  test('a latch that cannot be persisted or deleted is reported and stays in effect', () => {
    let stored: string | undefined;
    const latch = {
      read: () => stored,
      write: (reason: string | undefined) => {
        stored = reason;
        return 'EROFS';
      },
    };
    const { driver, reports } = setUpDriver({ latch });
    driver.fail('a relay');
    expect(reports).toEqual([
      'latched to flashing: a relay; after the repair, run: greenwave clear crossing',
      'the latch could not be persisted: EROFS',
    ]);
    expect(driver.clear()).toEqual({
      reason: 'a relay',
      refused: 'the latch cannot be cleared: EROFS',
    });
    expect(latch.read()).toBe('a relay');
    expect(driver.lamps()).toMatchObject({ north: 'flashingRed' });
  });

  test('the lamps flash until the stored latch is deleted, and stay latched if they fail again meanwhile', async () => {
    let removed = () => {};
    const written: (string | undefined)[] = [];
    const latch = {
      read: () => undefined,
      write: (reason: string | undefined) => {
        written.push(reason);
        return new Promise<undefined>((resolve) => {
          removed = () => resolve(undefined);
        });
      },
    };
    const { driver } = setUpDriver({ latch });
    driver.fail('a relay');
    const first = driver.clear();
    expect(driver.clear()).toMatchObject({ refused: expect.stringContaining('another operator') });
    driver.fail('a bulb');
    removed();
    const refused = 'the latch cannot be cleared: the lamps have failed again';
    expect(await first).toEqual({ reason: 'a relay', refused });
    const second = driver.clear();
    expect(driver.lamps()).toMatchObject({ north: 'flashingRed' });
    removed();
    expect(await second).toEqual({ reason: 'a relay' });
    expect(driver.lamps()).toMatchObject({ north: 'red' });
    expect(written).toEqual(['a relay', undefined, 'a relay', undefined]);
  });

  test('a cleared intersection shows steady red, then executes sequences again', () => {
    const { clock, driver, send, history } = setUpDriver();
    driver.fail('a relay');
    clock.run(10_000);
    expect(driver.clear()).toEqual({ reason: 'a relay' });
    expect(send({ north: ['green', 30, 'amber', 33, 'red', 35] })).toBeUndefined();
    clock.run(36_000);
    expect(history('north')).toBe(
      'red 0, flashingRed 0, red 10, green 15, amber 30, red 33, flashingAmber 35',
    );
    expect(driver.clear()).toEqual({});
  });

  test('sensed lamps without a conflict do not latch the driver', () => {
    const { driver, latch } = setUpDriver();
    driver.checkSensedLamps({
      north: 'green',
      south: 'green',
      left: 'greenPermissive',
      east: 'red',
    });
    expect(latch.read()).toBeUndefined();
  });
});

describe('on shutdown', () => {
  test('the driver ends a green after its minimum, with amber and red clearance', () => {
    const { clock, driver, send, history } = setUpDriver();
    send({ north: green });
    clock.run(8_000);
    let endedMs = 0;
    driver.stop(() => {
      endedMs = clock.now();
    });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 11, red 14');
    expect(endedMs).toBe(16_000);
  });

  test('the driver completes a long minimum green and stops within its stated maximum shutdown time', () => {
    const groups = crossing().groups.map((group) => ({ ...group, minGreenS: 20 }));
    const intersection = { ...crossing(), groups };
    const { clock, driver, send, history, checker } = setUpDriver({ intersection });
    send({ north: ['red', 6, 'green', 40, 'amber', 43, 'red', 45] });
    clock.run(6_000);
    let endedMs = 0;
    driver.stop(() => {
      endedMs = clock.now();
    });
    clock.run(60_000);
    expect(history('north')).toBe('red 0, green 6, amber 26, red 29');
    expect(endedMs).toBe(6_000 + computeMaxShutdownMs(intersection));
    expect(checker.verdict().unsafe).toEqual([]);
  });

  test('a driver whose lamps are red or flashing stops immediately', () => {
    const { clock, driver } = setUpDriver();
    let ended = 0;
    driver.stop(() => {
      ended += 1;
    });
    expect(ended).toBe(1);
    clock.run(60_000);
    expect(clock.nextMs()).toBeUndefined();
  });
});
