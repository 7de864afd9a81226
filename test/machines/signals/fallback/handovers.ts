/** Layouts for the tests of handovers, and a judge of what their lamps have shown. */
import { readFileSync } from 'node:fs';
import type { Description } from '../../../../formats/intersection-design/description.ts';
import { designIntersection } from '../../../../formats/intersection-design/design.ts';
import { importUtdf } from '../../../../formats/synchro/import/import-utdf.ts';
import { STRETCHING_NAME } from '../../../../machines/district/commands/plan-ids.ts';
import { fallbackCycleOf } from '../../../../machines/signals/fallback/fallback-cycle.ts';
import {
  assemblePlan,
  existingTimingOf,
  plannedProgramOf,
  type SignalTiming,
} from '../../../../machines/signals/signal-control/plans/existing-timing.ts';
import { assert } from '../../../../protocol/assert.ts';
import { isGreen, isOutOfService, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Control, Intersection } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { type District, withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { readDistrict } from '../../../../runtime/district/files/district-file.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import {
  findBrokenRules,
  formatTime,
  type LampChange,
  listAllReds,
  listGreens,
} from '../../../../simulation/timing-check/rules-oracle.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';

export interface Layout {
  readonly district: District;
  readonly intersection: Intersection;
  readonly plan: Plan | null;
  readonly cycleMs: number;
}

/** The waiting limit leaves this much room beyond the cycle, so that one skipped stage breaks it. */
const WAIT_SLACK_S = 15;

const createLayout = (source: District, control?: Control): Layout => {
  const first = { ...(source.intersections[0] as Intersection), ...(control && { control }) };
  const plans = source.plans.slice(0, 1).map((plan) => ({
    ...plan,
    intersections: plan.intersections.filter(({ id }) => id === first.id),
  }));
  const plan = plans[0] ?? null;
  const cycleMs = fallbackCycleOf(first, plan)?.cycleMs ?? 0;
  const intersection = { ...first, maxWaitS: Math.ceil(cycleMs / 1000) + WAIT_SLACK_S };
  const district = { ...source, expect: 1, intersections: [intersection], links: [], plans };
  return { district, intersection, plan, cycleMs };
};

const importSignal = () =>
  withDefaults(
    importUtdf(readFileSync('test/machines/signals/fallback/signal.csv', 'utf8'), {
      name: 'signal',
    }).district,
  );
const design = (description: Description) => designIntersection(description).district;

/** Lengthens the longest stage of the existing program, as automatic retiming does. */
const withStretchedPlan = (source: District): District => {
  const first = source.intersections[0] as Intersection;
  // With a group on call, a plan would run stage by stage.
  const intersection = { ...first, groups: first.groups.map(({ onCall: _, ...group }) => group) };
  const existing = existingTimingOf(intersection) as SignalTiming;
  const longestS = Math.max(...existing.splits.map(({ splitS }) => splitS));
  const longest = existing.splits.find(({ splitS }) => splitS === longestS);
  const splits = existing.splits.map((one) =>
    one === longest ? { ...one, splitS: longestS + 15 } : one,
  );
  const timing = { ...existing, cycleS: existing.cycleS + 15, offsetS: 7, splits };
  const plan = assemblePlan(`${STRETCHING_NAME}.t1.2`, [timing]);
  assert(plannedProgramOf(intersection, plan), 'the plan must stretch the timetable');
  return { ...source, intersections: [intersection], plans: [plan] };
};

export const LAYOUTS = {
  'a timetable that the leader has stretched': () =>
    createLayout(withStretchedPlan(importSignal())),
  'a dual-ring signal under a plan': () => createLayout(importSignal()),
  'a timetable with long pedestrian clearances': () => createLayout(importSignal(), 'fixed'),
  'an arterial junction under a plan': () => createLayout(readDistrict('districts/arterial.json')),
  'a German crossroads in free operation': () =>
    createLayout(
      design({ layout: 'crossroads', country: 'DE', lanes: 'l/sr', crossings: 'all', speed: '50' }),
    ),
  'a British T-junction in free operation': () =>
    createLayout(design({ layout: 't-junction', country: 'GB', crossings: 'all' })),
};

export const OUTAGES = ['kill', 'stop', 'hang'] as const;
export type Outage = (typeof OUTAGES)[number];

/** Durations from a restart within one green to more than a cycle. Their number is prime. */
const OUTAGES_MS = [300, 2_000, 5_500, 13_000, 29_000, 48_000, 131_000];
export const pickOutageMs = (k: number): number => OUTAGES_MS[k % OUTAGES_MS.length] ?? 0;

/** Returns readings with a queue that comes and goes at random at each vehicle signal. */
const createTraffic = ({ groups }: Intersection, seed: number) => {
  const { pick } = createRandom(seed, 'traffic');
  const queues = new Map<string, number>();
  return (lamps: Lamps) =>
    groups
      .filter(({ kind }) => kind !== 'pedestrian')
      .map(({ id, movements }) => {
        const change = isGreen(lamps[id]) ? pick([0, 0, -1]) : pick([0, 0, 0, 0, 0, 0, 0, 1]);
        const vehicles = Math.max(0, Math.min(8, (queues.get(id) ?? 0) + change));
        queues.set(id, vehicles);
        const lanes = [movements?.[0]?.from ?? `${id}_0`];
        const queue = isGreen(lamps[id]) ? 0 : vehicles;
        return { kind: 'lane' as const, nearM: 0, farM: 60, lanes, groups: [id], vehicles, queue };
      });
};

/** Runs the stage controller and the lamp driver of a layout. With a seed, it has traffic. */
export const startBench = ({ intersection, plan }: Layout, trafficSeed?: number) => {
  const bench = new TestBench(intersection, () => 0);
  const { clock } = bench;
  const start = () => {
    bench.startNode({ plan, hasFallback: true });
    bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 1, term: 1, isOwn: false });
    bench.connect();
  };
  start();
  if (trafficSeed !== undefined) {
    const read = createTraffic(intersection, trafficSeed);
    const sense = () => {
      const readings = read(bench.driver.lamps());
      bench.send({ type: 'sensors.read', sensing: 'lanes', stepS: 1, readings });
      clock.setTimeout(sense, 1000);
    };
    sense();
  }
  const runFor = (ms: number) => clock.run(clock.now() + ms);
  const interrupt = (outage: Outage, forMs: number) => {
    if (outage === 'hang') bench.stallNode();
    else if (outage === 'stop') bench.stopNode();
    else bench.crashNode();
    runFor(forMs);
    if (outage === 'hang') bench.resumeNode();
    else start();
  };
  return { bench, runFor, interrupt };
};

const ALL_RED_EXCESS_MS = 5_000;

/** Describes every broken timing rule, flash, long all-red and wait beyond the limit. */
export const judgeLamps = (intersection: Intersection, all: readonly LampChange[]): string[] => {
  const changes = all.slice(all.findIndex(({ lamps }) => Object.values(lamps).some(isGreen)) - 2);
  const limitMs = ((intersection.maxWaitS ?? 0) + 1) * 1000;
  const endMs = changes.at(-1)?.atMs ?? 0;
  const waits = intersection.groups
    .filter(({ onCall }) => !onCall)
    .flatMap(({ id }) =>
      listGreens(changes, id).flatMap(({ untilMs }, k, greens) => {
        const waitMs = (greens[k + 1]?.fromMs ?? endMs) - untilMs;
        return waitMs > limitMs
          ? `${id} waits ${formatTime(waitMs)} from ${formatTime(untilMs)}`
          : [];
      }),
    );
  return [
    ...findBrokenRules(intersection, all, { toleranceMs: 5, allowsAcceptedTraps: true }),
    ...changes
      .slice(2)
      .filter(({ lamps }) => Object.values(lamps).some(isOutOfService))
      .map(({ atMs }) => `flash at ${formatTime(atMs)}`),
    ...listAllReds(intersection, all)
      .filter(({ excessMs }) => excessMs > ALL_RED_EXCESS_MS)
      .map(
        ({ fromMs, excessMs }) =>
          `all-red from ${formatTime(fromMs)}: ${formatTime(excessMs)} too long`,
      ),
    ...waits,
  ];
};

/** Lists the ends of the vehicle greens that differ from those of the undisturbed cycle. */
export const findUncoordinated = (
  { intersection, plan, cycleMs }: Layout,
  changes: readonly LampChange[],
  { fromMs, originMs }: { readonly fromMs: number; readonly originMs: number },
): string[] => {
  const { timelines = {} } = fallbackCycleOf(intersection, plan) ?? {};
  const isPlanned = (id: string, atMs: number) =>
    timelines[id]?.some(({ lamp, untilMs }) => {
      const cycles = (atMs - originMs - untilMs) / cycleMs;
      return isGreen(lamp) && Math.abs(cycles - Math.round(cycles)) * cycleMs < 300;
    });
  return intersection.groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .flatMap(({ id }) => {
      const endsMs = listGreens(changes, id)
        .map(({ untilMs }) => untilMs)
        .filter((atMs) => atMs >= fromMs && Number.isFinite(atMs));
      if (endsMs.length === 0) return `${id} has no green`;
      return endsMs.flatMap((atMs) =>
        isPlanned(id, atMs) ? [] : `${id} ends at ${formatTime(atMs)}`,
      );
    });
};

/** Interrupts the node at every `stepS` of the cycle, each time in a new run, and lists the problems. */
export const sweepCycle = (layout: Layout, outage: Outage, stepS: number): string[] => {
  const { cycleMs, plan } = layout;
  // Without this field, the signals are coordinated from their first green.
  const { stageAfterFlash: _, ...intersection } = layout.intersection;
  return Array.from({ length: Math.ceil(cycleMs / 1000 / stepS) }, (_, k) => {
    const { bench, runFor, interrupt } = startBench({ ...layout, intersection });
    runFor(30_000 + cycleMs + k * stepS * 1000);
    interrupt(outage, pickOutageMs(k + 2 * OUTAGES.indexOf(outage)));
    const fromMs = bench.clock.now() + 3 * cycleMs;
    runFor(plan ? 4 * cycleMs + 1000 : 2 * cycleMs);
    const late = plan ? findUncoordinated(layout, bench.changes, { fromMs, originMs: 0 }) : [];
    return [...listProblems(layout, bench), ...late].map((text) => `at ${k * stepS} s: ${text}`);
  }).flat();
};

/** Adds what the lamp driver has reported or refused, and whether the node is back in control. */
export const listProblems = ({ intersection }: Layout, bench: TestBench): string[] => [
  ...bench.faults,
  ...bench.checker.verdict().unsafe.map(({ message }) => message),
  ...judgeLamps(intersection, bench.changes),
  ...(bench.driver.status().fallback === 'armed' ? [] : ['the node is not in control']),
];
