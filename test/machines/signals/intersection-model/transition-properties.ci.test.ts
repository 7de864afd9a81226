/**
 * Property tests of `transition`. Random intersections change between random stages at random
 * times, often before the previous change is complete. No rule may be broken, and no green may
 * start later than a rule demands.
 */
import { describe, expect, test } from 'vitest';
import {
  cancelChangesAfter,
  createGreenTimes,
  type GreenTimes,
  lampIn,
  lastGreenOf,
  mapGreenTimes,
  openGreenOf,
} from '../../../../machines/signals/intersection-model/green-times.ts';
import { buildTimelines } from '../../../../machines/signals/intersection-model/timelines.ts';
import {
  type TransitionOptions,
  transition,
} from '../../../../machines/signals/intersection-model/transition.ts';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import {
  adjacentPairsOf,
  hasPair,
  opposingPairsOf,
} from '../../../../protocol/district/signal-rules.ts';
import {
  findBrokenRules,
  formatTime,
  type LampChange,
  requiredIntergreenMs,
} from '../../../../simulation/timing-check/rules-oracle.ts';
import { sized } from '../../../size.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { pick, type Random } from '../../any-intersection.ts';
import { randomIntersection } from '../signal-control/random-intersection.ts';

const SEEDS = sized(25, 500);
const CHANGES = 16;
const FAR_MS = 10_000_000;
const ROUNDING_MS = 1;

interface Step {
  readonly atMs: number;
  readonly wanted: Stage;
  readonly before: GreenTimes;
  readonly after: GreenTimes;
}

interface Scenario {
  /** True if a change may begin before the previous one is complete. */
  readonly overlaps?: boolean;
  /** True if a change first cancels what road users have not yet seen, as a preemption does. */
  readonly cancels?: boolean;
  /** True if the new stage has a planned start. */
  readonly isPlanned?: boolean;
}

const runChanges = (random: Random, intersection: Intersection, scenario: Scenario): Step[] => {
  const stages = [...intersection.stages, ...(intersection.adaptiveStages ?? [])];
  const anyMs = (maxMs: number) => Math.round(random() ** 2 * maxMs);
  let times = createGreenTimes(intersection);
  let atMs = 1000;
  return Array.from({ length: CHANGES }, (): Step => {
    const wanted = pick(random, stages);
    const before = scenario.cancels ? cancelChangesAfter(intersection, times, atMs) : times;
    const options: TransitionOptions = {
      atMs,
      ...(scenario.isPlanned && { startMs: atMs + anyMs(40_000) }),
    };
    const result = transition(intersection, before, wanted, options);
    const step = { atMs, wanted, before, after: result.times };
    times = result.times;
    const startsMs = Object.values(times).map((greens) => greens.at(-1)?.fromMs ?? 0);
    atMs = (scenario.overlaps ? atMs : Math.max(result.startMs, ...startsMs)) + 1 + anyMs(20_000);
    return step;
  });
};

/** Returns the lamp states that result if the times of each step apply until the next step. */
const showLamps = (intersection: Intersection, steps: readonly Step[]): LampChange[] =>
  steps.flatMap(({ atMs: fromMs, after }, k) => {
    const nextMs = steps[k + 1]?.atMs ?? FAR_MS / 2;
    const closed = mapGreenTimes(after, (greens) =>
      greens.map((green) => ({ ...green, untilMs: green.untilMs ?? FAR_MS })),
    );
    const timelines = Object.entries(
      buildTimelines(intersection, closed, { fromMs, untilMs: 2 * FAR_MS }),
    );
    const edgesMs = timelines.flatMap(([, timeline]) => timeline.map(({ untilMs }) => untilMs));
    return [...new Set([fromMs, ...edgesMs])]
      .filter((atMs) => atMs < nextMs)
      .sort((a, b) => a - b)
      .map((atMs) => ({
        atMs,
        lamps: Object.fromEntries(
          timelines.map(([id, line]) => [
            id,
            line.find((one) => one.untilMs > atMs)?.lamp ?? 'red',
          ]),
        ),
      }));
  });

/** True if `starting` waits for an intergreen after the green of `ending`. */
const isSeparated = (intersection: Intersection, ending: string, starting: string): boolean => {
  const { conflicts, yields, stages, adaptiveStages = [], intergreensS } = intersection;
  const pairs = [...conflicts, ...yields];
  const shareStage = [...stages, ...adaptiveStages].some((stage) =>
    [ending, starting].every((id) => lampIn(stage, id)),
  );
  return (
    hasPair(pairs, ending, starting) ||
    hasPair(pairs, starting, ending) ||
    (intergreensS === undefined && !shareStage)
  );
};

/**
 * Returns the signal groups whose start no rule explains. A start must coincide with the end of an
 * intergreen, minimum red or leading interval, and the green before that must itself have ended as
 * early as it could. While a resting walk clears, a walk may also wait for a vehicle group's start.
 */
const findLateStarts = (intersection: Intersection, { atMs, before, after }: Step): string[] => {
  const { groups, yields } = intersection;
  const isAt = (a: number, b: number) => Math.abs(a - b) <= ROUNDING_MS;
  const earliestEndMs = (group: Group, path: string[]): number => {
    const { id, minGreenS, amberS, flashingGreenS = 0 } = group;
    const last = lastGreenOf(before, id);
    if (!last || last.untilMs !== null) return last?.untilMs ?? 0;
    const oncoming = groups.filter(
      (other) =>
        last.lamp === 'greenPermissive' &&
        hasPair(opposingPairsOf(intersection), id, other.id) &&
        !path.includes(other.id),
    );
    const turns = groups.filter(
      (other) =>
        hasPair(adjacentPairsOf(intersection), other.id, id) &&
        openGreenOf(before, other.id)?.lamp === 'greenPermissive' &&
        !path.includes(other.id),
    );
    const scheduledEndsMs = adjacentPairsOf(intersection)
      .flatMap(([turn, through]) => (through === id && before[turn]) || [])
      .flatMap(({ lamp, untilMs }) => (lamp === 'greenPermissive' && untilMs) || []);
    return Math.max(
      Math.max(atMs, last.fromMs) + flashingGreenS * 1000,
      ...scheduledEndsMs.map((ms) => ms - amberS * 1000),
      last.sinceMs + minGreenS * 1000,
      ...oncoming.map((other) => earliestEndMs(other, [...path, id])),
      ...turns.map((turn) => earliestEndMs(turn, [...path, id]) - amberS * 1000),
    );
  };
  const endsMsOf = (group: Group) =>
    (after[group.id] ?? []).flatMap(({ fromMs, untilMs }) => {
      const wasOpen = openGreenOf(before, group.id)?.fromMs === fromMs;
      return untilMs === null || (wasOpen && untilMs > earliestEndMs(group, [])) ? [] : [untilMs];
    });
  const startMsOf = (id: string) => lastGreenOf(after, id)?.fromMs ?? Number.NEGATIVE_INFINITY;
  const clearedMsOf = (group: Group): number[] => {
    const { id, amberS, minRedS = 1, redAmberS = 0 } = group;
    const others = groups.filter((other) => other !== group);
    return [
      atMs,
      atMs + redAmberS * 1000,
      ...endsMsOf(group).map((ms) => ms + (amberS + minRedS + redAmberS) * 1000),
      ...others
        .filter((other) => isSeparated(intersection, other.id, id))
        .flatMap((other) =>
          endsMsOf(other).map((ms) => ms + requiredIntergreenMs(intersection, other, group)),
        ),
    ];
  };
  const starting = groups.filter(
    ({ id }) => startMsOf(id) > (lastGreenOf(before, id)?.fromMs ?? 0),
  );
  const endsRestingWalk = groups.some(
    ({ id, kind }) => kind === 'pedestrian' && openGreenOf(before, id) && !openGreenOf(after, id),
  );
  const boundsMsOf = (group: Group): number[] => {
    const { id, kind, redAmberS = 0, leadingIntervalS = 0 } = group;
    return [
      ...clearedMsOf(group),
      ...starting
        .filter((other) => endsRestingWalk && kind === 'pedestrian' && other.kind !== 'pedestrian')
        .flatMap((other) => clearedMsOf(other).map((ms) => ms - leadingIntervalS * 1000)),
      ...groups
        .filter((other) => other.kind === 'pedestrian' && hasPair(yields, id, other.id))
        .map((crossing) => startMsOf(crossing.id) + (crossing.leadingIntervalS ?? 0) * 1000),
      ...adjacentPairsOf(intersection)
        .filter(([turn]) => turn === id)
        .map(([, through]) => {
          const throughS = groups.find((one) => one.id === through)?.redAmberS ?? 0;
          return startMsOf(through) + Math.max(0, redAmberS - throughS) * 1000;
        }),
    ];
  };
  return starting
    .filter((group) => !boundsMsOf(group).some((ms) => isAt(ms, startMsOf(group.id))))
    .map(({ id }) => `late start: ${id} at ${formatTime(startMsOf(id))}`);
};

/** Only a flashing yellow arrow may outlast its stage. A walk may already have been served. */
const findWrongLamps = ({ groups }: Intersection, { atMs, wanted, after }: Step): string[] =>
  groups
    .filter(({ id, kind, head }) => {
      const lamp = openGreenOf(after, id)?.lamp;
      if (!greenGroupsOf(wanted).includes(id))
        return (
          lamp !== undefined && !(lamp === 'greenPermissive' && head === 'flashingYellowArrow')
        );
      const isWalking = kind === 'pedestrian' && (lastGreenOf(after, id)?.untilMs ?? 0) > atMs;
      return lamp !== lampIn(wanted, id) && !isWalking;
    })
    .map(({ id }) => `wrong lamp: ${id} after the change at ${formatTime(atMs)}`);

const findFailures = (
  scenario: Scenario,
  check: (intersection: Intersection, steps: readonly Step[]) => string[],
): string[] =>
  Array.from({ length: SEEDS }, (_, seed) => {
    const random = seeded(seed);
    const intersection = randomIntersection(random);
    expect(checkIntersection(intersection)).toEqual([]);
    const [failure] = check(intersection, runChanges(random, intersection, scenario));
    return failure === undefined ? [] : [`seed ${seed}: ${failure}`];
  }).flat();

describe.each<[string, Scenario]>([
  ['one after another', {}],
  ['that overlap', { overlaps: true }],
  ['that replace an unfinished change', { overlaps: true, cancels: true }],
])('random stage changes %s', (_, scenario) => {
  test.each([
    ['as early as possible', false],
    ['at planned times', true],
  ])('break no rule and reach the wanted stage %s', (_, isPlanned) => {
    const failures = findFailures({ ...scenario, isPlanned }, (intersection, steps) => [
      ...findBrokenRules(intersection, showLamps(intersection, steps), {
        toleranceMs: ROUNDING_MS,
        allowsAcceptedTraps: false,
      }),
      ...steps.flatMap((step) => findWrongLamps(intersection, step)),
    ]);
    expect(failures).toEqual([]);
  });

  test('are no longer than the matrix, minimums and ambers demand', () => {
    const failures = findFailures(scenario, (intersection, steps) =>
      steps.flatMap((step) => findLateStarts(intersection, step)),
    );
    expect(failures).toEqual([]);
  });
});
