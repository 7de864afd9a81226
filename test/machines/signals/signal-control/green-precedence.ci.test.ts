/**
 * Which of two rules wins. Each cause is a situation in which one rule decides. Two causes meet if
 * they lead to different greens, and the winner is the one whose green follows when both are present.
 */
import { expect, test } from 'vitest';
import { GREEN_RULES } from '../../../../machines/signals/signal-control/adaptive/green-rules.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { crossing, fromStages, vehicles } from './dual-ring.ts';
import { createUpdateAfter, decideUpdate } from './green-decision.ts';
import { traffic } from './traffic-estimates.ts';

const GREEN_S = 40;

const queue = (lane: string, length: number, vehicle = {}) => ({
  lane,
  isDischarging: lane === 'back',
  vehicles: Array.from({ length }, () => ({ groups: [lane], etaS: 0, waitedS: 60, ...vehicle })),
});
const SIDE = [0, 1, 2, 3].map((k) => ({ ...queue('side', 12), lane: `side${k}` }));
const LEFT = queue('left', 1);

/** Both directions of the main street, `main` and `back`, have been green for `GREEN_S`. */
interface Situation {
  readonly lanes?: ReturnType<typeof queue>[];
  readonly walks?: readonly string[];
  readonly estimate?: { readonly overdue?: string[]; readonly requestedStage?: string };
  readonly bus?: string;
  readonly minGreenS?: number;
  readonly maxGreenS?: number;
  readonly keepsStageOrder?: true;
  readonly limitsRequests?: true;
  readonly extendedUntilMs?: number;
  readonly startedMs?: number;
}

const combine = (a: Situation, b: Situation): Situation => ({
  ...a,
  ...b,
  lanes: [...new Set([...(a.lanes ?? []), ...(b.lanes ?? [])])],
  walks: [...(a.walks ?? []), ...(b.walks ?? [])],
  estimate: { ...a.estimate, ...b.estimate },
});

/** Returns the deciding rule, and the signal groups that turn green. */
const decide = (situation: Situation) => {
  const { lanes = [], walks = [], estimate, bus, minGreenS = 5, maxGreenS = 90 } = situation;
  const {
    keepsStageOrder = false,
    limitsRequests = false,
    extendedUntilMs = 0,
    startedMs = 0,
  } = situation;
  const movements = [{ link: 0, from: 'main', to: 'out', direction: 's' }];
  const groups = [
    vehicles('main', { maxGreenS, speedMps: 20, movements }),
    vehicles('back', { minGreenS, maxGreenS: 90 }),
    ...['left', 'side', 'busway'].map((id) => vehicles(id, { skipWhenEmpty: true })),
    vehicles('minor'),
    ...['free', 'ended', 'across'].map((id) => crossing(id, { onCall: true, maxGreenS: 90 })),
  ];
  const stages = ['main+back+free+ended', 'left', 'side', 'busway', 'minor', 'across'];
  const intersection = { ...fromStages(groups, { stages }), keepsStageOrder, limitsRequests };
  const update = createUpdateAfter(GREEN_S, {
    intersection,
    stage: {
      ...(intersection.stages[0] as Stage),
      green: ['main', 'back', 'ended'],
    },
    expected: traffic([], [], { ...estimate, lanes }),
    walks,
    transit: bus ? [{ group: bus, etaS: 2 }] : [],
  });
  const ended = [{ lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: 7000 } as const];
  const current = { ...update.current, extendedUntilMs, times: { ...update.current.times, ended } };
  const { rule, change } = decideUpdate({
    ...update,
    current,
    state: { ...update.state, current, startedMs },
  });
  const started = Object.entries(change?.next.times ?? {}).flatMap(([group, greens]) =>
    greens.some(({ fromMs }) => fromMs >= update.atMs) ? group : [],
  );
  return { rule, green: started.join() || 'holds' };
};

const HOLD = { requestedStage: 'main+back+free+ended' };

/** The rules of every control, which rank above those of the planner. */
const SHARED_RULES = ['waitingLimit', 'transitExtension'] as const;
const RULES = [...SHARED_RULES, ...GREEN_RULES.map(({ name }) => name)];

/** The causes of each rule, with the green that they lead to. */
const CAUSES: Record<(typeof RULES)[number], Record<string, readonly [Situation, string]>> = {
  waitingLimit: { limit: [{ startedMs: -135_000 }, 'minor'] },
  transitExtension: { extension: [{ lanes: SIDE, extendedUntilMs: 45_000 }, 'holds'] },
  minimumGreen: { minimum: [{ lanes: SIDE, minGreenS: 44 }, 'holds'] },
  freeWalk: { freeWalk: [{ walks: ['free'] }, 'free'] },
  longWait: {
    waitingCar: [{ lanes: [queue('minor', 1)], estimate: { overdue: ['minor'] } }, 'minor'],
    waitingPerson: [{ walks: ['across'], estimate: { overdue: ['across'] } }, 'across'],
  },
  transitPriority: {
    busOnGreen: [{ bus: 'main' }, 'holds'],
    busOnRed: [{ bus: 'busway', lanes: [queue('busway', 1)] }, 'busway'],
  },
  stageOrder: { order: [{ lanes: [LEFT, ...SIDE], keepsStageOrder: true }, 'left'] },
  maximumGreen: { maximum: [{ lanes: SIDE, maxGreenS: GREEN_S }, 'side'] },
  dilemmaZone: {
    dilemma: [{ lanes: [queue('main', 1, { etaS: 4, waitedS: 0 }), ...SIDE] }, 'holds'],
  },
  pedestrianRecycle: { recycle: [{ walks: ['ended'] }, 'ended'] },
  gatedService: { queue: [{ lanes: [queue('back', 5), ...SIDE] }, 'holds'] },
  externalRequest: {
    hold: [{ estimate: HOLD }, 'holds'],
    change: [{ estimate: { requestedStage: 'minor' } }, 'minor'],
    limitedHold: [{ estimate: HOLD, limitsRequests: true }, 'holds'],
    limitedChange: [{ estimate: { requestedStage: 'minor' }, limitsRequests: true }, 'minor'],
  },
  planner: { nobody: [{}, 'holds'], traffic: [{ lanes: SIDE }, 'side'] },
};

const causes = RULES.flatMap((rule, rank) =>
  Object.entries(CAUSES[rule]).map(([name, [situation, green]]) => ({
    name,
    rule,
    rank,
    situation,
    green,
  })),
);

const CHANGES = ['change', 'limitedChange'];
const VEHICLES = ['waitingCar', 'busOnRed', 'order', 'maximum', 'dilemma', 'traffic'];

/** The causes of lower rules that win against each cause. In every other pair, the higher one wins. */
const LOSES_TO: Readonly<Record<string, readonly string[]>> = {
  freeWalk: [...VEHICLES, 'waitingPerson', ...CHANGES],
  waitingCar: ['queue'],
  busOnGreen: ['recycle'],
  busOnRed: ['maximum', 'dilemma', 'traffic'],
  order: ['dilemma', 'queue', 'hold', 'change', 'limitedHold'],
  maximum: ['change'],
  dilemma: ['change'],
  recycle: ['traffic', ...CHANGES],
  queue: CHANGES,
};

/** A bus or a pedestrian suspends the gated service of a through lane, but leaves the choice open. */
const PLANNER_DECIDES = ['freeWalk, queue', 'busOnRed, queue', 'recycle, queue'];

test.each(causes)('$rule decides for the cause $name alone', ({ rule, situation, green }) => {
  // The stage order only restricts the planner's choice.
  expect(decide(situation)).toEqual({ rule: rule === 'stageOrder' ? 'planner' : rule, green });
});

test.each(causes.filter(({ rule }) => rule !== 'planner'))(
  '$rule ($name) wins against every lower rule but those listed',
  (higher) => {
    for (const lower of causes.filter(({ rank }) => rank > higher.rank)) {
      const pair = `${higher.name}, ${lower.name}`;
      const winner = LOSES_TO[higher.name]?.includes(lower.name) ? lower : higher;
      expect
        .soft(decide(combine(higher.situation, lower.situation)), pair)
        .toMatchObject(
          PLANNER_DECIDES.includes(pair) ? { rule: 'planner' } : { green: winner.green },
        );
    }
  },
);
