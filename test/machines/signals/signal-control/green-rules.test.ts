/** The rule that decides an adaptive green gives its name, and the signal forecast uses the same rules. */
import { expect, test } from 'vitest';
import { endWalksAtMinimum } from '../../../../machines/signals/intersection-model/walks.ts';
import type { TrafficView } from '../../../../machines/signals/signal-control/planner/planner-input.ts';
import { rollOutSensorControl } from '../../../../machines/signals/signal-forecast/sensor-rollout.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { crossing, fromStages, vehicles } from './dual-ring.ts';
import { createUpdateAfter, decideAfter, decideUpdate } from './green-decision.ts';
import { traffic } from './traffic-estimates.ts';
import { timing } from './two-stage-intersection.ts';

const movements = [{ link: 0, from: 'main', to: 'out', direction: 's' }];
const intersection = fromStages(
  [
    vehicles('main', { maxGreenS: 30, speedMps: 20, movements }),
    vehicles('side'),
    vehicles('left'),
    crossing('walk', { onCall: true }),
  ],
  { stages: ['main+walk', 'left', 'side'] },
);
const [first] = intersection.stages as [Stage];
const stage = { ...first, green: ['main'] };

const queue = (group: string, length: number, vehicle = {}) => ({
  lane: group,
  isDischarging: group === 'main',
  vehicles: Array.from({ length }, () => ({ groups: [group], etaS: 0, waitedS: 60, ...vehicle })),
});
const side = [0, 1, 2, 3].map((k) => ({ ...queue('side', 12), lane: `side${k}` }));
const gated = [queue('main', 5), ...side];
const dilemma = [queue('main', 1, { etaS: 4, waitedS: 0 }), ...side];
const bus = (group: string) => ({ transit: [{ group, etaS: 2 }] });

const viewOf = (estimate: Partial<TrafficEstimate>, rest: Partial<TrafficView> = {}) => ({
  intersection,
  stage,
  expected: traffic([], [], estimate),
  walks: [],
  ...rest,
});

test.each([
  ['planner', 'holds', 'nobody waits', 15, viewOf({})],
  ['planner', 'side', 'only the side street waits', 15, viewOf({ lanes: side })],
  [
    'minimumGreen',
    'holds',
    'the green has just begun',
    1,
    viewOf({ lanes: side, overdue: ['side'] }),
  ],
  [
    'externalRequest',
    'left',
    'a stage is requested',
    15,
    viewOf({ lanes: gated, requestedStage: 'left' }),
  ],
  ['gatedService', 'holds', 'a queue is leaving', 15, viewOf({ lanes: gated })],
  ['dilemmaZone', 'holds', 'a driver could not stop', 15, viewOf({ lanes: dilemma })],
  ['maximumGreen', 'side', 'a queue outlasts the maximum', 30, viewOf({ lanes: gated })],
  ['maximumGreen', 'side', 'a dilemma outlasts the maximum', 30, viewOf({ lanes: dilemma })],
  [
    'transitPriority',
    'holds',
    'a bus comes at the maximum',
    30,
    viewOf({ lanes: [queue('side', 1)] }, bus('main')),
  ],
  [
    'gatedService',
    'holds',
    'a vehicle has a long wait',
    15,
    viewOf({ lanes: gated, overdue: ['side'] }),
  ],
  [
    'maximumGreen',
    'side',
    'a queue outlasts it in a long wait',
    30,
    viewOf({ lanes: gated, overdue: ['side'] }),
  ],
  [
    'longWait',
    'left',
    'it competes with longer queues',
    15,
    viewOf({ lanes: [queue('left', 1), ...side], overdue: ['left'] }),
  ],
  [
    'longWait',
    'side',
    'it competes with a bus',
    15,
    viewOf({ lanes: side, overdue: ['side'] }, bus('main')),
  ],
  ['freeWalk', 'main+walk', 'only a pedestrian waits', 15, viewOf({}, { walks: ['walk'] })],
])('%s decides (%s) if %s', (rule, result, _, greenS, view) => {
  const decision = decideAfter(greenS, view);
  expect([decision.rule, decision.change?.next.stage.id ?? 'holds']).toEqual([rule, result]);
});

test('transitExtension holds a green that was extended for a bus', () => {
  const update = createUpdateAfter(15, viewOf({ lanes: side }));
  const current = { ...update.current, extendedUntilMs: 20_000 };
  expect(decideUpdate({ ...update, current })).toMatchObject({
    rule: 'transitExtension',
    change: null,
  });
});

test('waitingLimit ends a green although nobody is detected, and a bus holds it', () => {
  const update = createUpdateAfter(175, viewOf({}, bus('main')));
  const { rule, change } = decideUpdate({ ...update, state: { ...update.state, startedMs: 0 } });
  expect([rule, change?.next.stage.id]).toEqual(['waitingLimit', 'side']);
});

test.each([
  ['nobody else waits', {}],
  ['the others wait for a full link', { lanes: side, spillback: ['side'] }],
])('pedestrianRecycle repeats the walk of the current stage if %s', (_, estimate) => {
  const update = createUpdateAfter(25, viewOf(estimate, { stage: first, walks: ['walk'] }));
  const walk = [{ lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: 7000 } as const];
  const current = { ...update.current, times: { ...update.current.times, walk } };
  const { rule, change } = decideUpdate({ ...update, current });
  expect([rule, change?.next.times['walk']?.at(-1)?.fromMs]).toEqual(['pedestrianRecycle', 25_000]);
});

/** Returns the forecast's next stage, and the time until the main street's green ends. */
const forecastAfter = (greenS: number, view: TrafficView) => {
  const { state, current, atMs } = createUpdateAfter(greenS, view);
  const [next] = rollOutSensorControl({ ...state, next: null, shown: null, timing }, current, atMs);
  return [next?.stage.id, Math.floor(((next?.times['main']?.[0]?.untilMs ?? 0) - atMs) / 1000)];
};

const ordered = { intersection: { ...intersection, keepsStageOrder: true } };
const withLeft = [...side, queue('left', 1)];

test.each([
  ['gated service', 10, viewOf({ lanes: gated }), ['side', 10]],
  ['a maximum that ends gated service', 26, viewOf({ lanes: gated }), ['side', 4]],
  ['a maximum green', 30, viewOf({ lanes: [queue('main', 20), queue('side', 1)] }), ['side', 0]],
  ['the stage order', 15, viewOf({ lanes: withLeft }, ordered), ['left', 0]],
  ['a long wait', 15, viewOf({ lanes: withLeft, overdue: ['left'] }), ['left', 0]],
])('the signal forecast allows for %s', (_, greenS, view, expected) => {
  expect(forecastAfter(greenS, view)).toEqual(expected);
});

test.each([6, 7, 8, 20])(
  'no change is sent ahead of a pedestrian clearance, %i s after the start of a walk of 7 s',
  (greenS) => {
    const update = createUpdateAfter(greenS, viewOf({ lanes: side }, { stage: first }));
    const times = endWalksAtMinimum(intersection, update.current, 0);
    expect(decideUpdate({ ...update, current: { ...update.current, times } }).change).toBeNull();
  },
);
