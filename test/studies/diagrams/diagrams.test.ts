/**
 * Tests the SVG diagrams: corridor selection, vehicle trajectories, cycle boundaries and the
 * validity of the files.
 */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parser } from 'sax';
import { assert, expect, onTestFinished, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import {
  buildTrajectories,
  drawDiagrams,
  selectCorridor,
} from '../../../studies/diagrams/diagrams.ts';
import { splitIntoCycles } from '../../../studies/diagrams/purdue-diagram.ts';
import { Recording } from '../../../studies/drive/recording.ts';
import { removeFolder } from '../../remove-folder.ts';
import { street } from '../../simulation/traffic/driven-districts.ts';

/**
 * Three intersections in a line, 300 m apart. The district specifies no speed limit, so the default
 * of 50 km/h applies.
 */
const district = street(3, 300);
const corridor = selectCorridor(district, undefined);
assert(corridor, 'the street must form a corridor');
const [way] = corridor.ways;
assert(way, 'the corridor must have a direction');

const SECONDS = 200;
const GREENS = 5;
const span = { fromMs: 0, toMs: SECONDS * 1000 };

/**
 * Records one vehicle that drives along the street at 15 m/s, and lamps that alternate between
 * green and red every 20 s.
 */
const createRecording = (): Recording => {
  const record = new Recording(district, { edges: new Map() }, span);
  for (let second = 0; second <= SECONDS; second += 1) {
    const lamp: Lamp = Math.floor(second / 20) % 2 === 0 ? 'green' : 'red';
    if (second % 20 === 0) {
      for (const { id } of district.intersections) record.show(id, { 'W-s': lamp }, second * 1000);
    }
    const leftM = 100 + 600 - 15 * second;
    const next = leftM > 600 ? 0 : leftM > 300 ? 1 : 2;
    const distanceM = leftM - 300 * (2 - next);
    const at = { intersection: `x${next}`, group: 'W-s', distanceM };
    const sighting = { vehicle: 'a', ...at, speedMps: 15 };
    record.observe(second * 1000, leftM >= 0 ? [sighting] : []);
  }
  return record;
};

test('arrivals on green are distinguished from arrivals on red', () => {
  const record = createRecording();
  // The vehicle is 100 m from the first stop line at 0 s, 120 m from the second at 19 s, and 120 m
  // from the third at 39 s. Its arrival times are extrapolated at 13.9 m/s.
  const ids = district.intersections.map(({ id }) => id);
  const times = ids.flatMap((id) => record.arrivalsAt(id, ['W-s']));
  expect(times.map((ms) => Math.round(ms / 1000))).toEqual([7, 27, 47]);
  expect(ids.map((id) => record.onGreen(id, ['W-s']).onGreen)).toEqual([1, 0, 1]);
});

test('a vehicle has one trajectory from the first approach to the last stop line, with its speed as the slope', () => {
  const [line, ...others] = buildTrajectories(createRecording().moments, way, district);
  expect(others).toEqual([]);
  const [first, last] = [line?.at(0), line?.at(-1)];
  expect(first).toEqual({ ms: 0, m: -100 });
  expect(last?.m).toBeCloseTo(590, 5);
  expect(((last?.m ?? 0) + 100) / ((last?.ms ?? 1) / 1000)).toBeCloseTo(15, 5);
});

test('a cycle runs from the end of one green to the end of the next', () => {
  const greens = [
    { fromMs: 0, toMs: 10 },
    { fromMs: 30, toMs: 45 },
  ];
  expect(splitIntoCycles(greens)).toEqual([{ startMs: 10, greenMs: 30, endMs: 45 }]);
  expect(splitIntoCycles([])).toEqual([]);
});

test('a corridor is found by its intersections; without a match, the error lists all corridors', () => {
  expect(selectCorridor(district, ['x2', 'x0'])).toEqual(corridor);
  expect(() => selectCorridor(district, ['x0', 'x9'])).toThrow(
    '--corridor: no corridor passes through x0, x9; available corridors:\n  x0, x1, x2',
  );
  expect(() => selectCorridor(street(1), ['x0'])).toThrow('the district has no corridors');
});

/** Returns the name and class of every element in a file. Throws if the file is not valid XML. */
const elementsOf = (file: string): string[] => {
  const found: string[] = [];
  const reader = parser(true);
  reader.onerror = (error) => {
    throw error;
  };
  reader.onopentag = ({ name, attributes }) => found.push(`${name} ${attributes['class'] ?? ''}`);
  reader.write(readFileSync(file, 'utf8')).close();
  return found;
};

const drawFiles = async (of: typeof corridor | undefined) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-drawn-'));
  onTestFinished(() => removeFolder(folder));
  const captions = { title: 'a & b <c>', subtitle: '"quoted"', beginS: 57_600 };
  const files = await drawDiagrams(createRecording(), district, {
    folder,
    corridor: of,
    span,
    ...captions,
  });
  return new Map(files.map((file) => [basename(file), elementsOf(file)]));
};

test('a corridor gets a time-space diagram, and a Purdue coordination diagram for each direction', async () => {
  const files = await drawFiles(corridor);
  expect([...files.keys()]).toEqual(['time-space.svg', 'purdue-eastbound.svg']);
  const count = (file: string, element: string) =>
    files.get(file)?.filter((one) => one === element).length;
  expect(count('time-space.svg', 'path up')).toBe(1);
  expect(count('time-space.svg', 'rect green')).toBe(3 * GREENS + 1);
  expect(count('purdue-eastbound.svg', 'circle dot')).toBe(3);
});

test('a district without a corridor gets a Purdue coordination diagram of its busiest approaches', async () => {
  const files = await drawFiles(undefined);
  expect([...files.keys()]).toEqual(['purdue.svg']);
});
