/**
 * Runs a generated joined light with the real lamp driver, random traffic and a waiting limit 5 to
 * 30 % above the longest wait of the file's order. The seed also selects the control mode.
 */
import { roundToMs } from '../../../../protocol/arithmetic.ts';
import { isFlashing } from '../../../../protocol/cabinet/lamp.ts';
import { checkIntersection, checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Control, Intersection } from '../../../../protocol/district/district.ts';
import type { Fact } from '../../../../protocol/district/events/event.ts';
import { createWaitingLimitChecker } from '../../../../protocol/district/journal/waiting-limit-checker.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import type { Random } from '../../any-intersection.ts';
import {
  drawDeaths,
  HALF_HOUR_MS,
  withoutDeadDetectors,
  withSkippedGroups,
} from './dying-detectors.ts';
import { computeConfiguredWaitS, randomJoinedLight, runMinimumCycles } from './joined-light.ts';
import { between } from './random-intersection.ts';
import type { Second } from './random-run.ts';
import { RandomTraffic } from './random-traffic.ts';
import { findMissingService } from './rules-service.ts';

const CONTROLS: readonly Control[] = ['fixed', 'coordinated', 'actuated', 'adaptive'];
/** The length of a run after the start-up all-red, in multiples of the waiting limit. */
const LIMITS = 2.2;
const START_UP_S_MAX = 190;
/** The share of runs with dead detectors that last until a silent death must have been noticed. */
const LONG_SHARE = 0.25;

/** Returns the greens of the file's order, and the start of each stage in a settled cycle. */
const settleCycle = (intersection: Intersection) => {
  const greens = runMinimumCycles(intersection, 5);
  const startOf = (k: number, cycle: number) => greens.get(`g${k}`)?.[cycle]?.fromS ?? 0;
  const startsS = [...intersection.stages.map((_, k) => startOf(k, 2)), startOf(0, 3)];
  const splits = intersection.stages.map(({ id }, k) => ({
    stage: id,
    splitS: (startsS[k + 1] ?? 0) - (startsS[k] ?? 0),
  }));
  return { greens, splits, originS: startOf(0, 2), cycleS: startOf(0, 3) - startOf(0, 2) };
};

/** Returns a valid plan of the file's order whose cycle is within the limit, if there is one. */
const drawPlan = (random: Random, intersection: Intersection): Plan | undefined => {
  const { maxWaitS = 0 } = intersection;
  const settled = settleCycle(intersection);
  const factor = between(random, 0.9, 1) * (maxWaitS / settled.cycleS);
  const splits = settled.splits.map(({ stage, splitS }) => ({
    stage,
    splitS: Math.max(1, Math.floor(factor * splitS)),
  }));
  const cycleS = splits.reduce((sum, { splitS }) => sum + splitS, 0);
  const offsetS = Math.floor(random() * cycleS);
  const planned = { id: 'x', offsetS, splits, ...(random() < 0.5 && { coordinated: ['g0'] }) };
  const plan = { id: 'p', cycleS, intersections: [planned] };
  const isValid = cycleS <= Math.min(maxWaitS, 600) && checkPlan(plan, [intersection]).length === 0;
  return isValid ? plan : undefined;
};

/** Adds a program whose timetable is the file's order, stretched to the limit, if that is valid. */
const withProgram = (intersection: Intersection): Intersection => {
  const { greens, splits, originS, cycleS } = settleCycle(intersection);
  const factor = (intersection.maxWaitS ?? 0) / cycleS;
  const stretchS = (seconds: number) => roundToMs(factor * seconds);
  const rowsOf = (id: string) =>
    (greens.get(id) ?? [])
      .filter(({ fromS }) => fromS >= originS && fromS < originS + cycleS - 0.001)
      .map(({ fromS, untilS }) => ({
        fromS: stretchS(fromS - originS),
        untilS: stretchS(untilS - originS),
      }));
  const timetable = {
    cycleS: stretchS(cycleS),
    greens: Object.fromEntries(intersection.groups.map(({ id }) => [id, rowsOf(id)])),
  };
  const steps = splits.map(({ stage, splitS }) => ({
    stage,
    greenS: Math.max(1, stretchS(splitS)),
  }));
  const programmed = { ...intersection, programs: [{ id: '0', offsetS: 0, steps, timetable }] };
  const servesAll = Object.values(timetable.greens).every((rows) => rows.length > 0);
  return servesAll && checkIntersection(programmed).length === 0 ? programmed : intersection;
};

export const drawSite = (seed: number) => {
  const random = seeded(seed);
  const layout = randomJoinedLight(random);
  const maxWaitS = Math.ceil(
    Math.max(10, computeConfiguredWaitS(layout) * (1.05 + 0.25 * random())),
  );
  const limited = { ...layout, maxWaitS, control: CONTROLS[seed % 4] as Control };
  const intersection = random() < 0.3 ? { ...withProgram(limited), maxWaitS } : limited;
  return { random, intersection, plan: drawPlan(random, intersection) };
};

/** Returns what went wrong, and the control modes in which stages ran. */
export const runJoinedLight = (seed: number, { hasDeadDetectors = false } = {}) => {
  const { random, intersection: drawn, plan } = drawSite(seed);
  const { maxWaitS } = drawn;
  const intersection = hasDeadDetectors ? withSkippedGroups(random, drawn) : drawn;
  const deaths = drawDeaths(random, intersection);
  const extraMs = hasDeadDetectors && random() < LONG_SHARE ? HALF_HOUR_MS + 2000 * maxWaitS : 0;
  const frames: Frame[] = [];
  const cabinet = new TestBench(intersection);
  const traffic = new RandomTraffic(random, intersection);
  const hasSensors = intersection.control !== 'fixed';
  cabinet.startNode({ plan: plan ?? null });
  cabinet.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 1, term: 1, isOwn: false });
  cabinet.connect();
  const seconds: Second[] = [];
  const endMs = () =>
    (cabinet.stages[0]?.atMs ?? START_UP_S_MAX * 1000) + LIMITS * maxWaitS * 1000 + extraMs;
  while (cabinet.clock.now() < endMs() && cabinet.faults.length === 0) {
    cabinet.advance(1000);
    const { frame, pressed, queued } = traffic.step(cabinet.driver.lamps());
    const atMs = cabinet.clock.now();
    const dead = deaths.filter((death) => death.atMs <= atMs);
    const event = { type: 'sensors.read', ...withoutDeadDetectors(frame, dead) } as const;
    if (hasSensors) cabinet.send(event);
    if (hasSensors && hasDeadDetectors) frames.push({ atMs, event });
    for (const group of pressed)
      cabinet.send({ type: 'lamps.input', input: 'call', group, active: true });
    // Behind a dead detector, somebody may always wait. A silent death may go unnoticed for a while.
    const detected = queued.filter((id) => !dead.some(({ group }) => group === id));
    const presumed = dead
      .filter((one) => one.atMs === 0 || one.isReported || atMs >= one.atMs + HALF_HOUR_MS)
      .map(({ group }) => group);
    const called = [...pressed, ...presumed, ...(hasSensors ? detected : [])];
    seconds.push({ atMs, called, isOutOfService: false, hasManualStage: false, preempted: [] });
  }
  const failures = [
    ...checkIntersection(intersection).map(({ message }) => `invalid file: ${message}`),
    ...cabinet.refusals,
    ...cabinet.faults,
    ...(cabinet.stages.length > 0 ? [] : ['no stage has started']),
    ...cabinet.changes.flatMap(({ atMs, lamps }) =>
      Object.values(lamps).some(isFlashing) ? `flashes at ${atMs} ms` : [],
    ),
    ...[...cabinet.checker.verdict().unsafe, ...checkWaits(intersection, cabinet, frames)].map(
      ({ message }) => message,
    ),
    ...findMissingService({ intersection, plans: [], cabinet, seconds, hasLateTimers: false }),
  ];
  return { failures, modes: cabinet.stages.map(({ mode }) => mode) };
};

interface Frame {
  readonly atMs: number;
  readonly event: Fact;
}

/** Applies the checker of journals, which covers the groups that are served without a call. */
const checkWaits = (
  intersection: Intersection,
  { changes, stages, clock, driver }: TestBench,
  frames: readonly Frame[],
) => {
  const checker = createWaitingLimitChecker([intersection]);
  const started = { type: 'phases.changed', stage: '', mode: 'fixed', greenS: 0 } as const;
  checker.seeEvent('n1', started, stages[0]?.atMs ?? 0);
  return [...changes, ...frames, { atMs: clock.now(), lamps: driver.lamps() }]
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap((one) =>
      'event' in one
        ? checker.seeEvent('n1', one.event, one.atMs)
        : checker.seeLamps({ t: one.atMs, intersection: intersection.id, lamps: one.lamps }),
    );
};
