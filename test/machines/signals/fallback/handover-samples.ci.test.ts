/** Samples of the handovers that `handover.ci.test.ts` tries throughout the cycle. */
import { describe, expect, test } from 'vitest';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import { listAllReds } from '../../../../simulation/timing-check/rules-oracle.ts';
import { LAYOUTS, listProblems, OUTAGES, startBench } from './handovers.ts';

const signal = LAYOUTS['a dual-ring signal under a plan']();

describe.each(OUTAGES)('after a %s', (outage) => {
  test('a return within the green changes no vehicle signal', () => {
    const runs = [startBench(signal), startBench(signal)];
    for (const { runFor } of runs) runFor(200_000);
    runs[0]?.interrupt(outage, 2_000);
    runs[1]?.runFor(2_000);
    for (const { runFor } of runs) runFor(100_000);
    const [disturbed, undisturbed] = runs.map(({ bench: { changes } }) =>
      changes
        .filter(({ lamps }, k) => lamps['W-sr'] !== changes[k - 1]?.lamps['W-sr'])
        .map(({ atMs, lamps }) => [atMs, lamps['W-sr']]),
    );
    expect(disturbed).toEqual(undisturbed);
  });

  test('no all-red of either handover is longer than the timing rules require', () => {
    const { bench, runFor, interrupt } = startBench(signal);
    runFor(200_000);
    interrupt(outage, 48_000);
    runFor(100_000);
    const allReds = listAllReds(signal.intersection, bench.changes);
    expect(Math.max(...allReds.map(({ excessMs }) => excessMs))).toBeCloseTo(0);
    expect(listProblems(signal, bench)).toEqual([]);
  });
});

test('a pedestrian whose call was lost with the node is served', () => {
  const { bench, runFor, interrupt } = startBench(signal);
  runFor(200_000);
  bench.send({ type: 'lamps.input', input: 'call', group: 'N-ped', active: true });
  runFor(100);
  interrupt('kill', 2_000);
  runFor(signal.cycleMs);
  expect(bench.changes.some(({ lamps }) => isGreen(lamps['N-ped']))).toBe(true);
});

test('a preemption that waits for a returning node follows the clearance of the cycle', () => {
  const { bench, runFor, interrupt } = startBench(signal);
  runFor(200_000);
  interrupt('kill', 115_000);
  bench.send({ type: 'lamps.input', input: 'preempt', group: 'N-srl', active: true });
  runFor(40_000);
  expect(bench.driver.lamps()['N-srl']).toBe('green');
  expect(bench.driver.status().fallback).toBeUndefined();
  const excessesMs = listAllReds(signal.intersection, bench.changes).map((one) => one.excessMs);
  expect(Math.max(...excessesMs)).toBeLessThan(2_000);
});

test('the next stage starts during a pedestrian clearance that it does not conflict with', () => {
  const { intersection } = signal;
  const stages = [...(intersection.adaptiveStages ?? []).slice(0, 1), ...intersection.stages];
  const splits = [10, 45, 35].map((splitS, k) => ({ stage: stages[k]?.id ?? '', splitS }));
  const groups = intersection.groups.map((group) => ({
    ...group,
    minGreenS: 5,
    ...(group.id === 'E-ped' && { amberS: 20 }),
  }));
  const plan = {
    id: 'leading-turn',
    cycleS: 90,
    intersections: [{ id: intersection.id, offsetS: 0, splits, coordinated: ['W-sr', 'E-sr'] }],
  };
  const leading = {
    ...intersection,
    groups,
    stages: stages.slice(0, 3),
    adaptiveStages: [],
    programs: [],
    maxWaitS: 180,
  };
  const { bench, runFor, interrupt } = startBench({ ...signal, intersection: leading, plan });
  runFor(181_000);
  interrupt('kill', 60_000);
  const mainGreen = bench.changes.find(
    ({ atMs, lamps }) => atMs > 181_000 && isGreen(lamps['W-sr']),
  );
  expect(bench.faults).toEqual([]);
  expect(mainGreen?.lamps['E-ped']).toBe('amber');
});
