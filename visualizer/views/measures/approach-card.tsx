/**
 * The charts for one approach, on a shared time axis: the Purdue coordination diagram, the split
 * monitor and the delay. Clicking a chart seeks to that time.
 */
import { scaleLinear } from 'd3-scale';
import { useRef } from 'preact/hooks';
import { quantile } from '../../../protocol/quantile.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { OutageBands } from '../../elements/log-notes.tsx';
import { useSize } from '../../elements/use-size.ts';
import type { Outage } from '../../model/event-log/log-outages.ts';
import { type ApproachMeasures, computeMean } from '../../model/measures/approach-measures.ts';
import type { Approach } from '../../model/measures/approaches.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { type Scale, TIME_AXIS_PX, TimeAxis, ValueAxis } from './axes.tsx';

/** Heights of the cycle chart and the bar charts, and the gap between them. */
const CYCLES_PX = 120;
const BARS_PX = 52;
const GAP_PX = 32;
const FRAME = { left: 34, right: 8, top: 26 } as const;
const MINUTE_MS = 60_000;
/** Minimum range of a bar chart's vertical axis, so that short bars do not fill the chart. */
const MIN_AXIS_RANGE_S = 20;
/**
 * The chart's vertical axis ends at this quantile of the cycle lengths, so that one very long cycle
 * does not compress the others.
 */
const CLIP_QUANTILE = 0.95;

interface Props {
  readonly model: ViewModel;
  readonly approach: Approach;
  readonly measures: ApproachMeasures;
  readonly span: TimeRange;
  readonly outages: readonly Outage[];
}

export const ApproachCard = ({ model, approach, measures, span, outages }: Props) => {
  const containerRef = useRef<HTMLDivElement>(null);
  const { width } = useSize(containerRef);
  const hasTraffic = approach.lanes.length > 0;
  const greensTop = FRAME.top + CYCLES_PX + GAP_PX;
  const delayTop = greensTop + BARS_PX + GAP_PX;
  const charts: [top: number, bottom: number][] = [
    [FRAME.top, FRAME.top + CYCLES_PX],
    [greensTop, greensTop + BARS_PX],
  ];
  if (hasTraffic) charts.push([delayTop, delayTop + BARS_PX]);
  const height = (hasTraffic ? delayTop : greensTop) + BARS_PX + TIME_AXIS_PX;
  const x = scaleLinear([span.fromMs, span.toMs], [FRAME.left, width - FRAME.right]).clamp(true);
  const seek = (event: MouseEvent) => model.pause(x.invert(FRAME.left + event.offsetX));
  return (
    <article class="approach" data-approach={approach.name}>
      <h2>
        {approach.name}{' '}
        {hasTraffic && <span class="faint">signal group {approach.groups.join(', ')}</span>}
      </h2>
      <p>{formatStatistics(measures, span)}</p>
      <div class="drawings" ref={containerRef}>
        {width > 0 && span.toMs > span.fromMs && (
          <svg
            width={width}
            height={height}
            role="img"
            aria-label={`Coordination diagram of the approach ${approach.name}`}
          >
            <TimeAxis x={x} charts={charts} width={width} />
            <OutageBands outages={outages} x={x} top={FRAME.top} bottom={height - TIME_AXIS_PX} />
            <Cycles measures={measures} x={x} />
            <Greens measures={measures} x={x} top={greensTop} />
            {hasTraffic && <Delays measures={measures} x={x} top={delayTop} />}
          </svg>
        )}
        <button
          type="button"
          class="ground"
          tabIndex={-1}
          aria-label="Seek to the clicked time"
          style={{ left: `${FRAME.left}px`, right: `${FRAME.right}px` }}
          onClick={seek}
        />
      </div>
    </article>
  );
};

const formatStatistics = (
  { onGreen, meanDelayS, waitingCount, greens }: ApproachMeasures,
  span: TimeRange,
): string => {
  // A green that is cut off by the time range would shorten the average.
  const lengths = greens
    .filter(({ fromMs, toMs }) => fromMs > span.fromMs && toMs < span.toMs)
    .map(({ fromMs, toMs }) => (toMs - fromMs) / 1000);
  const mean = computeMean(lengths);
  return [
    onGreen === undefined ? '' : `${Math.round(100 * onGreen)} % arrivals on green`,
    meanDelayS === undefined ? '' : `mean delay ${meanDelayS.toFixed(0)} s`,
    mean === undefined ? 'no complete green' : formatGreens(lengths.length, mean),
    meanDelayS === undefined || waitingCount === 0 ? '' : `${waitingCount} still waiting`,
  ]
    .filter((text) => text !== '')
    .join(' · ');
};

const formatGreens = (count: number, meanS: number): string =>
  count === 1
    ? `1 green of ${meanS.toFixed(0)} s`
    : `${count} greens, average duration ${meanS.toFixed(0)} s`;

interface ChartProps {
  readonly measures: ApproachMeasures;
  readonly x: Scale;
}

/**
 * The coordination diagram. The vertical axis is the time in cycle, the green interval is a shaded
 * area, and each arrival is a dot.
 */
const Cycles = ({ measures: { cycles, arrivals }, x }: ChartProps) => {
  const lengths = cycles.map(({ fromMs, toMs }) => toMs - fromMs);
  const longestMs = Math.max(10_000, quantile(lengths, CLIP_QUANTILE) || 0);
  const scale = scaleLinear([0, longestMs / 1000], [FRAME.top + CYCLES_PX, FRAME.top])
    .nice(4)
    .clamp(true);
  const y = (ms: number) => scale(ms / 1000);
  return (
    <g>
      <ValueAxis name="Time in cycle (s)" x={x} y={scale} />
      {cycles.map(({ fromMs, greenMs, toMs }) =>
        greenMs === undefined ? null : (
          <rect
            key={fromMs}
            class="green"
            x={x(fromMs)}
            width={Math.max(1, x(toMs) - x(fromMs))}
            y={y(toMs - fromMs)}
            height={Math.max(0, y(greenMs - fromMs) - y(toMs - fromMs))}
          />
        ),
      )}
      {arrivals.map(({ atMs, inCycleMs, isOnGreen }, k) => (
        <circle
          key={k}
          class={isOnGreen ? 'arrival good' : 'arrival'}
          cx={x(atMs)}
          cy={y(inCycleMs)}
          r="2"
        />
      ))}
    </g>
  );
};

/** The split monitor: a bar chart of the duration of each green. */
const Greens = ({ measures: { greens }, x, top }: ChartProps & { top: number }) => (
  <Bars
    x={x}
    top={top}
    title="Green duration (s)"
    name="length"
    bars={greens.map(({ endedBy, ...green }) => ({
      ...green,
      kind: endedBy,
      seconds: (green.toMs - green.fromMs) / 1000,
    }))}
  />
);

const Delays = ({ measures: { delays }, x, top }: ChartProps & { top: number }) => (
  <Bars
    x={x}
    top={top}
    title="Mean delay in each minute (s per vehicle)"
    name="delay"
    bars={delays.map(({ atMs, meanS }) => ({
      fromMs: atMs,
      toMs: atMs + MINUTE_MS,
      seconds: meanS,
    }))}
  />
);

interface BarsProps extends Pick<ChartProps, 'x'> {
  readonly title: string;
  readonly name: string;
  readonly top: number;
  readonly bars: readonly (TimeRange & {
    readonly seconds: number;
    readonly kind?: string | undefined;
  })[];
}

const Bars = ({ title, name, top, bars, x }: BarsProps) => {
  const maxS = Math.max(MIN_AXIS_RANGE_S, ...bars.map(({ seconds }) => seconds));
  const y = scaleLinear([0, maxS], [top + BARS_PX, top]).nice(2);
  return (
    <g>
      <ValueAxis name={title} x={x} y={y} />
      {bars.map(({ fromMs, toMs, seconds, kind }) => (
        <rect
          key={fromMs}
          class={kind ? `${name} ${kind}` : name}
          x={x(fromMs)}
          width={Math.max(1, x(toMs) - x(fromMs) - 1)}
          y={y(seconds)}
          height={y(0) - y(seconds)}
        >
          <title>{`${seconds.toFixed(0)} s`}</title>
        </rect>
      ))}
    </g>
  );
};
