/** Tests which bulb faults are detected, and how the lamps respond to them. */
import { describe, expect, test } from 'vitest';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import type { Bulb, Bulbs } from '../../cabinet/hardware/bulbs.ts';
import { type Hardware, memoryHardware } from '../../cabinet/hardware/hardware.ts';
import {
  BULB_POLL_INTERVAL_MS,
  FAULT_THRESHOLD_MS,
  FLASH_HALF_PERIOD_MS,
  LampOutput,
} from '../../cabinet/hardware/lamp-output.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { type CompactTimeline, crossing, timelines } from './crossing.ts';

/** In-memory hardware with fault injection. */
const faulty = (intersection: Intersection) => {
  const good = memoryHardware(intersection);
  const stuck = new Map<string, boolean>();
  let broken: string | undefined;
  const bulbs = (sensed: Bulbs): Bulbs => {
    const litBulbs = Object.entries(sensed).map(([group, on]) => {
      const all = (['red', 'amber', 'green'] as const).filter(
        (bulb: Bulb) => stuck.get(`${group} ${bulb}`) ?? on.includes(bulb),
      );
      return [group, all] as const;
    });
    return Object.fromEntries(litBulbs);
  };
  const hardware: Hardware = {
    light: (wanted) => {
      if (broken !== undefined) throw new Error(broken);
      good.light(wanted);
    },
    sense: () => bulbs(good.sense()),
  };
  return {
    hardware,
    stick: (bulb: string, isOn: boolean) => stuck.set(bulb, isOn),
    repair: () => {
      stuck.clear();
      broken = undefined;
    },
    break: (reason: string) => {
      broken = reason;
    },
  };
};

/** Creates a driver whose lamp output is connected to hardware with fault injection. */
const setUp = (intersection = crossing(), startMs = 0) => {
  const clock = new VirtualClock(startMs);
  const bulbs = faulty(intersection);
  const latch = memoryLatch();
  const reports: string[] = [];
  const shown: Lamps[] = [];
  let driver: Driver | undefined;
  const output = new LampOutput({
    intersection,
    clock,
    hardware: bulbs.hardware,
    onFault: (reason, lamps = {}) => {
      driver?.checkSensedLamps(lamps);
      driver?.fail(reason);
    },
  });
  driver = createDriver({
    intersection,
    clock,
    latch,
    show: (lamps, nowMs) => {
      shown.push(lamps);
      output.show(lamps, nowMs);
    },
    report: (message) => reports.push(message),
    fault: () => output.fault(),
  });
  output.start();
  const { accept, clear, lamps } = driver;
  const made = driver;
  let counter = 0;
  return {
    clock,
    bulbs,
    latch,
    reports,
    shown,
    output,
    driver: made,
    clear: clear.bind(made),
    lamps: lamps.bind(made),
    litBulbs: (group: string) => bulbs.hardware.sense()[group]?.join(' '),
    send: (shorts: Record<string, CompactTimeline>) => {
      counter += 1;
      const all = timelines(shorts);
      return accept.call(made, { incarnation: 1, counter, notAfterMs: 1e12, timelines: all })
        .refused;
    },
  };
};

const green: CompactTimeline = ['red', 6, 'green', 16, 'amber', 19, 'red', 60];

describe('working bulbs', () => {
  test('match the lamp states, and no fault is reported', () => {
    const { clock, send, litBulbs, latch, reports } = setUp();
    send({ north: green });
    const history: string[] = [];
    for (const atS of [1, 6.1, 16.1, 19.1]) {
      clock.run(atS * 1000);
      history.push(`${litBulbs('north')}/${litBulbs('east')}`);
    }
    expect(history).toEqual(['red/red', 'green/red', 'amber/red', 'red/red']);
    clock.run(120_000);
    expect(latch.read()).toBeUndefined();
    expect(reports).toEqual([]);
  });

  test('flash in sync, starting with the lit half', () => {
    const { clock, litBulbs } = setUp(crossing(), 700);
    const halves = [0, 1, 2, 3].map((half) => {
      clock.run(5_700 + half * FLASH_HALF_PERIOD_MS + 10);
      return `${litBulbs('north')}/${litBulbs('east')}`;
    });
    expect(halves).toEqual(['amber/red', '/', 'amber/red', '/']);
  });

  test('show the pedestrian clearance interval as flashing green', () => {
    const { groups, ...rest } = crossing();
    const walking = groups.map((group) =>
      group.id === 'east' ? { ...group, kind: 'pedestrian' as const } : group,
    );
    const { clock, send, litBulbs, latch } = setUp({ ...rest, groups: walking });
    send({ east: green });
    clock.run(16_100);
    expect(litBulbs('east')).toBe('green');
    clock.run(16_600);
    expect(litBulbs('east')).toBe('');
    clock.run(19_100);
    expect(litBulbs('east')).toBe('red');
    expect(latch.read()).toBeUndefined();
  });

  test('are left red if the driver shuts down while they flash', () => {
    const { clock, output, litBulbs } = setUp();
    clock.run(5_600);
    output.close();
    expect([litBulbs('north'), litBulbs('east')]).toEqual(['red', 'red']);
    expect(clock.nextMs()).toBeUndefined();
  });
});

describe('with faulty bulbs', () => {
  test.each([
    ['a bulb that is stuck on', 'north green', true, 17_000, 'north green is lit but switched off'],
    ['a bulb that is stuck off', 'north red', false, 3_000, 'north red is dark but switched on'],
    [
      'a green bulb that burns out',
      'north green',
      false,
      10_000,
      'north green is dark but switched on',
    ],
  ])('%s latches the driver to flashing within half a second', (_, bulb, isOn, atMs, reason) => {
    const { clock, bulbs, send, latch, lamps } = setUp();
    send({ north: green });
    clock.run(atMs);
    bulbs.stick(bulb, isOn);
    clock.run(atMs + BULB_POLL_INTERVAL_MS + FAULT_THRESHOLD_MS + 50);
    expect(latch.read()).toBe(reason);
    expect(lamps()).toMatchObject({ north: 'flashingRed', east: 'flashingRed' });
    expect(send({ north: green })).toBe(`latched to flashing: ${reason}`);
  });

  test('a bulb that causes a conflict latches the driver with the conflict as the cause', () => {
    const { clock, bulbs, send, latch, reports } = setUp();
    send({ north: green });
    clock.run(10_000);
    bulbs.stick('east green', true);
    clock.run(10_500);
    expect(latch.read()).toBe('sensed conflicting lamps: north green with east green');
    expect(reports).toContain('lamp fault while latched: east green is lit but switched off');
  });

  test('a mismatch shorter than the switching time of a relay is not a fault', () => {
    const { clock, bulbs, latch } = setUp();
    clock.run(1_000);
    bulbs.stick('north green', true);
    clock.run(1_000 + BULB_POLL_INTERVAL_MS + FAULT_THRESHOLD_MS / 2);
    bulbs.repair();
    clock.run(4_000);
    expect(latch.read()).toBeUndefined();
  });

  test('a bulb that cannot be switched latches the driver immediately, even at start-up', () => {
    const running = setUp();
    running.clock.run(1_000);
    running.bulbs.break('EIO: north');
    running.clock.run(1_000 + BULB_POLL_INTERVAL_MS);
    expect(running.latch.read()).toBe('EIO: north');
    const broken = faulty(crossing());
    broken.break('ENOSPC: east');
    const failures: string[] = [];
    const output = new LampOutput({
      intersection: crossing(),
      clock: new VirtualClock(),
      hardware: broken.hardware,
      onFault: (reason) => failures.push(reason),
    });
    output.show({ north: 'red' }, 0);
    expect(failures).toEqual([]);
    output.start();
    expect(failures).toEqual(['ENOSPC: east']);
  });

  test('a fault is reported once while it lasts, and again if it recurs', () => {
    const { clock, bulbs, reports } = setUp();
    clock.run(1_000);
    bulbs.break('EIO');
    clock.run(20_000);
    const countReports = () => reports.filter((message) => message.includes('EIO')).length;
    expect(countReports()).toBe(1);
    bulbs.repair();
    clock.run(21_000);
    bulbs.break('EIO');
    clock.run(22_000);
    expect(countReports()).toBe(2);
  });
});

describe('an operator', () => {
  test('an operator can clear the lamp driver’s fault latch only after the fault is repaired', () => {
    const { clock, bulbs, latch, clear, lamps } = setUp();
    clock.run(1_000);
    bulbs.stick('north green', true);
    clock.run(3_000);
    const reason = 'north green is lit but switched off';
    expect(clear()).toEqual({ reason, refused: `the fault is still present: ${reason}` });
    expect(latch.read()).toBe(reason);
    bulbs.repair();
    clock.run(5_000);
    expect(clear()).toEqual({ reason });
    expect(latch.read()).toBeUndefined();
    expect(lamps()).toMatchObject({ north: 'red', east: 'red' });
    clock.run(60_000);
    expect(lamps()).toMatchObject({ north: 'flashingAmber' });
    expect(clear()).toEqual({});
  });

  test('cannot clear a latch during the dark half of a flash, when a broken bulb looks correct', () => {
    const { clock, bulbs, clear, output } = setUp();
    clock.run(1_000);
    bulbs.stick('north red', false);
    clock.run(9_000);
    const reason = 'north red is dark but switched on';
    for (let step = 0; step < 20; step += 1) {
      clock.run(9_000 + step * 100);
      expect(output.fault()).toBe(reason);
      expect(clear()).toHaveProperty('refused', `the fault is still present: ${reason}`);
    }
  });
});
