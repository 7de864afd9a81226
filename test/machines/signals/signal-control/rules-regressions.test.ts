/** Small fixtures for the faults that `rules-properties.ci.test.ts` has found. */
import { describe, expect, test } from 'vitest';
import {
  cancelChangesAfter,
  createGreenTimes,
  lastGreenOf,
  postponeStarts,
} from '../../../../machines/signals/intersection-model/green-times.ts';
import { buildSequence } from '../../../../machines/signals/intersection-model/stage-sequence.ts';
import { transition } from '../../../../machines/signals/intersection-model/transition.ts';
import { endWalksAtMinimum } from '../../../../machines/signals/intersection-model/walks.ts';
import { ownProgramOf } from '../../../../machines/signals/signal-control/plans/own-program.ts';
import { nextProgramGreen } from '../../../../machines/signals/signal-control/plans/program-run.ts';
import type { Call } from '../../../../machines/signals/signal-control/stages/preemption-calls.ts';
import { preempt } from '../../../../machines/signals/signal-control/stages/preemption-stage.ts';
import { withoutUncalled } from '../../../../machines/signals/signal-control/stages/stage-change.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { firstGreenOf, greenAfter } from '../intersection-model/greens.ts';
import { crossing, fromStages, runSignals, vehicles } from './dual-ring.ts';

const stageOf = ({ stages }: Intersection, id: string) =>
  stages.find((stage) => stage.id === id) as Stage;

const twoStages = (a: Partial<Group> = {}, rest: Partial<Intersection> = {}) =>
  fromStages([vehicles('a', a), vehicles('b')], { stages: ['a', 'b'] }, rest);

test('the first green after start-up has its whole red-amber', () => {
  const run = runSignals(twoStages({ redAmberS: 2, redClearanceS: 6 }), { seconds: 20 });
  const [[fromS, untilS] = [0, 0]] = run.periodsOf('a', (lamp) => lamp === 'redAmber');
  expect(untilS - fromS).toBeCloseTo(2);
});

test.each(['actuated', 'adaptive'] as const)(
  'a detected vehicle calls a group that is served on call under %s control',
  (control) => {
    const traffic = (second: number) => (second < 60 ? ['b'] : ['a']);
    const run = runSignals(twoStages({ onCall: true }, { control }), { traffic, seconds: 80 });
    expect(run.history.at(-1)?.lamps).toEqual({ a: 'green', b: 'red' });
  },
);

test('a crossing without a push button is served within the waiting limit', () => {
  const intersection = fromStages(
    [vehicles('a'), crossing('p')],
    { stages: ['a', 'p'] },
    { control: 'actuated', maxWaitS: 60 },
  );
  const run = runSignals(intersection, { traffic: () => ['a'], seconds: 100 });
  expect(run.periodsOf('p')).toHaveLength(1);
});

test('a group with skipWhenEmpty keeps the waiting limit without sensors', () => {
  const intersection = twoStages({ skipWhenEmpty: true }, { maxWaitS: 60 });
  const plan = { offsetS: 0, splits: [{ stage: 'b', splitS: 30 }] };
  expect(runSignals(intersection, { plan, seconds: 100 }).periodsOf('a')).toHaveLength(1);
});

describe('a lamp sequence', () => {
  const intersection = twoStages();
  const [a, b] = intersection.stages as [Stage, Stage];
  const current = firstGreenOf(intersection, { stage: a, fromMs: 10_000, untilMs: 20_000 });

  test('keeps the current green if several changes are sent together', () => {
    const next = [b, a, b, a].reduce(
      (green, stage) => greenAfter(intersection, green, { stage, greenMs: 6000 }),
      current,
    );
    const { timelines } = buildSequence(intersection, { current, next });
    expect(timelines['a']).toContainEqual({ lamp: 'green', untilMs: 20_000 });
  });

  test('states the start of a green that a late driver may not have lit yet', () => {
    const { timelines } = buildSequence(intersection, { current, next: current });
    expect(timelines['a']?.[0]).toEqual({ lamp: 'red', untilMs: 10_000 });
  });
});

test('a program completes the minimum green of a stage that ran out of sequence', () => {
  const greens = { a: [{ fromS: 0, untilS: 20 }], b: [{ fromS: 24, untilS: 44 }] };
  const steps = [{ stage: 'a', greenS: 20 }];
  const programs = [{ id: 'p', offsetS: 0, steps, timetable: { cycleS: 48, greens } }];
  const intersection = twoStages({}, { control: 'fixed', programs });
  const stage = stageOf(intersection, 'a');
  const current = firstGreenOf(intersection, { stage, fromMs: 10_000, untilMs: 11_000 });
  const program = ownProgramOf(intersection);
  const run = { intersection, offsetMs: null, current, fromMs: 11_000 };
  const next = program && nextProgramGreen({ ...run, program });
  expect(next?.times['a']?.[0]?.untilMs).toBe(15_000);
});

test('a preemption that prolongs a walk removes the earlier end from the current green', () => {
  const intersection = fromStages(
    [vehicles('a', { minGreenS: 30 }), vehicles('b'), crossing('p')],
    {
      stages: ['a+p', 'b'],
    },
  );
  const stage = stageOf(intersection, 'a+p');
  const green = firstGreenOf(intersection, { stage, fromMs: 0, untilMs: 40_000 });
  const current = { ...green, times: endWalksAtMinimum(intersection, green, 0) };
  const call: Call = {
    id: 'c',
    kind: 'local',
    group: 'b',
    rank: 10,
    fromMs: 1000,
    untilMs: null,
    adjustedGreenStartMs: null,
  };
  const state = { intersection, plan: null, offsetMs: null, current, calls: [call], walks: [] };
  const decided = preempt(state, call, 1000);
  expect(lastGreenOf(decided.next.times, 'p')?.untilMs).toBe(15_200);
  expect(lastGreenOf(decided.current.times, 'p')?.untilMs).toBeNull();
});

describe('a permissive turn without a flashing yellow arrow', () => {
  const MAIN = 'through+oncoming+(left)';
  const junction = (changes: Record<string, Partial<Group>>) => {
    const moving = (direction: string) => ({
      movements: [{ link: 0, from: 'north_0', to: 'south', direction }],
    });
    const groups = [
      vehicles('through', { ...moving('s'), ...changes['through'] }),
      vehicles('left', { ...moving('l'), ...changes['left'] }),
      vehicles('oncoming', changes['oncoming']),
      vehicles('side'),
      vehicles('otherLeft'),
    ];
    const pairs: [string, string][] = [['left', 'oncoming']];
    const stages = [MAIN, 'side', 'left+otherLeft', 'through+left'];
    return fromStages(groups, { stages }, { yields: pairs, opposing: pairs });
  };
  const changeTo = (intersection: Intersection, id: string, atMs: number) => {
    const times = createGreenTimes(intersection, stageOf(intersection, MAIN));
    return transition(intersection, times, stageOf(intersection, id), { atMs }).times;
  };
  const startAt10 = (intersection: Intersection) =>
    firstGreenOf(intersection, { stage: stageOf(intersection, MAIN), fromMs: 10_000, untilMs: 0 });

  test('keeps its through signal from turning red until its minimum green ends', () => {
    const intersection = junction({ left: { minGreenS: 20 }, through: { redClearanceS: 9 } });
    const times = changeTo(intersection, 'side', 6000);
    expect([times['left']?.[0]?.untilMs, times['through']?.[0]?.untilMs]).toEqual([20_000, 17_000]);
  });

  test('ends if its through signal turns red before its protected green can start', () => {
    const intersection = junction({
      through: { redClearanceS: 9 },
      oncoming: { minGreenS: 15, redClearanceS: 0 },
    });
    const times = changeTo(intersection, 'left+otherLeft', 6000);
    const [turnMs = 0, throughMs = 0] = ['left', 'through'].map(
      (id) => times[id]?.[0]?.untilMs ?? 0,
    );
    expect(turnMs).toBeLessThanOrEqual(throughMs + 3000);
  });

  test('keeps its end when a preemption arrives during the amber of its through signal', () => {
    const intersection = junction({ left: { minGreenS: 20 }, through: { redClearanceS: 9 } });
    const times = cancelChangesAfter(intersection, changeTo(intersection, 'side', 6000), 18_000);
    expect(lastGreenOf(times, 'left')?.untilMs).toBe(20_000);
  });

  test('shows red-amber only once the start of its through signal cannot be cancelled', () => {
    const intersection = junction({ left: { redAmberS: 2 } });
    expect(lastGreenOf(startAt10(intersection).times, 'left')?.fromMs).toBe(12_000);
  });

  test('keeps its through signal from being postponed past its own start', () => {
    const intersection = junction({ through: { redAmberS: 2 } });
    const { times } = startAt10(intersection);
    expect(postponeStarts(intersection, times, { atMs: 7500, untilMs: 8700 })).toBe(times);
  });

  test('gets its protected green on time, although a vehicle is inside the intersection', () => {
    const intersection = junction({ oncoming: { redClearanceS: 0 } });
    const times = changeTo(intersection, 'left+otherLeft', 6000);
    const postponed = postponeStarts(intersection, times, { atMs: 8500, untilMs: 9700 });
    expect(lastGreenOf(postponed, 'left')).toMatchObject({ lamp: 'green', fromMs: 9000 });
  });

  test('does not follow its protected green before its through signal is green', () => {
    const intersection = junction({});
    const times = createGreenTimes(intersection, stageOf(intersection, 'left+otherLeft'));
    const wanted = { id: 'w', green: ['through'], permissive: ['left'] };
    const after = transition(intersection, times, wanted, { atMs: 6000 }).times;
    expect(lastGreenOf(after, 'left')).toMatchObject({ lamp: 'greenPermissive', fromMs: 10_000 });
  });

  test('runs its through signal even if that has no call', () => {
    const intersection = junction({ through: { onCall: true } });
    const stage = stageOf(intersection, MAIN);
    expect(withoutUncalled({ intersection, walks: [] }, stage)).toBe(stage);
  });
});
