/** Tests a pretimed signal with a crossing that is longer than its split. */
import { describe, expect, test } from 'vitest';
import type { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { listViolations, startBench } from '../../../../tools/synchro/controller-bench.ts';
import { importNode, withRows } from '../../../formats/synchro/utdf-fixture.ts';
import { button } from './preemption-events.ts';

const LONG_CLEARANCE = 'DontWalk,1,,40,,14,,12,,14';

const start = (...rows: string[]) => {
  const { district, intersection } = importNode(withRows(LONG_CLEARANCE, ...rows));
  const timetable = intersection?.programs?.[0]?.timetable;
  expect(timetable?.greens).not.toHaveProperty('W-ped');
  const cycleMs = (timetable?.cycleS ?? 0) * 1000;
  const bench = startBench(district, intersection?.id ?? '', 'fixed');
  bench.advance(10 * cycleMs);
  return { bench, cycleMs };
};

const listStartsMs = ({ changes }: TestBench, group: string, lamp: string, sinceMs: number) =>
  changes
    .filter(({ lamps }, k) => lamps[group] === lamp && changes[k - 1]?.lamps[group] !== lamp)
    .map(({ atMs }) => atMs)
    .filter((atMs) => atMs >= sinceMs);

describe('a crossing that is longer than its split', () => {
  test.each([0, 0.2, 0.4, 0.6, 0.8])(
    'walks with the next parallel green after a call at %f of the cycle',
    (share) => {
      const { bench, cycleMs } = start();
      const [plannedMs = 0] = listStartsMs(bench, 'W-sr', 'green', 8 * cycleMs);
      bench.advance(share * cycleMs);
      const callMs = bench.clock.now();
      bench.send(button('W-ped'));
      bench.advance(10 * cycleMs);
      const greensMs = listStartsMs(bench, 'W-sr', 'green', callMs);
      const [walkMs = 0, ...later] = listStartsMs(bench, 'W-ped', 'green', callMs);
      expect([walkMs, later]).toEqual([expect.closeTo(greensMs[0] ?? 0, -2), []]);
      const [clearedMs = 0] = listStartsMs(bench, 'W-ped', 'red', walkMs);
      expect(listStartsMs(bench, 'W-sr', 'red', walkMs)[0]).toBeGreaterThanOrEqual(clearedMs);
      const cycles = ((greensMs.at(-1) ?? 0) - plannedMs) / cycleMs;
      expect(cycles).toBeCloseTo(Math.round(cycles), 2);
      expect(listViolations(bench)).toEqual([]);
    },
  );

  test('walks with every parallel green if it is on recall', () => {
    const { bench, cycleMs } = start('Recall,1,0,2,0,0,0,1,0,0');
    const count = (group: string) => listStartsMs(bench, group, 'green', 2 * cycleMs).length;
    expect(count('W-ped')).toBe(count('W-sr'));
    expect(listViolations(bench)).toEqual([]);
  });
});
