/** Contract tests for every `Hardware` implementation: memory, files and the documented relays. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import type { Bulbs } from '../../cabinet/hardware/bulbs.ts';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import { type Hardware, memoryHardware } from '../../cabinet/hardware/hardware.ts';
import { LampOutput } from '../../cabinet/hardware/lamp-output.ts';
import { checkHardware } from '../../cabinet/hardware/lamp-test.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { ROOT } from '../source-text.ts';
import { type CompactTimeline, crossing, timelines } from './crossing.ts';
import { temporaryFolder } from './quick-district.ts';

interface Board {
  write(bits: number): void;
  read(): number;
}
type Relays = (intersection: Intersection, board: Board) => Hardware;
/**
 * Imported dynamically, because the example imports the package by name, which resolves only in a
 * project that has it installed.
 */
const { relays }: { relays: Relays } = await import(join(ROOT, 'examples/project/relays.ts'));

/** Creates an in-memory relay board that records writes and can be made to fail. */
const createBoard = () => {
  let register = 0;
  let left = Number.POSITIVE_INFINITY;
  const values: number[] = [];
  const board: Board = {
    write: (bits) => {
      if (left === 0) throw new Error('EIO: no board');
      left -= 1;
      register = bits;
      values.push(bits);
    },
    read: () => register,
  };
  return {
    board,
    values,
    breakAfter: (writes: number) => {
      left = writes;
    },
  };
};

const kinds: [string, (intersection: Intersection) => Hardware][] = [
  ['in memory', memoryHardware],
  ['in files', (intersection) => fileHardware(temporaryFolder(), intersection)],
  [
    'on the relays of examples/project',
    (intersection) => relays(intersection, createBoard().board),
  ],
];

const green: CompactTimeline = ['red', 6, 'green', 16, 'amber', 19, 'red', 60];

/** Starts a lamp driver on `hardware` and schedules one green for the signal group `north`. */
const runGreen = (hardware: Hardware) => {
  const intersection = crossing();
  const clock = new VirtualClock();
  const latch = memoryLatch();
  let driver: Driver | undefined;
  const output = new LampOutput({
    intersection,
    clock,
    hardware,
    onFault: (reason) => driver?.fail(reason),
  });
  driver = createDriver({
    intersection,
    clock,
    latch,
    show: (lamps, nowMs) => output.show(lamps, nowMs),
    report: () => {},
  });
  output.start();
  const sent = { incarnation: 1, counter: 1, notAfterMs: 1e12 };
  driver.accept({ ...sent, timelines: timelines({ north: green }) });
  return { clock, latch };
};

describe.each(kinds)('bulbs %s', (_, make) => {
  test('pass the lamp test and are left red', async () => {
    const hardware = make(crossing());
    expect(await checkHardware(crossing(), hardware)).toEqual([]);
    expect(Object.values(hardware.sense()).flat()).toEqual(['red', 'red', 'red', 'red']);
  });

  test('follow the driver through a green without a fault', () => {
    const hardware = make(crossing());
    const { clock, latch } = runGreen(hardware);
    const history = [1, 6.1, 16.1, 19.1].map((atS) => {
      clock.run(atS * 1000);
      const { north, east } = hardware.sense();
      return `${north}/${east}`;
    });
    expect(history).toEqual(['red/red', 'green/red', 'amber/red', 'red/red']);
    clock.run(120_000);
    expect(latch.read()).toBeUndefined();
  });

  test('make the driver latch if they are sensed as lit while switched off', () => {
    const good = make(crossing());
    const faulty: Hardware = {
      light: good.light,
      sense: () => ({ ...good.sense(), east: ['green'] }),
    };
    const { clock, latch } = runGreen(faulty);
    clock.run(1_000);
    expect(latch.read()).toContain('east green is lit but switched off');
  });
});

describe('during a lamp change, relays', () => {
  const red = { north: ['red'], south: ['red'], left: ['red'], east: ['red'] } satisfies Bulbs;
  const states: Bulbs[] = [
    red,
    { ...red, north: ['green'], south: ['green'] },
    { ...red, north: ['amber'], south: ['green'] },
    { ...red, east: ['red', 'amber'] },
    { ...red, east: ['green'] },
    { ...red, east: ['amber'] },
    { ...red, north: [], south: [], left: [], east: [] },
  ];
  const pairs = states.flatMap((from) => states.map((to) => ({ from, to })));

  test('light no green before conflicting greens have ended, and leave no signal head dark', () => {
    for (const { from, to } of pairs) {
      const { board, values } = createBoard();
      const hardware = relays(crossing(), board);
      hardware.light(from);
      values.length = 0;
      hardware.light(to);
      const own = board.read();
      for (const value of [...values]) {
        board.write(value);
        for (const [group, bulbs] of Object.entries(hardware.sense())) {
          const [was, next] = [from[group] ?? [], to[group] ?? []];
          for (const bulb of bulbs) expect([...was, ...next]).toContain(bulb);
          // A change from amber directly to green is invalid, so it is exempt from this check.
          const isValidChange = !(
            was.includes('amber') &&
            !was.includes('red') &&
            next[0] === 'green'
          );
          if (was.length > 0 && next.length > 0 && isValidChange) expect(bulbs).not.toEqual([]);
        }
        const lit = hardware.sense();
        const goes = (group: string) => lit[group]?.includes('green') === true;
        expect(goes('east') && (goes('north') || goes('south'))).toBe(false);
      }
      expect(board.read()).toBe(own);
    }
  });

  test.each([0, 1])('that fail after %i writes throw an error and release no traffic', (writes) => {
    const { board, breakAfter } = createBoard();
    const hardware = relays(crossing(), board);
    hardware.light({ ...red, north: ['amber'] });
    breakAfter(writes);
    expect(() => hardware.light({ ...red, east: ['green'] })).toThrow('EIO');
    expect(hardware.sense()['east']).toEqual(['red']);
    if (writes === 1) expect(hardware.sense()['north']).toEqual(['red']);
  });
});
