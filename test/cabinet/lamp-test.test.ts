/** Tests the lamp test (`checkHardware`) with working and faulty bulbs. */
import { expect, test } from 'vitest';
import type { Bulbs } from '../../cabinet/hardware/bulbs.ts';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import { type Hardware, memoryHardware } from '../../cabinet/hardware/hardware.ts';
import { checkHardware } from '../../cabinet/hardware/lamp-test.ts';
import type { DriverClock } from '../../cabinet/host/driver-timer.ts';
import type { Group } from '../../protocol/district/district.ts';
import { quickCrossing, temporaryFolder } from './quick-district.ts';

const { groups, ...rest } = quickCrossing();
const withWalk = {
  ...rest,
  groups: groups.map((head, k): Group => (k === 0 ? { ...head, kind: 'pedestrian' } : head)),
};

/** Creates a clock whose timers fire without waiting for real time. */
const createInstantClock = (): DriverClock => {
  let nowMs = 0;
  return {
    now: () => nowMs,
    setTimeout: (fire, ms) => {
      nowMs += ms;
      queueMicrotask(fire);
    },
    clearTimeout: () => {},
  };
};
const faultsOf = (hardware: Hardware) => checkHardware(withWalk, hardware, createInstantClock());

test.each([
  ['in memory', () => memoryHardware(withWalk)],
  ['in files', () => fileHardware(temporaryFolder(), withWalk)],
])('the built-in bulbs %s pass and are left red', async (_, make) => {
  const hardware = make();
  expect(await faultsOf(hardware)).toEqual([]);
  expect(Object.values(hardware.sense())).toEqual(groups.map(() => ['red']));
});

/**
 * Creates fake hardware that passes its sensed bulb states through `change` before reporting them.
 */
const faulty = (change: (shining: Bulbs) => Bulbs): Hardware => {
  const good = memoryHardware(withWalk);
  return { light: good.light, sense: () => change(good.sense()) };
};

test('a miswired, dark or stuck bulb is reported together with the requested lamp state', async () => {
  const crossed = faulty(({ east = [], ...others }) => ({
    ...others,
    east: east.map((bulb) => (bulb === 'green' ? 'amber' : bulb)),
  }));
  expect(await faultsOf(crossed)).toEqual([
    'east green: east amber is lit but switched off, east green is dark but switched on',
  ]);
  const stuck = faulty(({ south = [], ...others }) => ({ ...others, south: [...south, 'green'] }));
  const found = await faultsOf(stuck);
  expect(found[0]).toBe('all red: south green is lit but switched off');
  expect(found.at(-1)).toBe('all red again: south green is lit but switched off');
});

test('an unresponsive board is reported as a fault instead of throwing', async () => {
  const broken: Hardware = {
    light: () => {
      throw new Error('EIO: no board');
    },
    sense: () => ({}),
  };
  expect(await faultsOf(broken)).toContain('all red: EIO: no board');
});

test('bulbs that switch with a delay, as relays do, pass', async () => {
  const good = memoryHardware(withWalk);
  let reads = 0;
  const late: Hardware = {
    light: (wanted) => {
      reads = 0;
      good.light(wanted);
    },
    sense: () => {
      reads += 1;
      return reads < 3 ? {} : good.sense();
    },
  };
  expect(await faultsOf(late)).toEqual([]);
});

test('two groups are never lit at the same time, even if they do not conflict', async () => {
  const seen: Bulbs[] = [];
  const good = memoryHardware(withWalk);
  await faultsOf({
    light: (wanted) => {
      seen.push(wanted);
      good.light(wanted);
    },
    sense: good.sense,
  });
  for (const wanted of seen) {
    const lit = Object.values(wanted).filter((bulbs) => !bulbs.includes('red'));
    expect(lit.length).toBeLessThanOrEqual(1);
  }
});
