/**
 * Enumerates the disturbances of the bounded timing check. The instants come from trial runs: those
 * of the first disturbance from an undisturbed cycle, and those of the second from the lamp changes
 * that follow the first.
 */
import { fallbackCycleOf } from '../../machines/signals/fallback/fallback-cycle.ts';
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import {
  type Disturbance,
  DisturbedRun,
  isOutage,
  KINDS,
  type Kind,
  LASTING_KINDS,
  OUTAGES,
} from './disturbed-run.ts';
import type { Setup } from './setup.ts';

export interface ScheduleBounds {
  /** The instants of a disturbance, relative to a lamp change. */
  readonly offsetsMs: readonly number[];
  /** Number of lamp changes after the first disturbance around which any other one is tried. */
  readonly followingChanges: number;
}

type Action = Omit<Disturbance, 'atMs'>;

const isLasting = (kind: Kind) => LASTING_KINDS.some((one) => one === kind);

const listChangesAfter = ({ bench }: DisturbedRun, fromMs: number): number[] =>
  [...new Set(bench.changes.map(({ atMs }) => atMs))].filter((atMs) => atMs > fromMs);

/** Returns the lamp changes from the first green through as many stages as the site has. */
const listCycleChanges = (setup: Setup): number[] => {
  const run = new DisturbedRun(setup, []);
  const { stages, changes } = run.bench;
  run.runUntil(() => stages.length > setup.intersection.stages.length);
  const first = changes.find(({ lamps }) => Object.values(lamps).some(isGreen));
  return listChangesAfter(run, first?.atMs ?? 0);
};

/** Returns the lamp changes from the last disturbance until it has had its effect, and that time. */
const observeEffect = (setup: Setup, disturbances: readonly Disturbance[]) => {
  const run = new DisturbedRun(setup, disturbances);
  const fromMs = run.bench.clock.now();
  run.settle();
  return { changesMs: listChangesAfter(run, fromMs), settledMs: run.bench.clock.now() };
};

/**
 * Yields the disturbances of every run. The fallback cycle matters only where the node dies or hangs,
 * and a hang differs from a death only in the handovers.
 */
export function* listSchedules(setup: Setup, bounds: ScheduleBounds): Generator<Disturbance[]> {
  for (const schedule of listPairs(setup, bounds)) {
    const outages = new Set(schedule.map(({ kind }) => kind).filter(isOutage));
    if (setup.hasFallback ? outages.size === 1 : !outages.has('node hang')) yield schedule;
  }
  if (setup.hasFallback) yield* listReturns(setup, bounds);
}

/** Yields a return of the node at every lamp change of one fallback cycle. */
function* listReturns(setup: Setup, { offsetsMs }: ScheduleBounds): Generator<Disturbance[]> {
  const atMs = listCycleChanges(setup).at(-1) ?? 0;
  const cycleMs = fallbackCycleOf(setup.intersection, setup.plan)?.cycleMs ?? 0;
  for (const kind of OUTAGES) {
    const run = new DisturbedRun(setup, [{ kind, atMs }]);
    run.settle();
    const fromMs = run.bench.clock.now();
    run.bench.clock.run(fromMs + cycleMs);
    for (const changeMs of listChangesAfter(run, fromMs)) {
      for (const offsetMs of offsetsMs)
        yield [
          { kind, atMs },
          { kind, isEnd: true, atMs: changeMs + offsetMs },
        ];
    }
  }
}

function* listPairs(
  setup: Setup,
  { offsetsMs, followingChanges }: ScheduleBounds,
): Generator<Disturbance[]> {
  const around = (changesMs: readonly number[]) =>
    changesMs.flatMap((changeMs) => offsetsMs.map((offsetMs) => changeMs + offsetMs));
  const extend = (
    prefix: Disturbance[],
    actions: readonly Action[],
    changesMs: readonly number[],
  ) =>
    around(changesMs)
      .filter((atMs) => atMs > (prefix.at(-1)?.atMs ?? 0))
      .flatMap((atMs) => actions.map((action) => [...prefix, { ...action, atMs }]));
  const starts = KINDS.map((kind) => ({ kind }));
  const cycleMs = listCycleChanges(setup);
  for (const atMs of around(cycleMs)) {
    for (const kind of KINDS) {
      const prefix = [{ kind, atMs }];
      yield prefix;
      const { changesMs, settledMs } = observeEffect(setup, prefix);
      const instantsMs = changesMs.length > 0 ? changesMs : [settledMs];
      const others = starts.filter((other) => other.kind !== kind || !isLasting(kind));
      yield* extend(prefix, others, instantsMs.slice(0, followingChanges));
      if (isLasting(kind)) yield* extend(prefix, [{ kind, isEnd: true }], instantsMs);
    }
  }
  // From one point of the cycle, try every disturbance along the whole way in and out.
  for (const kind of LASTING_KINDS) {
    const start = { kind, atMs: cycleMs.at(-1) ?? 0 };
    const { changesMs, settledMs } = observeEffect(setup, [start]);
    yield* extend(
      [start],
      starts.filter((other) => other.kind !== kind),
      changesMs,
    );
    const ended = [start, { kind, isEnd: true, atMs: settledMs }];
    yield* extend(ended, starts, observeEffect(setup, ended).changesMs);
  }
}
