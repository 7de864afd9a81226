/** Asks the rules of adaptive control about one situation, without running a controller. */
import { createGreenTimes } from '../../../../machines/signals/intersection-model/green-times.ts';
import { decideGreen } from '../../../../machines/signals/signal-control/adaptive/green-rules.ts';
import { decideChange } from '../../../../machines/signals/signal-control/adaptive/sensor-control.ts';
import type { Update } from '../../../../machines/signals/signal-control/adaptive/sensor-update.ts';
import type { TrafficView } from '../../../../machines/signals/signal-control/planner/planner-input.ts';

/** Returns a sensor update at which the view's stage has been green for `greenS`. */
export const createUpdateAfter = (greenS: number, view: TrafficView): Update => {
  const { intersection, stage, expected, walks } = view;
  const atMs = greenS * 1000;
  const current = {
    stage,
    fromMs: 0,
    untilMs: atMs + 5000,
    times: createGreenTimes(intersection, stage),
  };
  const state = {
    intersection,
    plan: null,
    offsetMs: null,
    current,
    calls: [],
    walks,
    expected,
    sensorMode: 'adaptive',
  } as const;
  return { state, view, current, atMs, nextAtMs: atMs + 1000 };
};

/** Asks the planner's rules, under those that apply to every control. */
export const decideUpdate = (update: Update) => decideChange(update, decideGreen);

export const decideAfter = (greenS: number, view: TrafficView) =>
  decideGreen(createUpdateAfter(greenS, view));
