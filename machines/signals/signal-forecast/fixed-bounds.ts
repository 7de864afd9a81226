/**
 * Bounds the end of a green under `fixed` control when calls choose some of the stages, so that no
 * simulation covers every case. Unlike the rule for conflicting groups, this also bounds a green
 * without conflicts, and a change between protected and permissive.
 */
import { lampIn } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { GREEN_DELAY_MS_MAX } from '../signal-control/stages/clearance-hold.ts';
import { splitsOf } from '../signal-control/stages/splits.ts';
import { cyclePositionOf, withoutUncalled } from '../signal-control/stages/stage-change.ts';
import type { ForecastInput } from './forecast-types.ts';
import type { LampStep } from './lamp-steps.ts';
import { computeLongestTurnMs, type LatestStarts } from './latest-starts.ts';

interface OpenGreen {
  readonly group: string;
  readonly lamp: LampStep['lamp'];
  /** The last green that was sent. */
  readonly last: Green;
}

/** Returns the latest end of a green, which is infinite if only a call can end it. */
export const computeFixedLatestEndMs = (
  input: ForecastInput,
  { group, lamp, last }: OpenGreen,
  latest: LatestStarts,
): number => {
  const { intersection } = input;
  const showing = intersection.stages.filter((stage) => lampIn(stage, group) === lamp);
  // The green ends with the change to any group that never shares a stage with it.
  const changesMs = [...latest].flatMap(([other, startMs]) =>
    showing.some((stage) => lampIn(stage, other)) ? [] : startMs,
  );
  // It also ends with the next stage that runs in every cycle and does not show it.
  const splits = splitsOf(input);
  const next = splits.findIndex(({ stage }) => stage.id === cyclePositionOf(last)) + 1;
  const stageCount = [...splits.slice(next), ...splits.slice(0, next)].findIndex(
    ({ stage }) => !showing.includes(stage) && withoutUncalled({ intersection, walks: [] }, stage),
  );
  const turnMs = computeLongestTurnMs(input);
  if (stageCount >= 0) {
    const stageEndMs = last.untilMs + GREEN_DELAY_MS_MAX - (last.postponedMs ?? 0);
    changesMs.push(stageEndMs + stageCount * (computeLongestGreenMs(input) + turnMs));
  }
  return Math.min(...changesMs) + turnMs;
};

const computeLongestGreenMs = (input: ForecastInput): number =>
  Math.max(
    ...input.intersection.groups.map(({ maxGreenS }) => maxGreenS * 1000),
    ...splitsOf(input).map(({ splitMs }) => splitMs ?? 0),
  );
