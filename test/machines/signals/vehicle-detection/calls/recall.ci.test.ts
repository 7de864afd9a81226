/**
 * Tests how the `recall` setting in the district file affects green times. The sensors, the traffic
 * estimator and the stage controller run together.
 */
import { describe, expect, test } from 'vitest';
import { chooseActuatedStage } from '../../../../../machines/signals/signal-control/actuated/actuation.ts';
import { arrivalsMachine } from '../../../../../machines/signals/vehicle-detection/arrivals.ts';
import type { Lamps } from '../../../../../protocol/cabinet/lamp.ts';
import type { VehicleReading } from '../../../../../protocol/cabinet/sensor-readings.ts';
import type {
  Control,
  Group,
  Intersection,
  Stage,
} from '../../../../../protocol/district/district.ts';
import type { FactOf } from '../../../../../protocol/district/events/event.ts';
import { MachineRunner } from '../../../machine-runner.ts';
import { findViolations, SensedIntersection } from '../../signal-control/sensed-intersection.ts';
import { junction, traffic } from '../../signal-control/traffic-estimates.ts';
import { greensOf } from '../../signal-control/two-stage-intersection.ts';

/** Returns the test intersection with the given settings applied to its signal groups. */
const recalling = (of: Readonly<Record<string, Partial<Group>>>): Intersection => ({
  ...junction,
  groups: junction.groups.map((group) => ({ ...group, ...of[group.id] })),
});

/**
 * Creates a vehicle that is stopped at the stop line of `group`, or approaching it during green.
 */
const vehicleAt = (group: string, lamps: Lamps): VehicleReading => ({
  kind: 'vehicle',
  vehicle: `one at ${group}`,
  place: 'approach',
  lane: `${group}_0`,
  group,
  ...(lamps[group] === 'green' ? { distanceM: 20, speedMps: 10 } : { distanceM: 1, speedMps: 0 }),
});

/**
 * Returns the signal groups at which a vehicle is present, given the time in seconds and the lamp
 * states.
 */
type Demand = (second: number, lamps: Lamps) => readonly string[];

/**
 * Runs a closed loop: sensor readings depend on the lamps, and the lamps depend on the readings.
 */
const runClosedLoop = (
  seconds: number,
  {
    control = 'actuated',
    recall = {},
    coming = () => [],
  }: { control?: Control; recall?: Parameters<typeof recalling>[0]; coming?: Demand },
): SensedIntersection => {
  const intersection = recalling(recall);
  const site = new SensedIntersection(control, intersection);
  const arrivals = new MachineRunner(arrivalsMachine, { id: 'n1', intersection, links: [] });
  return site.drive(seconds, (second) => {
    const lamps = site.shown.at(-1)?.lamps ?? {};
    const readings = coming(second, lamps).map((group) => vehicleAt(group, lamps));
    arrivals.pass(1000);
    arrivals.send({ type: 'lamps.shown', lamps });
    arrivals.send({ type: 'sensors.read', sensing: 'vehicles', stepS: 1, readings });
    const emitted = arrivals.emitted.map(({ event }) => event);
    const { at: _, ...expected } = emitted.findLast(
      (event) => event.type === 'arrivals.expected',
    ) as FactOf<'arrivals.expected'>;
    return expected;
  });
};

/** Returns the intervals between the starts of consecutive greens, in seconds. */
const lengthsOf = ({ runner }: SensedIntersection): number[] => {
  const starts = [...new Set(greensOf(runner).map(({ fromMs }) => fromMs))];
  return starts.slice(1).map((fromMs, k) => (fromMs - (starts[k] ?? 0)) / 1000);
};

/** Keeps one vehicle waiting at `group` whenever that signal group is not green. */
const once =
  (group: string, fromS = 0): Demand =>
  (second, lamps) =>
    second >= fromS && lamps[group] !== 'green' ? [group] : [];

const onRecall = (recall: Group['recall']): Partial<Group> => (recall ? { recall } : {});

describe('without recall', () => {
  test('the controller rests in the stage that last had traffic', () => {
    const site = runClosedLoop(60, { coming: (s, lamps) => (s < 20 ? once('b')(s, lamps) : []) });
    expect(site.stages).toEqual(['A', 'B']);
  });
});

describe('a signal group on minimum recall', () => {
  const minimum = onRecall('minimum');

  test('regains green without any vehicle, and the controller rests there', () => {
    const coming: Demand = (s, lamps) => (s < 20 ? once('b')(s, lamps) : []);
    const site = runClosedLoop(60, { recall: { a: minimum }, coming });
    expect(site.stages).toEqual(['A', 'B', 'A']);
    expect(findViolations(site)).toEqual([]);
  });

  test('is served once per cycle, for its minimum green if no vehicle arrives', () => {
    const site = runClosedLoop(90, { recall: { a: minimum, b: minimum } });
    expect(site.stages.length).toBeGreaterThan(8);
    // The expected interval between green starts is 5 s of green, 3 s of amber and one sensor
    // sampling interval.
    for (const seconds of lengthsOf(site)) {
      expect(seconds).toBeGreaterThanOrEqual(8);
      expect(seconds).toBeLessThan(10);
    }
    expect(findViolations(site)).toEqual([]);
  });

  test('extends its green for arriving vehicles like any other signal group', () => {
    const coming: Demand = () => ['a'];
    const [first = 0] = lengthsOf(
      runClosedLoop(90, { recall: { a: minimum, b: minimum }, coming }),
    );
    expect(first).toBeGreaterThan(45);
  });

  test('is also served by the adaptive planner, regardless of other traffic', () => {
    const coming: Demand = () => ['a'];
    const site = runClosedLoop(300, { control: 'adaptive', recall: { b: minimum }, coming });
    expect(site.modes).toContain('adaptive');
    expect(site.stages.filter((stage) => stage === 'B').length).toBeGreaterThanOrEqual(2);
    const skipped = { b: { skipWhenEmpty: true } };
    expect(runClosedLoop(300, { control: 'adaptive', recall: skipped, coming }).stages).toEqual([
      'A',
    ]);
    expect(findViolations(site)).toEqual([]);
  });

  test('can be a pedestrian crossing, which is then served in every cycle without a call', () => {
    const walk = { kind: 'pedestrian' as const };
    // Vehicles keep arriving at signal group `a`, with headways that allow its green to gap out.
    const coming: Demand = (second) => (second % 20 < 10 ? ['a'] : []);
    const walks = (recall: Partial<Group>) => {
      const { stages } = runClosedLoop(80, { recall: { b: { ...walk, ...recall } }, coming });
      return stages.filter((stage) => stage === 'B').length;
    };
    expect(walks(minimum)).toBeGreaterThanOrEqual(3);
    expect(walks({})).toBe(0);
  });

  test('has no effect under fixed-time control', () => {
    const timesOf = (recall: Partial<Group>) =>
      lengthsOf(runClosedLoop(120, { control: 'fixed', recall: { a: recall } }));
    expect(timesOf(minimum)).toEqual(timesOf({}));
  });
});

describe('a signal group on maximum recall', () => {
  const recall = { a: onRecall('maximum') };

  test('holds its green to the maximum while other groups call, even without traffic', () => {
    const site = runClosedLoop(80, { recall, coming: once('b') });
    const [first = 0] = lengthsOf(site);
    // The next green is expected after 50 s of green and 3 s of amber.
    expect(first).toBeCloseTo(53, -1);
    expect(findViolations(site)).toEqual([]);
    const [gapped = 0] = lengthsOf(runClosedLoop(80, { coming: once('b') }));
    expect(gapped).toBeLessThan(10);
  });

  test('is also called during every red', () => {
    expect(runClosedLoop(80, { recall, coming: once('b') }).stages.slice(0, 3)).toEqual([
      'A',
      'B',
      'A',
    ]);
  });

  test('rests in green beyond its maximum while no other group calls', () => {
    expect(runClosedLoop(120, { recall }).stages).toEqual(['A']);
  });

  test('ends its green exactly at the maximum under actuated control, and never gaps out', () => {
    const [stage, other] = junction.stages as [Stage, Stage];
    const view = { intersection: recalling(recall), stage, expected: traffic([], [0]), walks: [] };
    expect(chooseActuatedStage(view, () => 49_900).stage).toBe(null);
    expect(chooseActuatedStage(view, () => 50_000).stage).toBe(other);
    expect(chooseActuatedStage({ ...view, intersection: junction }, () => 5_000).stage).toBe(other);
  });
});
