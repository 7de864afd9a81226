/**
 * Generates SVG elements, axes and complete documents in the web UI's colours, for light and dark
 * backgrounds. Each document is self-contained and needs no scripts, fonts or other files.
 */
import { escapeXml } from '../../runtime/xml-text.ts';

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Formats an attribute value. Numbers are rounded to a tenth of a pixel. */
const formatAttribute = (value: string | number): string =>
  typeof value === 'number' ? `${Math.round(value * 10) / 10}` : escapeXml(value);

/**
 * Renders an SVG element. `children` must be markup that is already escaped, such as the output of
 * this function.
 */
export const element = (
  name: string,
  attributes: Attributes,
  children: readonly string[] = [],
): string => {
  const formatted = Object.entries(attributes).flatMap(([key, value]) =>
    value === undefined ? [] : [` ${key}="${formatAttribute(value)}"`],
  );
  const content = children.join('');
  return content
    ? `<${name}${formatted.join('')}>${content}</${name}>`
    : `<${name}${formatted.join('')}/>`;
};

export const group = (attributes: Attributes, children: readonly string[]): string =>
  children.length > 0 ? element('g', attributes, ['\n', ...children.map((one) => `${one}\n`)]) : '';

export const textElement = (text: string, attributes: Attributes): string =>
  element('text', attributes, [escapeXml(text)]);

/**
 * Renders a name, truncated to `charactersMax` characters. A truncated name has the full name as
 * its tooltip.
 */
export const truncatedLabel = (
  name: string,
  charactersMax: number,
  attributes: Attributes,
): string => {
  if (name.length <= charactersMax) return textElement(name, attributes);
  const half = Math.floor((charactersMax - 1) / 2);
  const short = `${name.slice(0, half)}…${name.slice(-half)}`;
  return element('text', attributes, [escapeXml(short), element('title', {}, [escapeXml(name)])]);
};

export const line = (
  [x1, y1]: readonly [number, number],
  [x2, y2]: readonly [number, number],
  className: string,
): string => element('line', { x1, y1, x2, y2, class: className });

/** Renders a rectangle from its top-left and bottom-right corners. */
export const box = (
  [x1, y1]: readonly [number, number],
  [x2, y2]: readonly [number, number],
  className: string,
): string => element('rect', { x: x1, y: y1, width: x2 - x1, height: y2 - y1, class: className });

/** Returns the SVG path data of a polyline through the points. */
export const toPathData = (points: readonly (readonly [number, number])[]): string =>
  points
    .map(([x, y], k) => `${k === 0 ? 'M' : 'L'}${formatAttribute(x)} ${formatAttribute(y)}`)
    .join('');

const LIGHT_COLOURS = `
svg { --paper: #ffffff; --line: #dbe1df; --text: #17211e; --faint: #5b6965;
  --up: #0b6e8f; --down: #8a3f9e; --green: #12a558; --amber: #e08e00; --red: #c9372c; }
`;

const DARK_COLOURS = `@media (prefers-color-scheme: dark) {
  svg { --paper: #171d1b; --line: #2c3633; --text: #e4ebe8; --faint: #93a19c;
    --up: #5cc4e4; --down: #d79cf0; --green: #2fd27a; --amber: #ffb020; --red: #ff6f64; }
}
`;

const SHAPES = `text { font: 12px system-ui, "DejaVu Sans", sans-serif; fill: var(--text); }
.title { font-size: 17px; font-weight: 600; }
.small, .tick { fill: var(--faint); font-size: 11px; }
.strong { font-weight: 600; }
.paper { fill: var(--paper); }
.grid { stroke: var(--line); }
.axis { stroke: var(--faint); }
.up { fill: var(--up); stroke: var(--up); }
.down { fill: var(--down); stroke: var(--down); }
text.up, text.down { stroke: none; }
path.up, path.down { fill: none; stroke-width: 0.9; opacity: 0.75; }
.up.band, .down.band { stroke: none; opacity: 0.16; }
path.up.band { fill: var(--up); }
path.down.band { fill: var(--down); }
.green, .flashingGreen { fill: var(--green); }
.greenPermissive { fill: var(--paper); stroke: var(--green); }
.amber, .redAmber { fill: var(--amber); }
.red { fill: var(--red); }
.flashingRed, .flashingAmber { stroke: var(--amber); stroke-width: 3; stroke-dasharray: 3 3; }
.start { fill: none; stroke: var(--green); stroke-width: 1.6; }
.end { fill: none; stroke: var(--red); stroke-width: 1.6; }
.dot { fill: var(--text); opacity: 0.75; }
.time { fill: var(--green); opacity: 0.13; }
`;

/** The style sheet for drawings inside a page that is meant for paper. */
export const PRINT_STYLE = LIGHT_COLOURS + SHAPES;

export interface SvgDocument {
  readonly width: number;
  readonly height: number;
  readonly title: string;
  /** A single line of text below the title. */
  readonly subtitle: string;
}

/** True if a text begins like a result of `renderSvgDocument`. */
export const isSvgDocument = (head: string): boolean =>
  /^<svg [^>]*role="img">\n<title>.*<\/style><rect [^>]*class="paper"/s.test(head);

/** Renders a complete SVG document. The title and subtitle occupy the top 60 pixels. */
export const renderSvgDocument = (
  { width, height, title, subtitle }: SvgDocument,
  children: readonly string[],
): string =>
  `${element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      viewBox: `0 0 ${width} ${height}`,
      width,
      height,
      role: 'img',
    },
    [
      '\n',
      element('title', {}, [escapeXml(`${title}. ${subtitle}`)]),
      element('style', {}, [LIGHT_COLOURS, DARK_COLOURS, SHAPES]),
      box([0, 0], [width, height], 'paper'),
      '\n',
      textElement(title, { x: 20, y: 30, class: 'title' }),
      textElement(subtitle, { x: 20, y: 50, class: 'small' }),
      '\n',
      ...children.map((one) => `${one}\n`),
    ],
  )}\n`;

export interface Plot {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export type Scale = (value: number) => number;

/**
 * Creates a linear scale from values to pixels. A reversed pixel range makes values increase
 * upwards.
 */
export const createScale =
  ([from, to]: readonly [number, number], [start, end]: readonly [number, number]): Scale =>
  (value) =>
    start + ((value - from) / (to - from || 1)) * (end - start);

const TIME_STEPS_S = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 21_600];
const ROUND_STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000];

const computeTicks = (
  from: number,
  to: number,
  steps: readonly number[],
  maxTicks: number,
): number[] => {
  const step = steps.find((one) => (to - from) / one <= maxTicks) ?? (to - from) / maxTicks;
  const first = Math.ceil(from / step);
  const count = Math.floor(to / step + 1e-9) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, k) => (first + k) * step);
};

/** Formats seconds after midnight as a time of day, such as `16:05:30`. */
export const formatTimeOfDay = (timeS: number): string =>
  [timeS / 3600, (timeS / 60) % 60, timeS % 60]
    .map((part) => `${Math.floor(part)}`.padStart(2, '0'))
    .join(':');

/** Renders the time axis below a plot. The range is in seconds after midnight. */
export const timeAxis = (
  [fromS, toS]: readonly [number, number],
  x: Scale,
  { left, right, top, bottom }: Plot,
): string[] => [
  ...computeTicks(fromS, toS, TIME_STEPS_S, (right - left) / 75).flatMap((timeS) => [
    line([x(timeS), top], [x(timeS), bottom + 4], 'grid'),
    textElement(formatTimeOfDay(timeS), {
      x: x(timeS),
      y: bottom + 17,
      class: 'tick',
      'text-anchor': 'middle',
    }),
  ]),
  line([left, bottom], [right, bottom], 'axis'),
];

export const timeAxisTitle = (
  { left, right, bottom }: Plot,
  title = 'time of day in the scenario',
): string =>
  textElement(`${title} (h:min:s)`, {
    x: (left + right) / 2,
    y: bottom + 34,
    class: 'small',
    'text-anchor': 'middle',
  });

interface VerticalAxisOptions {
  readonly values: readonly [number, number];
  readonly y: Scale;
  readonly title: string;
  /** Minimum distance between two tick labels. */
  readonly minSpacingPx: number;
}

/** Renders a vertical axis with round tick values and a title, to the left of a plot. */
export const verticalAxis = (
  { values: [from, to], y, title, minSpacingPx }: VerticalAxisOptions,
  { left, right, top, bottom }: Plot,
): string[] => [
  ...computeTicks(from, to, ROUND_STEPS, (bottom - top) / minSpacingPx).flatMap((value) => [
    line([left, y(value)], [right, y(value)], 'grid'),
    textElement(`${value}`, { x: left - 6, y: y(value) + 4, class: 'tick', 'text-anchor': 'end' }),
  ]),
  line([left, top], [left, bottom], 'axis'),
  element(
    'g',
    {
      transform: `translate(${left - (to >= 10_000 ? 48 : 40)} ${(top + bottom) / 2}) rotate(-90)`,
    },
    [textElement(title, { x: 0, y: 0, class: 'small', 'text-anchor': 'middle' })],
  ),
];
