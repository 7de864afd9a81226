/**
 * Actuated control of a protected-permissive turn whose oncoming traffic leaves no gap. The real
 * estimator, controller and lamp driver run in virtual time.
 */
import { expect, test } from 'vitest';
import { chooseActuatedStage } from '../../../../machines/signals/signal-control/actuated/actuation.ts';
import type { VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Group } from '../../../../protocol/district/district.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { fromStages, vehicles } from './dual-ring.ts';
import { traffic } from './traffic-estimates.ts';

const HEADWAY_S = 2;
const SPACING_M = 7;
const MAIN = 'main+oncoming+(left)';

interface Site {
  readonly stages: readonly string[];
  /** The seconds between the arrivals of each signal group. */
  readonly arrivalsS: Readonly<Record<string, number>>;
  readonly through?: Partial<Group>;
  /** True if the oncoming traffic lets a turn go once it has waited for 5 s. */
  readonly hasGaps?: boolean;
  readonly runS?: number;
}

/** Returns the longest wait of a turning vehicle, and the stages that ran. */
const run = ({ stages, arrivalsS, through, hasGaps = false, runS = 480 }: Site) => {
  const ids = [...new Set(stages.flatMap((stage) => stage.match(/\w+/g) ?? []))];
  const groups = ids.map((id) =>
    vehicles(id, { skipWhenEmpty: true, maxGreenS: 45, ...(MAIN.includes(`${id}+`) && through) }),
  );
  const bench = new TestBench(
    fromStages(
      groups,
      { stages, extra: ['main+left'] },
      { control: 'actuated', yields: [['left', 'oncoming']] },
    ),
  );
  bench.startNode();
  bench.connect();
  const queues = new Map(ids.map((id): [string, number[]] => [id, []]));
  let longestWaitS = 0;
  for (let second = 1; second <= runS; second += 1) {
    bench.advance(1000);
    const readings = [...queues].flatMap(([group, queue]) => {
      const lamp = bench.driver.lamps()[group];
      const waitedS = second - (queue[0] ?? second);
      const isMoving = lamp === 'green' || (lamp === 'greenPermissive' && hasGaps && waitedS > 5);
      if (group === 'left') longestWaitS = Math.max(longestWaitS, waitedS);
      if (isMoving && second % HEADWAY_S === 0) queue.shift();
      if (second % (arrivalsS[group] ?? Infinity) === 0) queue.push(second);
      return queue.slice(0, 8).map(
        (arrivedS, k): VehicleReading => ({
          kind: 'vehicle',
          lane: `${group}_0`,
          group,
          vehicle: `${group} ${arrivedS}`,
          place: 'approach',
          distanceM: 1 + k * SPACING_M,
          speedMps: isMoving ? 5 : 0,
        }),
      );
    });
    bench.send({ type: 'sensors.read', sensing: 'vehicles', stepS: 1, readings });
  }
  expect([...bench.faults, ...bench.checker.verdict().unsafe]).toEqual([]);
  return { longestWaitS, stages: bench.stages.map(({ stage }) => stage) };
};

const SATURATED = { main: 2, oncoming: 2, side: 2, other: 2, left: 24 };

test.each([
  [
    'a leading arrow before a main street on recall',
    { stages: ['left', MAIN, 'side', 'other'], through: { recall: 'maximum' } },
  ],
  [
    'a leading arrow, although a vehicle of the main street is overdue in every cycle',
    { stages: ['left', MAIN, 'side', 'other', 'third'], arrivalsS: { ...SATURATED, third: 2 } },
  ],
  ['a lagging arrow', { stages: [MAIN, 'main+left', 'side'] }],
  ['an arrow where nobody else calls', { stages: [MAIN, 'main+left'] }],
] satisfies [string, Partial<Site>][])('the whole queue of a turn leaves on %s', (_, site) => {
  expect(run({ arrivalsS: SATURATED, ...site }).longestWaitS).toBeLessThan(180);
});

test('the main street rests in green while the turns find gaps', () => {
  const { stages } = run({
    stages: [MAIN, 'left'],
    arrivalsS: { left: 24 },
    hasGaps: true,
    runS: 150,
  });
  expect(stages).toEqual([MAIN]);
});

test('an arrow for which nobody waits is skipped', () => {
  const { stages } = run({
    stages: [MAIN, 'main+left', 'side'],
    arrivalsS: { main: 2, side: 2 },
    runS: 150,
  });
  expect(new Set(stages)).toEqual(new Set([MAIN, 'side']));
});

const withOverlap = fromStages(
  [vehicles('main', { recall: 'minimum' }), ...['right', 'side', 'left'].map((id) => vehicles(id))],
  { stages: ['main+(right)', 'side+right', 'left'], extra: ['main+right'] },
);

/** Decides after 10 s of the side street's green. Each named group has a vehicle at its stop line. */
const decide = (waitsS: Record<string, number>, overdue: string[] = []) => {
  const lanes = Object.entries(waitsS).map(([lane, waitedS]) => ({
    lane,
    vehicles: [{ groups: [lane], etaS: 0, waitedS }],
  }));
  const stage = { id: 'side+right', green: ['side', 'right'] };
  const expected = traffic([], [], { lanes, overdue });
  const view = { intersection: withOverlap, stage, expected, walks: [] };
  return chooseActuatedStage(view, () => 10_000).stage?.id;
};

test('the arrow of an unopposed turn ends with the green that it accompanies', () => {
  expect(decide({ left: 5, right: 0, side: 0 })).toBeUndefined();
  expect(decide({ left: 5, right: 0 })).toBe('left');
});

test('a recall cuts a green short only after the long wait of a vehicle', () => {
  expect(decide({ side: 0, main: 91 }, ['main'])).toBeUndefined();
  expect(decide({ side: 0, main: 121 }, ['main'])).toBe('main+(right)');
});
