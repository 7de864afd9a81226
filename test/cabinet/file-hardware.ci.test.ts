/**
 * Tests file-backed bulbs: the values written and read back, and the response to a broken file.
 *
 * @module-tag linux
 */
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { fileHardware, findWiringWarnings } from '../../cabinet/hardware/file-hardware.ts';
import { CabinetError } from '../../cabinet/host/address.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import { waitFor } from '../wait-for.ts';
import { quickCrossing, temporaryFolder } from './quick-district.ts';

const fileOf = (folder: string, bulb: string) => join(folder, 'crossing', bulb, 'value');
const red = { north: ['red'], south: ['red'], left: ['red'], east: ['red'] } as const;

describe('bulb files', () => {
  test('are created for a new intersection, and contain 1 for on and 0 for off', () => {
    const folder = temporaryFolder();
    const hardware = fileHardware(folder, quickCrossing());
    hardware.light({ ...red, north: ['green'] });
    const text = (bulb: string) => readFileSync(fileOf(folder, bulb), 'utf8');
    expect([text('north/red'), text('north/amber'), text('north/green')]).toEqual([
      '0\n',
      '0\n',
      '1\n',
    ]);
    expect(text('east/red')).toBe('1\n');
    expect(hardware.sense()).toEqual({ ...red, north: ['green'] });
  });

  test('for pedestrians are red and green only', () => {
    const folder = temporaryFolder();
    const { groups, ...rest } = quickCrossing();
    const [first, ...others] = groups;
    fileHardware(folder, { ...rest, groups: [{ ...first!, kind: 'pedestrian' }, ...others] });
    expect(existsSync(fileOf(folder, 'north/green'))).toBe(true);
    expect(existsSync(fileOf(folder, 'north/amber'))).toBe(false);
  });

  test('stay inside their directory, whatever the intersection and group ids are', () => {
    const folder = temporaryFolder();
    const { groups, ...rest } = quickCrossing();
    const [first] = groups;
    fileHardware(join(folder, 'a', 'b'), { ...rest, id: '..', groups: [{ ...first!, id: '.' }] });
    expect(existsSync(join(folder, 'a', 'b', '%..', '%.', 'red', 'value'))).toBe(true);
    expect(existsSync(join(folder, 'a', 'red'))).toBe(false);
  });

  test('are rejected if one is missing, and the error lists its path', () => {
    const folder = temporaryFolder();
    fileHardware(folder, quickCrossing());
    rmSync(dirname(fileOf(folder, 'east/green')), { recursive: true });
    const value = fileOf(folder, 'east/green');
    expect(() => fileHardware(folder, quickCrossing())).toThrow(
      new CabinetError(
        `bulb files of crossing are missing; link each bulb to its pin:\n  ${value}`,
      ),
    );
  });

  test('may be links to pins, and a separate input pin reports the actual state', () => {
    const [folder, gpio] = [temporaryFolder(), temporaryFolder()];
    fileHardware(folder, quickCrossing());
    for (const pin of ['gpio17', 'gpio27']) {
      mkdirSync(join(gpio, pin));
      writeFileSync(join(gpio, pin, 'value'), '0\n');
    }
    const green = dirname(fileOf(folder, 'north/green'));
    rmSync(green, { recursive: true });
    symlinkSync(join(gpio, 'gpio17'), green);
    symlinkSync(join(gpio, 'gpio27'), `${green}-sensed`);
    const hardware = fileHardware(folder, quickCrossing());
    hardware.light({ ...red, north: ['green'] });
    expect(readFileSync(join(gpio, 'gpio17', 'value'), 'utf8')).toBe('1\n');
    expect(hardware.sense()).toEqual({ ...red, north: [] });
    writeFileSync(join(gpio, 'gpio27', 'value'), '1\n');
    expect(hardware.sense()).toEqual({ ...red, north: ['green'] });
  });

  test('that cannot be written are reported with the cause; greens still end, and no new green is lit', () => {
    const folder = temporaryFolder();
    const hardware = fileHardware(folder, quickCrossing());
    hardware.light({ ...red, north: ['green'] });
    const full = fileOf(folder, 'north/amber');
    rmSync(full);
    symlinkSync('/dev/full', full);
    const wanted = { ...red, north: ['amber'], east: ['green'] } as const;
    expect(() => hardware.light(wanted)).toThrow(
      'north amber cannot be switched on: ENOSPC: no space left on device, write',
    );
    const text = (bulb: string) => readFileSync(fileOf(folder, bulb), 'utf8');
    expect([text('north/green'), text('east/green'), text('east/red')]).toEqual([
      '0\n',
      '0\n',
      '1\n',
    ]);
    // A failed write is retried.
    rmSync(full);
    writeFileSync(full, '0\n');
    hardware.light(wanted);
    expect([text('north/amber'), text('east/green')]).toEqual(['1\n', '1\n']);
  });

  test('have an unknown state after a failed write, and are written again', () => {
    const folder = temporaryFolder();
    const hardware = fileHardware(folder, quickCrossing());
    hardware.light(red);
    const value = fileOf(folder, 'north/red');
    rmSync(value);
    symlinkSync('/dev/full', value);
    expect(() => hardware.light({ ...red, north: ['green'] })).toThrow('cannot be switched off');
    rmSync(value);
    writeFileSync(value, '0\n');
    hardware.light(red);
    expect(readFileSync(value, 'utf8')).toBe('1\n');
  });

  test('that contain neither 0 nor 1 cause an error', () => {
    const folder = temporaryFolder();
    const hardware = fileHardware(folder, quickCrossing());
    writeFileSync(fileOf(folder, 'north/red'), 'maybe');
    expect(() => hardware.sense()).toThrow('contains "maybe", expected 0 or 1');
  });
});

describe('a cabinet with file-backed bulbs', () => {
  const open = async (folder: string) => {
    const latch = memoryLatch();
    const shown: Lamps[] = [];
    const reports: string[] = [];
    const cabinet = await openCabinet(
      { path: join(temporaryFolder(), 's') },
      {
        intersections: [quickCrossing()],
        clock: hostClock,
        timestamp: hostTimestamp,
        latchOf: () => latch,
        hardwareOf: (one) => fileHardware(folder, one),
        show: (_, { lamps }) => shown.push(lamps),
        report: ({ message }) => reports.push(message),
      },
    );
    const end = async () => {
      for (const driver of cabinet.drivers.values()) driver.stop(() => {});
      await cabinet.close();
    };
    onTestFinished(end);
    return { cabinet, latch, shown, reports, end };
  };
  const shows = (folder: string, bulb: string) =>
    readFileSync(fileOf(folder, bulb), 'utf8').trim() === '1';

  test('flashes by writing the files, and leaves the lamps red on shutdown', async () => {
    const folder = temporaryFolder();
    const { end, latch } = await open(folder);
    await waitFor(() => expect(shows(folder, 'north/amber')).toBe(true));
    expect(shows(folder, 'north/red')).toBe(false);
    await waitFor(() => expect(shows(folder, 'north/amber')).toBe(false));
    await waitFor(() => expect(shows(folder, 'north/amber')).toBe(true));
    await end();
    expect(shows(folder, 'north/amber')).toBe(false);
    expect(shows(folder, 'north/red')).toBe(true);
    expect(latch.read()).toBeUndefined();
  });

  test('latches when another process switches a bulb on, and reports which bulb', async () => {
    const folder = temporaryFolder();
    const { latch, shown, reports } = await open(folder);
    writeFileSync(fileOf(folder, 'north/green'), '1\n');
    await waitFor(() => expect(latch.read()).toBeDefined());
    expect(latch.read()).toBe('north green is lit but switched off');
    expect(shown.at(-1)).toMatchObject({ north: 'flashingRed', east: 'flashingRed' });
    expect(reports).toEqual([
      'latched to flashing: north green is lit but switched off; after the repair, run: greenwave clear crossing',
    ]);
  });

  test('latches at start-up if a bulb cannot be switched, and rejects sequences', async () => {
    const folder = temporaryFolder();
    fileHardware(folder, quickCrossing());
    rmSync(fileOf(folder, 'north/red'));
    symlinkSync('/dev/full', fileOf(folder, 'north/red'));
    const { cabinet, latch } = await open(folder);
    expect(latch.read()).toMatch(/^north red cannot be switched on: ENOSPC/);
    const timelines = {};
    const { refused } = cabinet.drivers.get('crossing')!.accept({
      incarnation: 1,
      counter: 1,
      notAfterMs: 1e15,
      timelines,
    });
    expect(refused).toMatch(/^latched to flashing: north red cannot be switched on/);
  });
});

describe('links', () => {
  /** Creates the bulb files, and replaces or adds one link among them. */
  const link = (name: string, target: string) => {
    const folder = temporaryFolder();
    fileHardware(folder, quickCrossing());
    rmSync(dirname(fileOf(folder, name)), { recursive: true, force: true });
    symlinkSync(dirname(fileOf(folder, target)), dirname(fileOf(folder, name)));
    return folder;
  };

  test.each([
    ['east/green-sensed', 'unexported', /feedback inputs .* missing.*east.green-sensed/s],
    ['east/green-sensed', 'east/green', /same pin/],
    ['east/green', 'north/green', /north.green.* and .*east.green.* same pin/],
    ['east/green', 'east/red', /same pin/],
    ['.', '../unmounted', /bulb files of crossing are missing/],
  ])('from %s to %s prevent the start', (name, target, error) => {
    expect(() => fileHardware(link(name, target), quickCrossing())).toThrow(error);
  });

  test('may give two compatible signal groups one pin', () => {
    expect(() => fileHardware(link('south/green', 'north/green'), quickCrossing())).not.toThrow();
  });

  test('that are absent or misspelt cause warnings', () => {
    expect(findWiringWarnings(link('east/green_sensed', 'pin'), quickCrossing())).toEqual([
      expect.stringContaining('no link to a pin for any bulb'),
      expect.stringContaining('green_sensed is not a bulb'),
    ]);
  });
});
