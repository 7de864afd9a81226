/** Shows traffic statistics and, if traffic is simulated, a slider that sets the demand. */
import { useState } from 'preact/hooks';
import { RECENT_WINDOW_MS } from '../../../simulation/traffic/delays.ts';
import type { PaneProps } from '../../view-model/view-model.ts';

/** Maximum and step of the demand slider, as multiples of the baseline demand. */
const MAX_DEMAND_FACTOR = 2;
const DEMAND_STEP_FACTOR = 0.1;

export const TrafficPanel = ({ model }: PaneProps) => {
  const { traffic, t = 0 } = model.throttledFrame.value?.district ?? {};
  const [pendingDemand, setPendingDemand] = useState<number>();
  if (!traffic?.figures) return null;
  const { ordinaryPerHour: baselinePerHour, figures } = traffic;
  const { inside, queue, outside, delayS } = figures;
  const perHour = pendingDemand ?? figures.perHour;
  const isYoung = traffic.sinceMs !== undefined && t - traffic.sinceMs < RECENT_WINDOW_MS;
  const round = (value: number) => Math.round(value / 10) * 10;
  const applyDemand = async (value: number) => {
    await model.act(
      { kind: 'demand', perHour: value },
      `Demand set to ${value} vehicles per hour.`,
    );
    setPendingDemand(undefined);
  };
  return (
    <section
      class="traffic"
      aria-label="Traffic"
      data-inside={inside}
      data-demand={figures.perHour}
    >
      <label>
        <span>Traffic</span>
        {model.can('demand') && (
          <input
            type="range"
            aria-label="Demand in vehicles per hour"
            min={0}
            max={round(MAX_DEMAND_FACTOR * baselinePerHour)}
            step={round(DEMAND_STEP_FACTOR * baselinePerHour)}
            value={perHour}
            onInput={({ currentTarget }) => setPendingDemand(Number(currentTarget.value))}
            onChange={({ currentTarget }) => void applyDemand(Number(currentTarget.value))}
          />
        )}
        <output>
          <b>{perHour.toLocaleString('en')}</b> vehicles per hour
        </output>
      </label>
      <p>
        <i class="bar" /> {inside} on the roads <i class="bar stands" /> {queue} queued
        {outside > 0 && <span class="warn"> {outside} waiting to enter</span>}
      </p>
      {/* The line is always there, because the map is laid out around this panel. */}
      <p>
        mean delay {delayS?.toFixed(0) ?? '–'} s (
        {isYoung ? 'since the start' : 'last five minutes'})
      </p>
    </section>
  );
};
