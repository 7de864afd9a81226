/**
 * The charts for one approach, on a shared time axis: the Purdue coordination diagram, the split
 * monitor and the delay. Clicking a chart seeks to that time.
 */
import { useRef } from 'preact/hooks';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import { useSize } from '../../elements/use-size.ts';
import { type ApproachMeasures, computeMean } from '../../model/measures/approach-measures.ts';
import type { Approach } from '../../model/measures/approaches.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { createTimeScale, type Frame, TimeAxis } from '../time-space/axis.tsx';

/** Heights of the cycle chart and the bar charts, and the gap between them. */
const CYCLES_PX = 130;
const BARS_PX = 46;
const GAP_PX = 20;
const FRAME = { left: 40, right: 8, top: 8, bottom: 24 } as const;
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
}

export const ApproachCard = ({ model, approach, measures, span }: Props) => {
  const containerRef = useRef<HTMLDivElement>(null);
  const { width } = useSize(containerRef);
  const hasTraffic = approach.lanes.length > 0;
  const greensTop = FRAME.top + CYCLES_PX + GAP_PX;
  const delayTop = greensTop + BARS_PX + GAP_PX;
  const bottom = (hasTraffic ? delayTop : greensTop) + BARS_PX;
  const frame: Frame = { ...FRAME, width, height: bottom + FRAME.bottom };
  const x = createTimeScale(frame, span);
  const seek = (event: MouseEvent) => {
    const fraction = event.offsetX / (width - frame.left - frame.right);
    model.pause(span.fromMs + fraction * (span.toMs - span.fromMs));
  };
  return (
    <article class="approach" data-approach={approach.name}>
      <h2>
        {approach.name}{' '}
        {hasTraffic && <span class="faint">signal group {approach.groups.join(', ')}</span>}
      </h2>
      <p>{formatStatistics(measures)}</p>
      <div class="drawings" ref={containerRef}>
        {width > 0 && span.toMs > span.fromMs && (
          <svg
            width={width}
            height={frame.height}
            role="img"
            aria-label={`Coordination diagram of the approach ${approach.name}`}
          >
            <TimeAxis frame={frame} span={span} cycleStarts={[]} />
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
          style={{ left: `${frame.left}px`, right: `${frame.right}px` }}
          onClick={seek}
        />
      </div>
    </article>
  );
};

const formatStatistics = ({ onGreen, meanDelayS, greens }: ApproachMeasures): string => {
  const lengths = greens.map(({ fromMs, toMs }) => (toMs - fromMs) / 1000);
  const mean = computeMean(lengths);
  return [
    onGreen === undefined ? '' : `${Math.round(100 * onGreen)} % arrivals on green`,
    meanDelayS === undefined ? '' : `mean delay ${meanDelayS.toFixed(0)} s`,
    mean === undefined ? 'no green' : formatGreens(greens.length, mean),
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
  readonly x: (ms: number) => number;
}

/**
 * The coordination diagram. The vertical axis is the time in cycle, the green interval is a shaded
 * area, and each arrival is a dot.
 */
const Cycles = ({ measures: { cycles, arrivals }, x }: ChartProps) => {
  const lengths = cycles.map(({ fromMs, toMs }) => toMs - fromMs).sort((a, b) => a - b);
  const axisMaxMs =
    1.1 * Math.max(10_000, lengths[Math.floor(CLIP_QUANTILE * lengths.length)] ?? 0);
  const baseline = FRAME.top + CYCLES_PX;
  const y = (ms: number) => baseline - (Math.min(ms, axisMaxMs) / axisMaxMs) * CYCLES_PX;
  return (
    <g>
      <AxisLabels top={FRAME.top} bottom={baseline} maxS={axisMaxMs / 1000} />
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
    title="green duration"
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
    title="mean delay per minute"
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
  const baseline = top + BARS_PX;
  const left = (ms: number) => Math.max(FRAME.left, x(ms));
  return (
    <g>
      <AxisLabels top={top} maxS={maxS} bottom={baseline} />
      {bars.map(({ fromMs, toMs, seconds, kind }) => (
        <rect
          key={fromMs}
          class={kind ? `${name} ${kind}` : name}
          x={left(fromMs)}
          width={Math.max(1, x(toMs) - left(fromMs) - 1)}
          y={baseline - (seconds / maxS) * BARS_PX}
          height={(seconds / maxS) * BARS_PX}
        >
          <title>{`${seconds.toFixed(0)} s`}</title>
        </rect>
      ))}
      <text x={FRAME.left} y={top - 5}>
        {title}
      </text>
    </g>
  );
};

/** Labels the vertical axis with zero and its maximum in seconds. */
const AxisLabels = ({ top, bottom, maxS }: { top: number; bottom: number; maxS: number }) => (
  <>
    <text x={FRAME.left - 5} y={top + 8} text-anchor="end">
      {Math.round(maxS)} s
    </text>
    <text x={FRAME.left - 5} y={bottom} text-anchor="end">
      0
    </text>
  </>
);
