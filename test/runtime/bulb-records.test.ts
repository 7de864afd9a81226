/** Tests that the record and the latch of real lamps follow their bulbs, on real directories. */
import {
  chmodSync,
  chownSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { latchFile, writeLatch } from '../../cabinet/file-latch.ts';
import { fileHardware } from '../../cabinet/hardware/file-hardware.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { createDiskLatch, latchFolder } from '../../runtime/district/io/disk-latch.ts';
import { DriverCommandRecord } from '../../runtime/district/lamp-driver/driver-command-record.ts';
import { locateDescription } from '../../runtime/district/lamp-driver/driver-descriptions.ts';
import { waitForDiskIdle } from '../../runtime/io/disk.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { crossroad } from '../e2e/crossroads.ts';

const VERSION = { store: 'first', count: 1 };
const DARK = { hasRun: true, isDark: true, storeVersion: VERSION };
const FAULT = 'conflicting greens';
const IS_ROOT = process.geteuid?.() === 0;

let root: string;
const path = (name: string) => join(root, name);
beforeEach(() => {
  root = temporaryFolder();
  const { argv } = process;
  process.argv = ['node', path('program/lamps.js')];
  return () => {
    process.argv = argv;
    vi.unstubAllEnvs();
  };
});

interface Cabinet {
  readonly name?: string;
  readonly port?: number;
  readonly address?: string;
  readonly id?: string;
  readonly node?: string;
  readonly state?: string;
  readonly latch?: string;
  readonly bulbs?: string;
  /** Replaces the bulb files. */
  readonly custom?: { readonly files?: string[]; readonly folder?: string };
  readonly isHomeWritable?: boolean;
}

const locate = (cabinet: Cabinet) => {
  const { name = 'town', port = 7000, address = '239.192.0.1', id = 'x1', node = 'n1' } = cabinet;
  vi.stubEnv('XDG_STATE_HOME', path(cabinet.state ?? 'state'));
  const intersection = { ...crossroad(1), id, node };
  const result = checkDistrict({
    name,
    discovery: { address, port },
    intersections: [intersection],
  });
  if (!('district' in result)) throw new Error('the district is invalid');
  const { district } = result;
  return {
    district,
    intersection,
    home: cabinet.latch ? path(cabinet.latch) : latchFolder(district),
  };
};

const start = async (cabinet: Cabinet = {}) => {
  await waitForDiskIdle();
  const { district, intersection, home } = locate(cabinet);
  const latch = createDiskLatch(latchFile(home, intersection.id));
  await latch.load();
  const lamps = {
    district,
    intersection: intersection.id,
    node: intersection.node,
    hardware: cabinet.custom ?? fileHardware(path(cabinet.bulbs ?? 'bulbs'), intersection),
    home,
    isHomeFixed: cabinet.latch !== undefined,
    isHomeWritable: cabinet.isHomeWritable ?? true,
  };
  const record = new DriverCommandRecord(lamps, latch, () => {});
  await record.load();
  await waitForDiskIdle();
  return record;
};

const leaveDarkAndLatched = async (cabinet: Cabinet = {}) => {
  const record = await start(cabinet);
  expect([record.read().hasRun, record.latch.read()]).toEqual([false, undefined]);
  record.update(DARK);
  await record.latch.write(FAULT);
  await waitForDiskIdle();
};

const expectMoved = (record: DriverCommandRecord, count = 1) => {
  const storeVersion = { ...VERSION, count, isExclusive: true };
  expect(record.read()).toMatchObject({ ...DARK, storeVersion });
  expect(record.latch.read()).toBe(FAULT);
};

const EDITS: [string, Cabinet][] = [
  ['discovery address', { address: '239.192.0.7' }],
  ['port', { port: 7001 }],
  ['district name', { name: 'city' }],
  ['node id', { node: 'n2' }],
  ['latch directory', { latch: 'elsewhere' }],
];

describe('the record of real lamps', { tags: 'linux' }, () => {
  test.each([...EDITS, ['state directory', { state: 'other' }] as [string, Cabinet]])(
    'of bulb files survives a new %s',
    async (_, edit) => {
      await leaveDarkAndLatched();
      expectMoved(await start(edit));
    },
  );

  test.each(EDITS)('of hardware without files survives a new %s', async (_, edit) => {
    await leaveDarkAndLatched({ custom: {} });
    expectMoved(await start({ custom: {}, ...edit }));
  });

  test.each(['board', undefined])(
    'of hardware with the folder %s survives a new state directory',
    async (name) => {
      const custom = name ? { folder: path(name) } : {};
      await leaveDarkAndLatched({ custom });
      expectMoved(await start({ custom, state: 'other' }));
    },
  );

  test.each([
    ['renamed', () => renameSync(path('bulbs/x1'), path('bulbs/x2'))],
    ['linked', () => symlinkSync('x1', path('bulbs/x2'))],
  ])('follows a %s intersection, whose orders no store holds', async (_, rewire) => {
    await leaveDarkAndLatched();
    rewire();
    expectMoved(await start({ id: 'x2', name: 'city', state: 'other' }), 2);
  });

  test('follows a renamed intersection of hardware without files', async () => {
    await leaveDarkAndLatched({ custom: {} });
    expectMoved(await start({ custom: {}, id: 'x2', port: 7001, state: 'other' }), 2);
  });

  test('follows the pins into another wiring directory', async () => {
    await leaveDarkAndLatched();
    mkdirSync(path('wiring'));
    symlinkSync(path('bulbs/x1'), path('wiring/x1'));
    expectMoved(await start({ bulbs: 'wiring', port: 7001 }));
  });

  test('survives a reboot that empties the wiring directory', async () => {
    await leaveDarkAndLatched();
    rmSync(path('bulbs'), { recursive: true });
    expectMoved(await start({ port: 7001 }));
  });

  test('survives a deleted state directory', async () => {
    await leaveDarkAndLatched();
    rmSync(path('state'), { recursive: true });
    const record = await start();
    expect(record.read()).toMatchObject(DARK);
    expect(record.latch.read()).toBe(FAULT);
  });

  test('is the newer one after an edit is undone', async () => {
    (await start()).update({ hasRun: true });
    const moved = await start({ port: 7001 });
    moved.update(DARK);
    await moved.latch.write(FAULT);
    expectMoved(await start());
  });

  test('keeps no latch that was cleared, with or without a driver', async () => {
    await leaveDarkAndLatched();
    await (await start({ port: 7001 })).latch.write(undefined);
    const third = await start({ state: 'other' });
    expect(third.latch.read()).toBeUndefined();
    await third.latch.write(FAULT);
    await writeLatch(latchFile(locate({ state: 'other' }).home, 'x1'), undefined);
    expect((await start({ state: 'other' })).latch.read()).toBeUndefined();
  });

  test.each<[string, Cabinet]>([
    ['another intersection', { id: 'x2' }],
    ['other bulbs in another district', { bulbs: 'bench', name: 'bench' }],
  ])('does not pass to %s', async (_, other) => {
    await leaveDarkAndLatched();
    await leaveDarkAndLatched(other);
  });

  describe('as 0.11.0 wrote it', () => {
    const writeOld = async (cabinet: Cabinet = {}) => {
      const { home } = locate(cabinet);
      mkdirSync(path('bulbs'));
      writeFileSync(locateDescription(home, 'x1', '.commands'), JSON.stringify(DARK));
      writeFileSync(
        locateDescription(home, 'x1', '.start'),
        JSON.stringify({ pins: path('bulbs') }),
      );
      await writeLatch(latchFile(home, 'x1'), FAULT);
    };

    test('stays as it is, and gains its copy', async () => {
      await writeOld();
      expect((await start()).read().storeVersion).toEqual(VERSION);
      expectMoved(await start({ state: 'other' }));
    });

    test.each(EDITS)('is found after a new %s', async (_, edit) => {
      await writeOld();
      const record = await start(edit);
      expect(record.read()).toMatchObject(DARK);
      expect(record.latch.read()).toBe(FAULT);
    });

    test('is found in the latch directory of the systemd unit', async () => {
      await writeOld({ latch: 'latch' });
      chmodSync(path('latch.descriptions'), 0o700);
      expectMoved(await start({ state: 'other' }));
    });

    test('is found after its wiring directory has moved', async () => {
      await writeOld();
      renameSync(path('bulbs'), path('moved'));
      expectMoved(await start({ bulbs: 'moved', name: 'city' }));
    });

    test('does not pass to other bulbs', async () => {
      await writeOld();
      await leaveDarkAndLatched({ bulbs: 'bench', name: 'bench' });
    });
  });

  test('counts as having run if its only copy is damaged', async () => {
    await start();
    writeFileSync(path('bulbs/.records/x1.commands'), '{"hasR');
    expect((await start({ state: 'other' })).read().hasRun).toBe(true);
  });

  test('is not used while other users can write to its copy', async () => {
    await start();
    chmodSync(path('bulbs/.records'), 0o777);
    await expect(start()).rejects.toThrow(/other users can write/);
  });

  test.runIf(IS_ROOT)('is not put into a directory that another user has prepared', async () => {
    mkdirSync(path('bulbs/.records'), { recursive: true, mode: 0o700 });
    chownSync(path('bulbs/.records'), 65534, 65534);
    await expect(start()).rejects.toThrow(/belongs to another user/);
  });

  test('is unknown if the wiring can hold no copy, unless the latch directory is fixed', async () => {
    writeFileSync(path('board'), '');
    const custom = { folder: path('board'), files: [path('board')] };
    const fixed = await start({ custom, latch: 'fixed' });
    expect([fixed.read().hasRun, fixed.latch.read()]).toEqual([false, undefined]);
    const record = await start({ custom });
    expect([record.read().hasRun, record.latch.read()]).toEqual([true, expect.any(String)]);
  });

  test('latches its lamps only if it can be written nowhere', async () => {
    expect((await start({ isHomeWritable: false })).latch.read()).toBeUndefined();
    const record = await start({ custom: {}, latch: 'fixed', isHomeWritable: false });
    expect(record.latch.read()).toMatch(/cannot be written/);
  });
});
