/** Tests the optional signal heads, from the lamp state to the hardware and its read-back. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type ExtraBulb, switchesFor } from '../../cabinet/hardware/bulbs.ts';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import {
  type AnyHardware,
  type Hardware,
  memoryHardware,
} from '../../cabinet/hardware/hardware.ts';
import { LampOutput } from '../../cabinet/hardware/lamp-output.ts';
import { checkHardware } from '../../cabinet/hardware/lamp-test.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { temporaryFolder } from './quick-district.ts';
import { timedCrossing } from './timing-cases.ts';

const ARROW = timedCrossing({}, { left: { head: 'flashingYellowArrow' } });

const setUp = (intersection: Intersection, hardware: AnyHardware) => {
  const clock = new VirtualClock();
  const faults: [string, Lamps | undefined][] = [];
  const onFault = (reason: string, lamps?: Lamps) => void faults.push([reason, lamps]);
  const output = new LampOutput({ intersection, clock, hardware, onFault });
  output.start();
  return { clock, output, faults };
};

/** Returns hardware whose yellow arrow of `left` is always lit or always dark. */
const withStuckArrow = (isLit: boolean): AnyHardware => {
  const good = memoryHardware<ExtraBulb>(ARROW);
  const sense = () => {
    const { left = [], ...others } = good.sense();
    const rest = left.filter((bulb) => bulb !== 'yellowArrow');
    return { ...others, left: isLit ? [...rest, 'yellowArrow' as const] : rest };
  };
  return { ...good, sense };
};

test.each<[string, Group['head'], Lamp[], string]>([
  ['walk', undefined, ['green', 'amber'], 'green green, green dark'],
  ['walk', 'flashingGreen', ['green', 'amber'], 'green green, green dark'],
  ['walk', 'flashingDontWalk', ['green', 'amber', 'red'], 'green green, red dark, red red'],
  ['walk', 'steadyRed', ['green', 'amber'], 'green green, red red'],
  [
    'left',
    'fiveSection',
    ['green', 'amber', 'amber'],
    'greenArrow greenArrow, amberArrow amberArrow, amberArrow amberArrow',
  ],
  ['left', 'fiveSection', ['greenPermissive', 'amber'], 'green green, amber amber'],
  ['left', undefined, ['greenPermissive', 'flashingGreen'], 'green green, green dark'],
  ['left', 'flashingYellowArrow', ['green', 'flashingGreen'], 'green green, green dark'],
  [
    'left',
    'flashingYellowArrow',
    ['greenPermissive', 'flashingGreen', 'flashingGreen', 'amber'],
    'yellowArrow dark, yellowArrow dark, yellowArrow dark, amber amber',
  ],
])('%s with the head %s shows %j as: %s', (id, head, lamps, expected) => {
  const intersection = timedCrossing({}, { [id]: head ? { head } : {} });
  const hardware = memoryHardware(intersection);
  const { clock, output, faults } = setUp(intersection, hardware);
  const observeHalfPeriod = () => {
    const lit = hardware.sense()[id]?.join('+') || 'dark';
    clock.run(clock.now() + 500);
    return lit;
  };
  const seen = lamps.map((lamp) => {
    output.show({ [id]: lamp }, clock.now());
    return `${observeHalfPeriod()} ${observeHalfPeriod()}`;
  });
  expect([seen.join(', '), faults]).toEqual([expected, []]);
});

/** Shows each lamp state for one second, and returns the bulbs of a group at every quarter second. */
const sampleBulbs = (intersection: Intersection, id: string, lamps: readonly Lamp[]): string[] => {
  const hardware = memoryHardware(intersection);
  const { clock, output } = setUp(intersection, hardware);
  return lamps.map((lamp) => {
    output.show({ [id]: lamp }, clock.now());
    const samples = [0, 1, 2, 3].map(() => {
      const lit = hardware.sense()[id]?.join('+') || '-';
      clock.run(clock.now() + 250);
      return lit;
    });
    return samples.join(' ');
  });
};

test('a head flashes one bulb that is not green, 60 times a minute and for half of the time', () => {
  for (const id of ['north', 'left']) {
    expect(sampleBulbs(ARROW, id, ['flashingAmber', 'flashingAmber', 'flashingRed'])).toEqual([
      'amber amber - -',
      'amber amber - -',
      'red red - -',
    ]);
  }
});

test('a flashing yellow arrow head shows one arrow at a time, and ends with the steady yellow', () => {
  expect(sampleBulbs(ARROW, 'left', ['green', 'greenPermissive', 'amber'])).toEqual([
    'green green green green',
    'yellowArrow yellowArrow - -',
    'amber amber amber amber',
  ]);
});

test('a pedestrian head flashes don’t walk after walk, and can be dark during flash', () => {
  const intersection = timedCrossing({}, { walk: { head: 'flashingDontWalk' } });
  expect(sampleBulbs(intersection, 'walk', ['green', 'amber', 'red', 'dark'])).toEqual([
    'green green green green',
    'red red - -',
    'red red red red',
    '- - - -',
  ]);
});

describe('a flashing yellow arrow', () => {
  test('is switched on after the green arrow is off, and not after a failed operation', () => {
    const switches = switchesFor(ARROW.groups, { left: ['yellowArrow'] });
    expect(switches.filter(({ group }) => group === 'left').slice(1)).toEqual([
      { group: 'left', bulb: 'green', isOn: false, isGo: false },
      { group: 'left', bulb: 'yellowArrow', isOn: true, isGo: true },
      { group: 'left', bulb: 'red', isOn: false, isGo: false },
    ]);
  });

  test.each([
    [true, 'red', 'left yellowArrow is lit but switched off', 'greenPermissive'],
    [false, 'greenPermissive', 'left yellowArrow is dark but switched on', 'dark'],
  ] as const)('that is stuck (lit: %s) during %s is a fault', (isLit, lamp, reason, perceived) => {
    const { clock, output, faults } = setUp(ARROW, withStuckArrow(isLit));
    output.show({ left: lamp }, 0);
    clock.run(450);
    expect(faults).toMatchObject([[reason, { left: perceived }]]);
  });

  test('is part of the lamp test', async () => {
    expect(await checkHardware(ARROW, memoryHardware(ARROW))).toEqual([]);
    expect(await checkHardware(ARROW, withStuckArrow(false))).toEqual([
      'left greenPermissive: left yellowArrow is dark but switched on',
    ]);
  });

  test('has a file of its own, which must exist', () => {
    const folder = temporaryFolder();
    const hardware = fileHardware<ExtraBulb>(folder, ARROW);
    const bulb = join(folder, 'crossing', 'left', 'yellowArrow');
    hardware.light({ left: ['yellowArrow'] });
    expect(readFileSync(join(bulb, 'value'), 'utf8')).toBe('1\n');
    expect(hardware.sense()).toMatchObject({ left: ['yellowArrow'], north: ['red'] });
    rmSync(bulb, { recursive: true });
    expect(() => fileHardware(folder, ARROW)).toThrow(bulb);
  });

  test('is refused by the driver and the lamp test if the hardware does not declare it', async () => {
    const message = 'the hardware has no bulb for the flashing yellow arrow of left';
    const lit: unknown[] = [];
    const hardware: Hardware = { light: (bulbs) => void lit.push(bulbs), sense: () => ({}) };
    const opened = openCabinet(
      { path: join(temporaryFolder(), 's') },
      {
        intersections: [ARROW],
        clock: hostClock,
        timestamp: hostTimestamp,
        latchOf: () => memoryLatch(),
        hardwareOf: () => hardware,
        show: () => {},
        report: () => {},
      },
    );
    await expect(opened).rejects.toThrow(`crossing: ${message}`);
    expect(await checkHardware(ARROW, hardware)).toEqual([expect.stringContaining(message)]);
    expect(lit).toEqual([]);
  });
});
