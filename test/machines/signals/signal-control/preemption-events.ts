/**
 * Fixtures for preemption tests: call events, and a fake lamp driver that executes the sequences it
 * receives.
 */

import type { Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { only } from '../../machine-runner.ts';
import { type ControllerRunner, crossroads, greensOf, ready } from './two-stage-intersection.ts';

export const committed = <C>(command: C) =>
  ({ type: 'replica.committed', index: 9, term: 1, command }) as const;
export const callTarget = (group: string) => ({ id: `c${group}`, intersection: 'x', group });
export const call = (group: string, rest: { afterS?: number; forS?: number } = {}) =>
  committed({ kind: 'preempt.call' as const, ...callTarget(group), forS: 60, ...rest });
export const clear = (group: string) =>
  committed({ kind: 'preempt.clear' as const, id: `c${group}` });
export const priority = (group: string) =>
  committed({ kind: 'priority.call' as const, ...callTarget(group), forS: 60 });
export const input = (group: string, active: boolean) =>
  ({ type: 'lamps.input', input: 'preempt', group, active }) as const;
export const button = (group: string) =>
  ({ type: 'lamps.input', input: 'call', group, active: true }) as const;

/** Advances time while a fake lamp driver executes the most recent sequence. */
export const pass = (runner: ControllerRunner, ms: number) => {
  const untilMs = runner.nowMs + ms;
  while (runner.nowMs < untilMs) {
    runner.pass(Math.min(50, untilMs - runner.nowMs));
    const show = lastShow(runner);
    const lamps: Lamps = {};
    for (const [group, steps] of Object.entries(show?.timelines ?? {})) {
      lamps[group] = steps.find((step) => step.untilMs > runner.nowMs)?.lamp ?? 'red';
    }
    runner.send({ type: 'lamps.shown', lamps });
  }
};

/** Starts a node and runs it until the green of `stage` has just begun. */
export const inGreenOf = (stage: string, intersection: Intersection = crossroads) => {
  const runner = ready(intersection);
  for (let k = 0; k < 2000 && greensOf(runner).at(-1)?.stage !== stage; k += 1) pass(runner, 100);
  return { runner, fromMs: greensOf(runner).at(-1)?.fromMs ?? 0 };
};
export const lastShow = (runner: ControllerRunner) =>
  only(
    runner.emitted.map(({ event }) => event),
    'lamps.show',
  ).at(-1);
