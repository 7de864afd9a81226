/**
 * The timing diagram: one row for each signal group, with the past to the left of the displayed time
 * and the forecast to its right. Lamps differ in shape as well as in colour. The table of signal
 * groups and the list of greens give the same data as text.
 */
import { scaleLinear } from 'd3-scale';
import { useRef } from 'preact/hooks';
import { isGreen, type Lamp } from '../../../protocol/cabinet/lamp.ts';
import type {
  ExpectedChange,
  GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import { OutageBands } from '../../elements/log-notes.tsx';
import { useSize } from '../../elements/use-size.ts';
import type { Outage } from '../../model/event-log/log-outages.ts';
import { formatClock, formatGreen, formatLamp } from './labels.ts';
import { type Green, TERMINATIONS } from './terminations.ts';
import type { GroupTimeline, Interval, Timeline } from './timeline.ts';

const BAR_PX = 14;
/** The rows share this height, within the limits for one row. */
const ROWS_PX = 340;
const [ROW_PX_MIN, ROW_PX_MAX] = [28, 44];
const TOP_PX = 18;
const AXIS_PX = 38;
const RIGHT_PX = 14;
/** An upper estimate of the width of a character in a label. */
const CHAR_PX = 7.6;
/** The narrowest bar that has room for its duration beside its termination letter. */
const LABELLED_BAR_PX_MIN = 36;

/** Converts a time relative to the displayed time, in milliseconds, to an x coordinate. */
type Scale = (ms: number) => number;

interface Props {
  readonly timeline: Timeline;
  readonly outages: readonly Outage[];
  readonly forecasts: ReadonlyMap<string, GroupForecast>;
  readonly nowMs: number;
  readonly pastMs: number;
  readonly futureMs: number;
  readonly highlight: string | undefined;
  readonly selected: Green | undefined;
  readonly onSelect: (green: Green) => void;
}

export const TimingDiagram = (props: Props) => {
  const { timeline, forecasts, nowMs, pastMs, futureMs, highlight, selected, onSelect } = props;
  const container = useRef<HTMLDivElement>(null);
  const { width } = useSize(container);
  const { groups, greens, state } = timeline;
  const rowPx = Math.min(ROW_PX_MAX, Math.max(ROW_PX_MIN, ROWS_PX / groups.length));
  const bottom = TOP_PX + groups.length * rowPx;
  const longest = Math.max(...groups.map(({ id }) => id.length));
  const labelChars = Math.max(2, Math.min(longest, Math.floor((width * 0.25) / CHAR_PX)));
  const left = labelChars * CHAR_PX + 12;
  const right = Math.max(left, width - RIGHT_PX);
  const seconds = scaleLinear([-pastMs / 1000, futureMs / 1000], [left, right]).clamp(true);
  const x: Scale = (ms) => seconds(ms / 1000);
  return (
    <div ref={container} class="timing-plot" style={{ height: `${bottom + AXIS_PX}px` }}>
      <svg
        width={width}
        height={bottom + AXIS_PX}
        role="img"
        aria-label={`Timing diagram of ${groups.length} signal groups over the last ${pastMs / 1000} seconds`}
      >
        <rect
          class="future"
          x={x(0)}
          y={TOP_PX}
          width={Math.max(0, right - x(0))}
          height={bottom - TOP_PX}
        />
        <OutageBands outages={props.outages} x={(t) => x(t - nowMs)} top={TOP_PX} bottom={bottom} />
        {seconds.ticks(Math.max(2, (right - left) / 70)).map((tick) => (
          <g key={tick} transform={`translate(${seconds(tick)})`}>
            <line class="grid" y1={TOP_PX} y2={bottom + 4} />
            <text y={bottom + 16} text-anchor="middle">
              {tick < 0 ? `−${-tick}` : tick}
            </text>
          </g>
        ))}
        <text x={(left + right) / 2} y={bottom + 33} text-anchor="middle">
          Time from {formatClock(nowMs)} (s)
        </text>
        <text y="11">Signal group</text>
        {futureMs > 0 && (
          <text x={right} y="11" text-anchor="end">
            Forecast
          </text>
        )}
        {groups.map((group, row) => (
          <g key={group.id} data-row={group.id} transform={`translate(0 ${TOP_PX + row * rowPx})`}>
            {group.id === highlight && <rect class="highlight" width={right} height={rowPx} />}
            <line class="grid" x2={right} y1={rowPx} y2={rowPx} />
            <g transform={`translate(0 ${(rowPx - BAR_PX) / 2 - 1})`}>
              <text class="group-name" x={left - 8} y="11" text-anchor="end">
                <title>{group.id}</title>
                {shorten(group.id, labelChars)}
              </text>
              <PastBars
                group={group}
                greens={greens.filter((green) => green.group === group.id)}
                isInferred={state.isInferred}
                x={(t) => x(t - nowMs)}
                selected={selected}
                onSelect={onSelect}
              />
              <ForecastBar forecast={forecasts.get(group.id)} x={x} />
            </g>
          </g>
        ))}
        <line class="now" x1={x(0)} x2={x(0)} y1={TOP_PX - 4} y2={bottom + 4} />
      </svg>
    </div>
  );
};

/** Shortens a name in its middle, because the names of signal groups often differ at their ends. */
const shorten = (name: string, chars: number): string => {
  if (name.length <= chars) return name;
  const tail = Math.floor(chars / 2);
  return `${name.slice(0, chars - tail - 1)}…${name.slice(-tail)}`;
};

interface PastProps extends Pick<Props, 'selected' | 'onSelect'> {
  readonly group: GroupTimeline;
  readonly greens: readonly Green[];
  readonly isInferred: boolean;
  /** Converts a journal time to an x coordinate. */
  readonly x: Scale;
}

const PastBars = ({ group, greens, isInferred, x, selected, onSelect }: PastProps) => {
  const isVisible = ({ fromMs, toMs }: Interval<unknown>) => x(toMs) > x(fromMs);
  const toPath = (intervals: readonly Interval<boolean>[], y: number) =>
    intervals
      .filter((interval) => interval.value && isVisible(interval))
      .map(({ fromMs, toMs }) => `M${x(fromMs)} ${y}H${Math.max(x(toMs), x(fromMs) + 1)}`)
      .join('');
  return (
    <>
      {group.lamps.filter(isVisible).map(({ value, fromMs, toMs }) => (
        <LampBar key={fromMs} lamp={value} isInferred={isInferred} from={x(fromMs)} to={x(toMs)} />
      ))}
      <path class="call" d={toPath(group.calls, 1.5)} />
      <path class="detection" d={toPath(group.detections, BAR_PX + 3.5)} />
      {greens.map((green) => (
        <GreenLabel
          key={green.toMs}
          green={green}
          x={x}
          isSelected={green === selected}
          onSelect={onSelect}
        />
      ))}
    </>
  );
};

const BAR_HEIGHTS_PX: Partial<Record<Lamp, number>> = { amber: 9, redAmber: 6 };

interface LampBarProps {
  readonly lamp: Lamp | undefined;
  readonly isInferred?: boolean;
  readonly from: number;
  readonly to: number;
}

const LampBar = ({ lamp, isInferred = false, from, to }: LampBarProps) => {
  if (lamp === undefined) return null;
  const height = isGreen(lamp) ? BAR_PX : BAR_HEIGHTS_PX[lamp];
  const style = `bar-${lamp === 'red' && isInferred ? 'notGreen' : lamp}`;
  const title = <title>{formatLamp(lamp, { isInferred })}</title>;
  return height === undefined ? (
    <line class={style} x1={from} x2={to} y1={BAR_PX / 2} y2={BAR_PX / 2}>
      {title}
    </line>
  ) : (
    <rect
      class={style}
      x={from}
      y={(BAR_PX - height) / 2}
      width={Math.max(0, to - from)}
      height={height}
    >
      {title}
    </rect>
  );
};

interface LabelProps extends Pick<PastProps, 'x' | 'onSelect'> {
  readonly green: Green;
  readonly isSelected: boolean;
}

/**
 * The duration of a green, and the letter of its termination reason at its end. The list of greens
 * offers the same selection to the keyboard.
 */
const GreenLabel = ({ green, x, isSelected, onSelect }: LabelProps) => {
  const { fromMs, toMs, reason } = green;
  const [from, to] = [x(fromMs ?? toMs), x(toMs)];
  const hasRoom = to - x(fromMs ?? 0) >= 10;
  return (
    <g class="green-label" data-reason={reason} onPointerUp={() => onSelect(green)}>
      <title>{`${formatGreen(green)}, ended at ${formatClock(toMs)}`}</title>
      <rect
        class={isSelected ? 'selected' : undefined}
        x={x(fromMs ?? 0)}
        width={Math.max(0, to - x(fromMs ?? 0))}
        height={BAR_PX}
      />
      {fromMs !== undefined && to - from >= LABELLED_BAR_PX_MIN && (
        <text x={from + 4} y="11">
          {Math.round((toMs - fromMs) / 1000)}
        </text>
      )}
      {reason && hasRoom && (
        <text class="reason" x={to - 2} y="11" text-anchor="end">
          {TERMINATIONS[reason][0]}
        </text>
      )}
    </g>
  );
};

/** The likely green as a bar, and the possible range of its start and of its end as lines. */
const ForecastBar = ({ forecast, x }: { forecast: GroupForecast | undefined; x: Scale }) => {
  if (!forecast) return null;
  const { isGreen: isLit, greenStart, greenEnd } = forecast;
  const fromMs = isLit ? 0 : greenStart?.likelyMs;
  // Without a likely end, the bar has the length of the earliest possible green.
  const delayMs = isLit ? 0 : (fromMs ?? 0) - (greenStart?.earliestMs ?? 0);
  const toMs = greenEnd && (greenEnd.likelyMs ?? greenEnd.earliestMs + delayMs);
  const [from, to] = fromMs === undefined || toMs === undefined ? [0, 0] : [x(fromMs), x(toMs)];
  return (
    <g class="forecast">
      {to > from && <rect class="likely" x={from} width={to - from} height={BAR_PX} />}
      <Range change={isLit ? greenEnd : greenStart} x={x} />
    </g>
  );
};

const Range = ({ change, x }: { change: ExpectedChange | undefined; x: Scale }) => {
  if (!change) return null;
  const endless = x(Number.MAX_SAFE_INTEGER);
  const [from, to] = [x(change.earliestMs), x(change.latestMs ?? Number.MAX_SAFE_INTEGER)];
  if (to - from < 2) return null;
  const cap = (at: number) => `M${at} 3V${BAR_PX - 3}`;
  const d = `${cap(from)}M${from} ${BAR_PX / 2}H${to}${to < endless ? cap(to) : ''}`;
  return <path class="range" d={d} />;
};

const LEGEND_LAMPS: readonly Lamp[] = ['green', 'amber', 'red'];

/** Explains the marks that the diagram can contain with this source. */
export const TimingLegend = ({ timeline, futureMs }: Pick<Props, 'timeline' | 'futureMs'>) => {
  const { groups, greens, state } = timeline;
  const { isInferred } = state;
  const shown = groups.flatMap(({ lamps }) => lamps.flatMap(({ value }) => value ?? []));
  const lamps = [...new Set([...LEGEND_LAMPS.filter((lamp) => shown.includes(lamp)), ...shown])];
  const hasAny = (kind: 'calls' | 'detections') =>
    groups.some((group) => group[kind].some(({ value }) => value));
  const marks = [
    ...lamps.map((lamp) => ({
      name: formatLamp(lamp, { isInferred }),
      mark: <LampBar lamp={lamp} isInferred={isInferred} from={1} to={19} />,
    })),
    ...(state.calls || hasAny('calls')
      ? [{ name: 'call', mark: <path class="call" d="M1 7H19" /> }]
      : []),
    ...(state.detectors?.length || hasAny('detections')
      ? [{ name: 'detector occupied', mark: <path class="detection" d="M1 7H19" /> }]
      : []),
    ...(futureMs > 0
      ? [
          { name: 'likely green', mark: <rect class="likely" x="1" width="18" height={BAR_PX} /> },
          { name: 'range of next change', mark: <path class="range" d="M1 3V11M1 7H19M19 3V11" /> },
        ]
      : []),
  ];
  const reasons = Object.entries(TERMINATIONS).filter(([key]) =>
    greens.some(({ reason }) => reason === key),
  );
  return (
    <ul class="timing-legend" aria-label="Legend">
      {marks.map(({ name, mark }) => (
        <li key={name}>
          <svg width="20" height={BAR_PX} aria-hidden="true">
            {mark}
          </svg>
          {name}
        </li>
      ))}
      {reasons.map(([, [letter, name, meaning]]) => (
        <li key={name} title={meaning}>
          <b>{letter}</b>
          {name}
        </li>
      ))}
    </ul>
  );
};
