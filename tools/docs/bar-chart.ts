/**
 * Draws groups of horizontal bars as an SVG file. The chart is narrow, so that its text stays legible
 * on a phone. It has its own background, because a page's theme need not be the system's.
 */

import { escapeXml } from '../../runtime/xml-text.ts';
import { element, textElement } from '../../studies/diagrams/svg.ts';

interface BarChart {
  readonly title: string;
  /** The name of each bar of a group, from the top. There are colours for four. */
  readonly series: readonly string[];
  readonly groups: readonly BarGroup[];
}

interface BarGroup {
  readonly name: string;
  /** A second line below the name. */
  readonly note?: string | undefined;
  /** One value for each series. */
  readonly values: readonly number[];
}

const WIDTH = 490;
const MARGIN = 12;
/** The title, and a legend of two rows and two columns. */
const HEADER_HEIGHT = 86;
const BARS_X = 168;
const BAR_LENGTH_MAX = 276;
const BAR_PITCH = 14;
const GROUP_GAP = 12;
const LEGEND_PITCH = { x: 246, y: 20 };

/** Grey, blue and two oranges of different lightness stay distinct with the common kinds of colour blindness. */
const STYLE = `<style>
svg { --page: #fff; --text: #1f2328; }
svg { --bar0: #8c959f; --bar1: #0b5cad; --bar2: #d9730d; --bar3: #7a3a00; }
@media (prefers-color-scheme: dark) {
  svg { --page: #0d1117; --text: #e6edf3; }
  svg { --bar0: #768390; --bar1: #58a6ff; --bar2: #ffb454; --bar3: #c9620a; }
}
text { font: 15px Helvetica, Arial, sans-serif; fill: var(--text, #1f2328); }
.title { font-weight: bold; }
.small { font-size: 14px; }
.name { text-anchor: end; }
.page { fill: var(--page, #fff); }
.bar0 { fill: var(--bar0); }
.bar1 { fill: var(--bar1); }
.bar2 { fill: var(--bar2); }
.bar3 { fill: var(--bar3); }
</style>`;

const drawText = (x: number, y: number, text: string, classes?: string): string =>
  textElement(text, { x, y, class: classes });

const drawBar = (x: number, y: number, width: number, seriesIndex: number): string =>
  element('rect', { x, y, width, height: BAR_PITCH - 2, class: `bar${seriesIndex}` });

const drawLegendEntry = (name: string, index: number): string => {
  const x = MARGIN + (index % 2) * LEGEND_PITCH.x;
  const y = 38 + Math.floor(index / 2) * LEGEND_PITCH.y;
  return drawBar(x, y, 14, index) + drawText(x + 20, y + 11, name);
};

const drawGroup = ({ name, note, values }: BarGroup, top: number, scale: number): string[] => {
  const nameY = top + (values.length * BAR_PITCH) / 2 + (note ? -4 : 4);
  return [
    drawText(BARS_X - 8, nameY, name, 'name'),
    ...(note ? [drawText(BARS_X - 8, nameY + 16, note, 'name small')] : []),
    ...values.map((value, index) => {
      const y = top + index * BAR_PITCH;
      const length = Math.round(value * scale);
      const label = drawText(BARS_X + length + 4, y + 11, value.toFixed(0), 'small');
      return drawBar(BARS_X, y, length, index) + label;
    }),
  ];
};

/** Lists every value, for a screen reader that opens the file by itself. */
const describeValues = ({ series, groups }: BarChart): string =>
  groups
    .map(({ name, values }) => {
      const bars = values.map((value, index) => `${series[index]} ${value.toFixed(0)}`);
      return `${name}: ${bars.join(', ')}.`;
    })
    .join('\n');

export const drawBarChart = (chart: BarChart): string => {
  const { title, series, groups } = chart;
  const groupPitch = series.length * BAR_PITCH + GROUP_GAP;
  const height = HEADER_HEIGHT + groups.length * groupPitch;
  const scale = BAR_LENGTH_MAX / Math.max(...groups.flatMap(({ values }) => values));
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" role="img" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}">`,
    `<title>${escapeXml(title)}</title>`,
    `<desc>${escapeXml(describeValues(chart))}</desc>`,
    STYLE,
    `<rect width="${WIDTH}" height="${height}" rx="6" class="page"/>`,
    drawText(MARGIN, 24, title, 'title'),
    ...series.map(drawLegendEntry),
    ...groups.flatMap((group, k) => drawGroup(group, HEADER_HEIGHT + k * groupPitch, scale)),
    '</svg>\n',
  ].join('\n');
};
