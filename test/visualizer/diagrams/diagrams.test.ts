/**
 * Proves which corridor is drawn, where each vehicle's line runs, what a cycle is, and that the
 * files are valid.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { parser } from 'sax';
import { assert, expect, onTestFinished, test } from 'vitest';
import { Recording } from '../../../integrations/sumo/drive/recording.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { corridorThrough, drawDiagrams, linesOf } from '../../../visualizer/diagrams/diagrams.ts';
import { cyclesOf } from '../../../visualizer/diagrams/purdue-diagram.ts';
import { street } from '../../simulation/traffic/driven-districts.ts';

/** Three intersections in a line, 300 m apart. The file gives no speed limit, so it is 50 km/h. */
const district = street(3, 300);
const corridor = corridorThrough(district, undefined);
assert(corridor, 'a street is a corridor');
const [way] = corridor.ways;
assert(way, 'it leads somewhere');

const SECONDS = 200;
const GREENS = 5;
const span = { fromMs: 0, toMs: SECONDS * 1000 };

/** A vehicle that drives along the street at 15 m/s, and lamps that are green every other 20 s. */
const recorded = (): Recording => {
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

test('arrivals during green are told apart from those at red', () => {
  const record = recorded();
  // 100 m before the first at 0 s, 120 m before the others at 19 and 39 s, each to go at 13.9 m/s.
  const ids = district.intersections.map(({ id }) => id);
  const times = ids.flatMap((id) => record.arrivalsAt(id, ['W-s']));
  expect(times.map((ms) => Math.round(ms / 1000))).toEqual([7, 27, 47]);
  expect(ids.map((id) => record.onGreen(id, ['W-s']).onGreen)).toEqual([1, 0, 1]);
  expect(record.total(district)).toEqual({ arrivals: 3, onGreen: 2 });
});

test('a vehicle has one line, from before the first stop line to the last, as steep as its speed', () => {
  const [line, ...others] = linesOf(recorded().moments, way, district);
  expect(others).toEqual([]);
  const [first, last] = [line?.at(0), line?.at(-1)];
  expect(first).toEqual({ ms: 0, m: -100 });
  expect(last?.m).toBeCloseTo(590, 5);
  expect(((last?.m ?? 0) + 100) / ((last?.ms ?? 1) / 1000)).toBeCloseTo(15, 5);
});

test('a cycle begins when green ends, and ends when the next green does', () => {
  const greens = [
    { fromMs: 0, toMs: 10 },
    { fromMs: 30, toMs: 45 },
  ];
  expect(cyclesOf(greens)).toEqual([{ startMs: 10, greenMs: 30, endMs: 45 }]);
  expect(cyclesOf([])).toEqual([]);
});

test('a corridor is found by its intersections; without a match, the error lists all corridors', () => {
  expect(corridorThrough(district, ['x2', 'x0'])).toEqual(corridor);
  expect(() => corridorThrough(district, ['x0', 'x9'])).toThrow(
    '--corridor: no corridor leads through x0, x9; there are:\n  x0, x1, x2',
  );
  expect(() => corridorThrough(street(1), ['x0'])).toThrow('there is none');
});

/** Every element of a file; throws if it is no valid XML. */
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

const drawn = async (of: typeof corridor | undefined) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-drawn-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const words = { title: 'a & b <c>', subtitle: '"quoted"', beginS: 57_600 };
  const files = await drawDiagrams(recorded(), district, { folder, corridor: of, span, ...words });
  return new Map(files.map((file) => [basename(file), elementsOf(file)]));
};

test('a corridor gets a time-space diagram, and one of arrivals in each direction', async () => {
  const files = await drawn(corridor);
  expect([...files.keys()]).toEqual(['time-space.svg', 'purdue-eastbound.svg']);
  const count = (file: string, element: string) =>
    files.get(file)?.filter((one) => one === element).length;
  expect(count('time-space.svg', 'path up')).toBe(1);
  expect(count('time-space.svg', 'rect green')).toBe(3 * GREENS + 1);
  expect(count('purdue-eastbound.svg', 'circle dot')).toBe(3);
});

test('a district without a corridor gets the arrivals of its busiest approaches', async () => {
  const files = await drawn(undefined);
  expect([...files.keys()]).toEqual(['purdue.svg']);
});
