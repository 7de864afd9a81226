/**
 * Draws the time-space diagram of a corridor as SVG, with time on the x-axis and distance, to
 * scale, on the y-axis. It shows the signal states of each intersection in both directions, and the
 * trajectory of each vehicle. It also shows the green bands, in which a vehicle at the speed limit
 * passes every signal on green.
 */

import { DISPLAY_UNITS } from '../../protocol/district/length.ts';
import type { Corridor, CorridorDirection } from '../../simulation/time-space/corridor.ts';
import type { Polylines } from '../../simulation/time-space/vehicle-line.ts';
import type { LampInterval, TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import {
  box,
  createScale,
  element,
  group,
  line,
  type Plot,
  renderSvgDocument,
  type Scale,
  textElement,
  timeAxis,
  timeAxisTitle,
  toPathData,
  truncatedLabel,
  verticalAxis,
} from './svg.ts';

export interface DirectionData {
  readonly way: CorridorDirection;
  readonly stops: readonly {
    readonly shown: readonly LampInterval[];
    /** The arrivals on green, such as `64 %` or `7 of 11`. */
    readonly onGreen: string;
  }[];
  readonly lines: Polylines;
  /**
   * Green bands: the periods in which a vehicle that leaves the first intersection passes every
   * signal on green.
   */
  readonly bands: readonly TimeRange[];
}

export interface TimeSpaceDiagram {
  readonly corridor: Corridor;
  readonly span: TimeRange;
  /** Time of day at which the scenario starts, in seconds after midnight. */
  readonly beginS: number;
  readonly ways: readonly DirectionData[];
  /** Set for the diagram of a timing plan, which has no vehicles: the label of each intersection. */
  readonly planLabels?: ReadonlyMap<string, string>;
  /** Labels distances in feet and speeds in miles per hour. */
  readonly isImperial?: boolean;
  /** The other street of a single intersection, in case that street is the busier one. */
  readonly crossStreet?: TimeSpaceDiagram | undefined;
}

interface Layout extends Omit<Plot, 'bottom'> {
  readonly width: number;
  /** The limits of the plot's height. */
  readonly heightMin: number;
  readonly heightMax: number;
}

const FILE_LAYOUT: Layout = {
  width: 1500,
  left: 150,
  right: 1350,
  top: 84,
  heightMin: 420,
  heightMax: 900,
};
/** Two diagrams of this size fit on a printed page. */
const PAGE_LAYOUT: Layout = {
  width: 860,
  left: 172,
  right: 735,
  top: 8,
  heightMin: 260,
  heightMax: 380,
};
/** A plan has street names as labels. */
const PLAN_LAYOUT: Layout = { ...PAGE_LAYOUT, left: 235, right: 755 };
/** The height of a plot that shares its page with text. */
const COMPACT_HEIGHT_PX = 300;
const PLAN_LABEL_CHARACTERS = 22;
const { m: METRIC, ft: IMPERIAL } = DISPLAY_UNITS;
const LEGEND_ROW_PX = 18;
/**
 * Two lower limits on the plot height: one in pixels per metre of corridor, and one in pixels per
 * intersection.
 */
const PX_PER_M = 0.6;
const PX_PER_STOP = 60;
/** The height of an intersection's labels, which have one line for each direction. */
const LABEL_PX = 28;
const BAR_PX = 6;
/** The width of the line that leads from a displaced label to its bars. */
const LEADER_PX = 60;
/** Maximum length of an intersection name that fits to the left of the axis. */
const NAME_CHARACTERS = 13;
/**
 * Distance that the diagram extends beyond the first and last intersections, to show approaching
 * vehicles.
 */
export const MARGIN_M = 120;

const directionClassOf = (index: number): 'up' | 'down' => (index === 0 ? 'up' : 'down');

/** Renders the diagram as an SVG file. */
export const renderTimeSpaceSvg = (
  diagram: TimeSpaceDiagram,
  heading: { readonly title: string; readonly subtitle: string },
): string => {
  const { height, children } = draw(diagram, FILE_LAYOUT, 'plot');
  return renderSvgDocument({ ...heading, width: FILE_LAYOUT.width, height }, children);
};

/**
 * Renders the diagram as an element of an HTML page, which must contain `PRINT_STYLE`. `id` must be
 * unique in the page.
 */
export const renderTimeSpaceElement = (
  diagram: TimeSpaceDiagram,
  {
    id,
    label,
    isCompact,
  }: { readonly id: string; readonly label: string; readonly isCompact?: boolean },
): string => {
  const layout = diagram.planLabels ? PLAN_LAYOUT : PAGE_LAYOUT;
  const heightMax = isCompact ? COMPACT_HEIGHT_PX : layout.heightMax;
  const { height, children } = draw(diagram, { ...layout, heightMax }, id);
  const viewBox = `0 0 ${PAGE_LAYOUT.width} ${height}`;
  return element('svg', { viewBox, role: 'img', 'aria-label': label }, children);
};

/** Returns a label's position for each stop, moved upwards where it would overlap the one below. */
const placeLabels = ({ stops }: Corridor, y: Scale, { top }: Plot): Map<string, number> => {
  let previous = Number.POSITIVE_INFINITY;
  const placed = stops.map(({ intersection, distanceM }, k) => {
    const highest = top + (stops.length - k - 0.5) * LABEL_PX;
    previous = Math.min(Math.max(y(distanceM), highest), previous - LABEL_PX);
    return [intersection.id, previous] as const;
  });
  return new Map(placed);
};

const draw = (diagram: TimeSpaceDiagram, layout: Layout, clipId: string) => {
  const { corridor, span, beginS, ways, planLabels } = diagram;
  const lengthM = corridor.stops.at(-1)?.distanceM ?? 0;
  const desiredHeight = Math.max(
    lengthM * PX_PER_M,
    corridor.stops.length * PX_PER_STOP,
    layout.heightMin,
  );
  const heightMax = Math.max(layout.heightMax, (corridor.stops.length + 1) * LABEL_PX);
  const plot = { ...layout, bottom: layout.top + Math.min(heightMax, desiredHeight) };
  const x = createScale([span.fromMs, span.toMs], [plot.left, plot.right]);
  const y = createScale([-MARGIN_M, lengthM + MARGIN_M], [plot.bottom, plot.top]);
  const times = [beginS + span.fromMs / 1000, beginS + span.toMs / 1000] as const;
  const timeOfDayScale = createScale(times, [plot.left, plot.right]);
  const clip = element('clipPath', { id: clipId }, [
    box([plot.left, plot.top], [plot.right, plot.bottom], ''),
  ]);
  const labels = placeLabels(corridor, y, plot);
  const labelY = (id: string) => labels.get(id) ?? 0;
  const legend = renderLegend(diagram, plot);
  const unit = diagram.isImperial ? IMPERIAL : METRIC;
  const children = [
    clip,
    ...verticalAxis(
      {
        values: lengthM > 0 ? [0, lengthM / unit.lengthM] : [-MARGIN_M, MARGIN_M],
        y: (value) => y(value * unit.lengthM),
        title: `distance (${unit.length})`,
        minSpacingPx: 45,
      },
      plot,
    ),
    ...timeAxis(times, timeOfDayScale, plot),
    timeAxisTitle(plot, planLabels && 'time from the common reference of the offsets'),
    group({ 'clip-path': `url(#${clipId})` }, [
      ...ways.flatMap((way, index) =>
        renderGreenBands(way, { x, y, kind: directionClassOf(index) }),
      ),
      ...ways.flatMap(({ lines }, index) =>
        lines.map((points) =>
          element('path', {
            d: toPathData(points.map(({ ms, m }) => [x(ms), y(m)])),
            class: directionClassOf(index),
          }),
        ),
      ),
      ...ways.flatMap((way, index) =>
        renderSignalBars(way, { x, y, kind: directionClassOf(index) }),
      ),
    ]),
    ...corridor.stops.flatMap(({ intersection: { id }, distanceM }) =>
      Math.abs(labelY(id) - y(distanceM)) > BAR_PX
        ? line([plot.left - LEADER_PX, labelY(id)], [plot.left, y(distanceM)], 'axis')
        : [],
    ),
    ...corridor.stops.map(({ intersection: { id } }) =>
      truncatedLabel(
        planLabels?.get(id) ?? id,
        planLabels ? PLAN_LABEL_CHARACTERS : NAME_CHARACTERS,
        { x: 14, y: labelY(id) + 4, class: 'strong' },
      ),
    ),
    ...ways.flatMap(({ way, stops }, index) =>
      way.stops.map(({ intersection }, k) =>
        textElement(`${stops[k]?.onGreen} on green`, {
          x: plot.right + 8,
          y: labelY(intersection.id) + (index === 0 ? -3 : 11),
          class: `${directionClassOf(index)} small`,
        }),
      ),
    ),
    ...legend.children,
  ];
  return { height: legend.bottom + (layout === FILE_LAYOUT ? 28 : 8), children };
};

interface Drawing {
  readonly x: Scale;
  readonly y: Scale;
  readonly kind: 'up' | 'down';
}

/**
 * Renders the signal state bars for one direction of travel. Bars for traffic moving up the diagram
 * are above the intersection's line, and those for the opposite direction are below it.
 */
const renderSignalBars = ({ way, stops }: DirectionData, { x, y, kind }: Drawing): string[] =>
  way.stops.flatMap(({ distanceM }, k) => {
    const middle = y(distanceM) + (kind === 'up' ? -1 : 1) * (BAR_PX / 2 + 1);
    return (stops[k]?.shown ?? []).map(({ fromMs, toMs, lamp }) => {
      if (lamp === 'flashingRed' || lamp === 'flashingAmber') {
        return line([x(fromMs), middle], [x(toMs), middle], lamp);
      }
      // Red is drawn thinner, so that it can be distinguished from green without colour.
      const half = lamp === 'red' ? 1 : lamp === 'greenPermissive' ? BAR_PX / 2 - 0.5 : BAR_PX / 2;
      return box([x(fromMs), middle - half], [x(toMs), middle + half], lamp);
    });
  });

const renderGreenBands = ({ way, bands }: DirectionData, { x, y, kind }: Drawing): string[] =>
  bands.map(({ fromMs, toMs }) => {
    const side = (ms: number) =>
      way.stops.map(({ distanceM, travelMs }) => [x(ms + travelMs), y(distanceM)] as const);
    const outline = [...side(fromMs), ...side(toMs).toReversed()];
    return element('path', { d: `${toPathData(outline)}Z`, class: `${kind} band` });
  });

const renderLegend = ({ ways, planLabels, isImperial }: TimeSpaceDiagram, plot: Plot & Layout) => {
  const unit = isImperial ? IMPERIAL : METRIC;
  let y = plot.bottom + 62;
  const lamps = [
    ['green', 'green'],
    ['greenPermissive', 'permissive green'],
    ['amber', planLabels ? 'yellow' : 'amber'],
    ['red', 'red'],
  ] as const;
  const hasBands = ways.some(({ bands }) => bands.length > 0);
  const entries = [
    ...ways.map(({ way }, index) => ({
      mark: (x: number) => line([x, y], [x + 26, y - 8], directionClassOf(index)),
      text: `${way.name}${planLabels ? '' : ' vehicle'} (mean limit ${Math.round(way.speedMps / unit.speedMps)} ${unit.speed})`,
    })),
    ...lamps.map(([lamp, text]) => ({
      mark: (x: number) => {
        const half = lamp === 'red' ? 1 : BAR_PX / 2;
        return box([x, y - 4 - half], [x + 26, y - 4 + half], lamp);
      },
      text,
    })),
    // A timing plan never flashes.
    ...(planLabels
      ? []
      : [
          {
            mark: (x: number) => line([x, y - 4], [x + 26, y - 4], 'flashingRed'),
            text: 'flashing',
          },
        ]),
    ...(hasBands
      ? [
          {
            mark: (x: number) => box([x, y - 9], [x + 26, y + 1], 'up band'),
            text: 'green band at the speed limit',
          },
        ]
      : []),
  ];
  let x = plot.left;
  const children = entries.flatMap(({ mark, text }) => {
    const endPx = 32 + text.length * 6.6;
    if (x + endPx > plot.width) [x, y] = [plot.left, y + LEGEND_ROW_PX];
    const at = x;
    x += endPx + 20;
    return [mark(at), textElement(text, { x: at + 32, y, class: 'small' })];
  });
  return { children, bottom: y };
};
