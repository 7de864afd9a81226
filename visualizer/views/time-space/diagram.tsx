/**
 * Draws the time-space diagram, with distance to scale on the vertical axis and time on the
 * horizontal axis. The signal state bars for traffic moving up the diagram are above each
 * intersection's line, and those for the opposite direction are below it.
 */

import { useId } from 'preact/hooks';
import type { Corridor } from '../../../simulation/time-space/corridor.ts';
import type { Polylines } from '../../../simulation/time-space/vehicle-line.ts';
import type { Size } from '../../elements/use-size.ts';
import type { DistrictView } from '../../model/district-view.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { createTimeScale, type Frame, NowLine, TimeAxis, TimeAxisTitle } from './axis.tsx';
import type { BandScene, TimeSpaceScene, WayScene } from './scene.ts';
import { type LabelColumn, LeaderLines, placeLabels, StopLabel } from './stop-labels.tsx';
import { ACTUAL_BAR_PX, Hatching, PLANNED_BAR_PX, StripBar } from './strip-bar.tsx';
import { TrajectoryLines } from './trajectory-lines.tsx';

/**
 * The gap between a signal state bar and its intersection's line, and the minimum vertical spacing
 * of intersections, in pixels.
 */
const GAP_PX = 1;
const ROW_PX = 2 * (ACTUAL_BAR_PX + PLANNED_BAR_PX + GAP_PX) + 4;
/** The maximum height of the plot, as a multiple of the height that its labels need. */
const STRETCH_MAX = 2;
/** Width of a green band's label. */
const LABEL_WIDTH_PX = 44;
/** Narrower bands are often fragments that lie too close together to be labelled. */
const LABELLED_BAND_MS_MIN = 5000;

interface Props {
  readonly model: ViewModel;
  readonly corridor: Corridor;
  readonly scene: TimeSpaceScene;
  readonly district: DistrictView;
  readonly size: Size;
  readonly column: LabelColumn;
  /** The vehicle trajectories for each direction. */
  readonly trajectories: readonly Polylines[] | undefined;
}

export const Diagram = (props: Props) => {
  const { model, corridor, scene, district, size, column, trajectories = [] } = props;
  const frame = computeFrame(corridor, size, column);
  const { span, nowMs } = scene;
  // The drawing of a plan alone has no present, and no past to seek to.
  const hasPresent = nowMs >= span.fromMs;
  const clipId = useId();
  const x = createTimeScale(frame, span);
  const y = createDistanceScale(frame, corridor);
  const axisFrame = { ...frame, top: 0, height: frame.bottom };
  const labels = placeLabels(corridor, y, { frame, column });
  const seek = ({ offsetX, detail }: MouseEvent) => {
    const atMs = span.fromMs + (offsetX / plot.width) * (span.toMs - span.fromMs);
    // A click triggered from the keyboard has no pointer position.
    if (detail > 0 && atMs < nowMs) model.pause(atMs);
  };
  const plot = {
    x: frame.left,
    y: frame.top,
    width: Math.max(0, frame.width - frame.left - frame.right),
    height: frame.height - frame.top - frame.bottom,
  };
  return (
    <div class="time-space-drawing">
      <svg
        width={frame.width}
        height={frame.height - frame.bottom}
        role="img"
        aria-label="Time-space diagram. Text descriptions precede and follow it."
      >
        <Hatching />
        <clipPath id={clipId}>
          <rect {...plot} y={0} height={frame.height} />
        </clipPath>
        <TimeAxis frame={frame} span={span} cycleStarts={scene.cycleStarts} hasLabels={false} />
        <g clip-path={`url(#${clipId})`}>
          {scene.ways.map((wayScene) => (
            <Bands
              key={wayScene.way.name}
              x={x}
              y={y}
              scene={wayScene}
              wayIndex={scene.ways.indexOf(wayScene)}
            />
          ))}
          <TrajectoryLines trajectories={trajectories} x={x} y={y} />
          {hasPresent && (
            <rect
              class="veil"
              {...plot}
              x={x(nowMs)}
              width={Math.max(0, x(span.toMs) - x(nowMs))}
            />
          )}
          {scene.ways.map((wayScene, wayIndex) => (
            <g key={wayScene.way.name} data-way={wayScene.way.name}>
              {wayScene.stops.map(({ stop, shown, planned }) => (
                <StripBar
                  key={stop.intersection.id}
                  shown={shown}
                  planned={planned}
                  x={x}
                  y={y(stop.distanceM) + (wayIndex === 0 ? -1 : 1) * (GAP_PX + ACTUAL_BAR_PX)}
                  isUp={wayIndex === 0}
                />
              ))}
            </g>
          ))}
        </g>
        {hasPresent && <NowLine frame={frame} x={x(nowMs)} />}
        <g clip-path={`url(#${clipId})`}>
          {scene.ways.map((wayScene, wayIndex) => (
            <BandwidthLabels
              key={wayScene.way.name}
              x={x}
              y={y}
              frame={frame}
              wayIndex={wayIndex}
              scene={wayScene}
            />
          ))}
        </g>
        {corridor.stops.map(({ intersection: { id }, distanceM }) => (
          <line
            key={id}
            class="stop-line"
            x1={frame.left}
            x2={plot.x + plot.width}
            y1={y(distanceM)}
            y2={y(distanceM)}
          />
        ))}
        <LeaderLines labels={labels} frame={frame} />
        <text class="axis-title" x={2} y={12}>
          Distance along the street ({district.streets.lengthUnit ?? 'm'})
        </text>
      </svg>
      {/* A separate drawing, so that the axis stays visible while a long corridor is scrolled. */}
      <svg class="time-labels" width={frame.width} height={frame.bottom} aria-hidden="true">
        <TimeAxis frame={axisFrame} span={span} cycleStarts={[]} />
        <TimeAxisTitle frame={axisFrame} span={span} />
      </svg>
      {hasPresent && (
        <button
          type="button"
          class="ground"
          tabIndex={-1}
          aria-label="Seek to the clicked time"
          style={toCssBox(plot)}
          onClick={seek}
        />
      )}
      {labels.map((label) => (
        <StopLabel
          key={label.intersection.id}
          model={model}
          district={district}
          label={label}
          column={column}
        />
      ))}
    </div>
  );
};

const toCssBox = (plot: { x: number; y: number; width: number; height: number }) => ({
  left: `${plot.x}px`,
  top: `${plot.y}px`,
  width: `${plot.width}px`,
  height: `${plot.height}px`,
});

/**
 * Computes the plot area. It is tall enough for all labels. It also grows to separate the bars of
 * the two closest intersections, but only up to `STRETCH_MAX`, so that the bands remain readable.
 */
const computeFrame = ({ stops }: Corridor, size: Size, column: LabelColumn): Frame => {
  const lengthM = stops.at(-1)?.distanceM ?? 1;
  const gaps = stops.slice(1).map((stop, k) => stop.distanceM - (stops[k]?.distanceM ?? 0));
  const labelsPx = stops.length * column.rowPx;
  const barsPx = (ROW_PX * lengthM) / Math.max(1, Math.min(...gaps)) + ROW_PX;
  const [top, bottom] = [44, 42];
  const plotPx = Math.max(labelsPx, Math.min(barsPx, STRETCH_MAX * labelsPx));
  const height = Math.max(size.height, plotPx + top + bottom);
  return { width: size.width, height, left: column.widthPx, right: 10, top, bottom };
};

const createDistanceScale = ({ height, top, bottom }: Frame, { stops }: Corridor) => {
  const lengthM = stops.at(-1)?.distanceM || 1;
  const [low, high] = [height - bottom - ROW_PX / 2, top + ROW_PX / 2];
  return (distanceM: number): number => low - (distanceM / lengthM) * (low - high);
};

interface BandProps {
  readonly scene: WayScene;
  readonly x: (ms: number) => number;
  readonly y: (distanceM: number) => number;
  readonly wayIndex: number;
}

const Bands = ({ scene, x, y, wayIndex }: BandProps) => {
  const stops = scene.way.stops.slice(0, scene.reach);
  const line = (departureMs: number) =>
    stops.map((stop) => [x(departureMs + stop.travelMs), y(stop.distanceM)].join(' '));
  const isBroken = scene.reach < scene.way.stops.length;
  return (
    <g class={`bands ${wayIndex === 0 ? 'up' : 'down'} ${isBroken ? 'broken' : ''}`}>
      {scene.bands.map(({ fromMs, toMs }) => (
        <g key={fromMs}>
          <path class="fill" d={`M${[...line(fromMs), ...line(toMs).toReversed()].join('L')}Z`} />
          <path class="edge" d={`M${line(fromMs).join('L')}M${line(toMs).join('L')}`} />
        </g>
      ))}
    </g>
  );
};

/**
 * Labels each green band with its bandwidth. The label is drawn on the longest link, and
 * omitted if it does not fit.
 */
const BandwidthLabels = ({ scene, x, y, wayIndex, frame }: BandProps & { frame: Frame }) => {
  const stops = scene.way.stops.slice(0, scene.reach);
  const gaps = stops
    .slice(1)
    .map((stop, k) => Math.abs(stop.distanceM - (stops[k]?.distanceM ?? 0)));
  const longest = gaps.indexOf(Math.max(...gaps));
  const [a, b] = [stops[longest], stops[longest + 1]];
  if (!a || !b) return null;
  // Off centre, so that the labels of the two directions do not collide.
  const fraction = 0.37;
  const [travelMs, distanceM] = [
    a.travelMs + fraction * (b.travelMs - a.travelMs),
    a.distanceM + fraction * (b.distanceM - a.distanceM),
  ];
  const middle = ({ fromMs, toMs }: BandScene) => x((fromMs + toMs) / 2 + travelMs);
  return (
    <g class={`widths ${wayIndex === 0 ? 'up' : 'down'}`}>
      {scene.bands
        .filter((band) => band.isWhole && band.toMs - band.fromMs >= LABELLED_BAND_MS_MIN)
        .filter((band) => middle(band) > frame.left + LABEL_WIDTH_PX / 2)
        .filter((band) => middle(band) < frame.width - frame.right - LABEL_WIDTH_PX / 2)
        .filter(
          (band, k, bands) =>
            k === 0 || middle(band) - middle(bands[k - 1] ?? band) >= LABEL_WIDTH_PX,
        )
        .map((band) => (
          <text key={band.fromMs} x={middle(band)} y={y(distanceM) + 4} text-anchor="middle">
            {((band.toMs - band.fromMs) / 1000).toFixed(1)} s
          </text>
        ))}
    </g>
  );
};
