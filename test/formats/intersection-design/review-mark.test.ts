/** Tests that an unreviewed intersection reaches simulated lamps, but no real ones. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fileHardware } from '../../../cabinet/hardware/file-hardware.ts';
import { type Hardware, memoryHardware } from '../../../cabinet/hardware/hardware.ts';
import { checkHardware } from '../../../cabinet/hardware/lamp-test.ts';
import { runNew } from '../../../cli/commands/new.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import {
  type LampsOptions,
  runLamps,
} from '../../../runtime/district/lamp-driver/run-lamp-driver.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';

const REFUSAL = /x1 is marked as unreviewed.*delete "unreviewed": true/;
const SILENT = { writeResult: () => {}, writeMessage: () => {} };

const generate = () => {
  const folder = temporaryFolder();
  const output = join(folder, 'crossing.json');
  const options = { layout: 'crossing', country: 'US', output };
  runNew(options, SILENT);
  const read = () => {
    const district = readDistrict(output);
    return { district, intersection: district.intersections[0] as Intersection };
  };
  const review = () => {
    writeFileSync(output, readFileSync(output, 'utf8').replace('"unreviewed": true,', ''));
    return read();
  };
  const start = (more: Partial<LampsOptions>) =>
    runLamps({ ...read(), socket: join(folder, 's'), latch: folder, report: () => {}, ...more });
  return { folder, options, review, start, ...read() };
};

/** Hardware of a user's own, which counts its writes. */
const createRelays = (intersection: Intersection): Hardware & { writes: number } => {
  const board = memoryHardware(intersection);
  const relays = {
    ...board,
    writes: 0,
    light: (bulbs: Parameters<Hardware['light']>[0]) => {
      relays.writes += 1;
      board.light(bulbs);
    },
  };
  return relays;
};

describe('an unreviewed intersection', () => {
  test('is refused by the file driver before it creates a file, also as a copy', () => {
    const { folder, intersection } = generate();
    expect(() => fileHardware(folder, { ...intersection })).toThrow(REFUSAL);
    expect(existsSync(join(folder, 'x1'))).toBe(false);
  });

  test('switches no bulb of custom hardware, in a driver or in the lamp test', async () => {
    const { district, intersection, start } = generate();
    const relays = createRelays(intersection);
    await expect(start({ hardwareOf: () => relays })).rejects.toThrow(REFUSAL);
    const serialised = structuredClone(district);
    await expect(start({ district: serialised, hardwareOf: () => relays })).rejects.toThrow(
      REFUSAL,
    );
    expect(await checkHardware(intersection, relays)).toEqual([expect.stringMatching(REFUSAL)]);
    expect(relays.writes).toBe(0);
  });

  test('runs with simulated lamps', async () => {
    const { intersection, start } = generate();
    expect(await checkHardware(intersection, memoryHardware(intersection))).toEqual([]);
    await (await start({ hardwareOf: (one) => memoryHardware(one) })).end();
  });

  test('runs with real bulbs once the mark is deleted, and keeps its digest', async () => {
    const { folder, intersection, review } = generate();
    const reviewed = review().intersection;
    expect(await checkHardware(reviewed, fileHardware(folder, reviewed))).toEqual([]);
    expect(digestOf(reviewed)).toBe(digestOf(intersection));
  });

  test('is invalid for the first release, even if the mark is the only new field', () => {
    const path = new URL('../../released/schemas.json', import.meta.url);
    const { isValid } = schemaCheck(JSON.parse(readFileSync(path, 'utf8')).district);
    const groups = [
      { id: 'a', kind: 'vehicle', minGreenS: 5, maxGreenS: 9, amberS: 3, redClearanceS: 1 },
    ];
    const old = {
      id: 'x',
      node: 'n',
      position: [0, 0],
      groups,
      conflicts: [],
      yields: [],
      stages: [{ id: 'a', green: ['a'] }],
    };
    expect(isValid({ name: 'a', intersections: [old] })).toBe(true);
    expect(isValid({ name: 'a', intersections: [{ ...old, unreviewed: true }] })).toBe(false);
  });
});

test('a reviewed file is overwritten only with --force', () => {
  const { options, review } = generate();
  review();
  expect(() => runNew(options, SILENT)).toThrow(/exists.*--force/);
  expect(readFileSync(options.output, 'utf8')).not.toContain('"unreviewed"');
  runNew({ ...options, force: true }, SILENT);
  expect(readFileSync(options.output, 'utf8')).toContain('"unreviewed": true');
});
