/**
 * A bounded exhaustive check of the real stage controller together with the real lamp driver. The
 * driver is plain code whose state cannot be copied, so the search is stateless: it replays each
 * schedule of disturbances from the start. A result counts runs as states, and lamp changes as
 * transitions.
 */
import type { Control } from '../../protocol/district/district.ts';
import {
  computeRate,
  type ModelResult,
  PROGRESS_INTERVAL_MS,
  type SearchClock,
  type SearchProgress,
} from '../model-checker/run-model.ts';
import { ALL_RED_EXCESS_MS_MAX, DisturbedRun, RESPONSE_MS_MAX } from './disturbed-run.ts';
import { formatTime } from './rules-oracle.ts';
import { listSchedules, type ScheduleBounds } from './schedules.ts';
import { createSetup, type Setup } from './setup.ts';
import { SITES, type Site } from './sites.ts';

export interface TimingScope extends ScheduleBounds {
  readonly site: Site;
  readonly controls: readonly Control[];
}

export interface TimingModel extends Pick<ModelResult, 'name' | 'title' | 'bounds' | 'limits'> {
  readonly scope: TimingScope;
}

const DISTURBANCES = 2;
const VIOLATIONS_MAX = 10;
const EFFECTS = [
  'preemption',
  'held stage',
  'ordered flash',
  'ordered dark',
  'flash without a node',
  'fallback cycle',
  'return from the fallback cycle',
  'normal operation',
];

export const createTimingModel = (scope: TimingScope): TimingModel => ({
  name: `timing-${scope.site.name.toLowerCase()}`,
  title: `stage controller and lamp driver at a ${scope.site.name}, every pair of disturbances`,
  bounds: {
    controls: scope.controls.length,
    disturbances: DISTURBANCES,
  },
  limits: [
    `disturbances occur ${scope.offsetsMs.join(' or ')} ms from a lamp change; the first at every change of one cycle`,
    `the second occurs within ${scope.followingChanges} lamp change(s); an end of the first, at every change until its effect`,
    'from one point of the cycle, the second also occurs at every change into and out of the first',
    'runs in which the node dies are repeated with a fallback cycle, and with a hang instead',
    'from one point of the cycle, the node also returns at every change of the fallback cycle',
    `with a fallback cycle, no all-red may exceed the timing rules by more than ${ALL_RED_EXCESS_MS_MAX / 1000} s`,
    `timers are exact, and every effect must show within ${RESPONSE_MS_MAX / 1000} s`,
    'a state is one whole run, and a transition is one lamp change',
  ],
  scope,
});

/** One model for each site, so that they can run in parallel. The slowest comes first. */
export const timingModels = Object.values(SITES)
  .toReversed()
  .map((site) =>
    createTimingModel({
      site,
      controls: ['fixed', 'coordinated', 'actuated', 'adaptive'],
      offsetsMs: [-100, 100],
      followingChanges: 1,
    }),
  );

function* listRuns(scope: TimingScope): Generator<{ setup: Setup; run: DisturbedRun }> {
  const setups = scope.controls.flatMap((control) =>
    [false, true].map((hasFallback) => createSetup(scope.site, { control, hasFallback })),
  );
  for (const setup of setups) {
    for (const schedule of listSchedules(setup, scope))
      yield { setup, run: new DisturbedRun(setup, schedule) };
  }
}

interface SearchOptions {
  readonly statesMax?: number;
  /** The search ends once it has found this many distinct violations. */
  readonly violationsMax?: number;
  readonly clock: SearchClock;
}

/** Two violations count as the same if they differ only in their times. */
const withoutTimes = (wrong: string): string => wrong.replaceAll(/\d+(\.\d+)?/g, '');

/**
 * Runs every schedule of the model. Runs are independent, so the search continues after a violation,
 * and the result shows the first run for each distinct one.
 */
export const runTimingModel = (
  { scope, ...description }: TimingModel,
  { statesMax, violationsMax = VIOLATIONS_MAX, clock }: SearchOptions,
  onProgress: (progress: SearchProgress) => void,
): ModelResult => {
  const startSeconds = clock.cpuSeconds();
  const reached = new Set<string>();
  const violations = new Map<string, { wrong: string; diagram: string }>();
  const required = [...EFFECTS, ...scope.controls.map((control) => `${control} control`)];
  let [states, transitions, reportedMs] = [0, 0, clock.nowMs()];
  const summarise = (verdict: ModelResult['verdict']): ModelResult => {
    const cpuSeconds = Math.round((clock.cpuSeconds() - startSeconds) * 100) / 100;
    const found = [...violations.values()];
    return {
      kind: 'model',
      ...description,
      verdict,
      states,
      transitions,
      depth: DISTURBANCES,
      cut: 0,
      cpuSeconds,
      statesPerCpuSecond: computeRate(states, cpuSeconds),
      sometimes: Object.fromEntries(required.map((effect) => [effect, reached.has(effect)])),
      ...(found[0] && {
        verdict: 'violated',
        wrong: found[0].wrong,
        diagram: found.map(({ diagram }) => diagram).join('\n\n'),
      }),
    };
  };
  for (const { setup, run } of listRuns(scope)) {
    if (states === statesMax) return summarise('capped');
    for (const wrong of run.finish()) {
      const key = withoutTimes(wrong);
      if (violations.has(key) || violations.size === violationsMax) continue;
      violations.set(key, { wrong, diagram: renderRun(setup, run, wrong) });
    }
    states += 1;
    transitions += run.bench.changes.length;
    if (violations.size === violationsMax) return summarise('violated');
    for (const effect of run.effects) reached.add(effect);
    for (const { mode } of run.bench.stages) reached.add(`${mode} control`);
    if (clock.nowMs() - reportedMs < PROGRESS_INTERVAL_MS) continue;
    reportedMs = clock.nowMs();
    const { name, depth, statesPerCpuSecond } = summarise('capped');
    onProgress({ kind: 'progress', name, states, depth, statesPerCpuSecond });
  }
  return summarise('exhausted');
};

/** Lists the disturbances and the lamp changes of a run in time order. */
const renderRun = (
  { name, intersection, hasFallback }: Setup,
  { applied, bench }: DisturbedRun,
  wrong: string,
): string => {
  const lines = [
    ...bench.changes.map(({ atMs, lamps }, k, all) => {
      const changed = Object.entries(lamps).filter(([id, lamp]) => all[k - 1]?.lamps[id] !== lamp);
      return { atMs, text: changed.map((entry) => entry.join(' ')).join(', ') };
    }),
    ...applied.map(({ atMs, kind, isEnd }) => ({
      atMs,
      text: `> ${isEnd ? 'end of ' : ''}${kind}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);
  return [
    `${name}, ${intersection.control} control, fallback cycle ${hasFallback ? 'on' : 'off'}`,
    ...lines.map(({ atMs, text }) => `${formatTime(atMs).padStart(9)}  ${text}`),
    `violation: ${wrong}`,
  ].join('\n');
};
