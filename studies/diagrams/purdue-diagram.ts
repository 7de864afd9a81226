/**
 * Draws Purdue coordination diagrams as SVG (Day et al. 2014). Each arrival at an approach is a
 * dot, with time of day on the x-axis and time in cycle on the y-axis. A cycle starts at the end of
 * green. Two lines mark the start and the end of green, so dots between them are arrivals on green.
 */

import { sumOf } from '../../protocol/arithmetic.ts';
import { quantile } from '../../protocol/quantile.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import type { TimeRange } from '../../simulation/traffic/lamp-strip.ts';
import {
  box,
  createScale,
  element,
  group,
  line,
  renderSvgDocument,
  textElement,
  timeAxis,
  timeAxisTitle,
  toPathData,
  truncatedLabel,
  verticalAxis,
} from './svg.ts';

/**
 * The green intervals and vehicle arrival times of one approach, in milliseconds since the start of
 * the scenario.
 */
export interface Approach {
  readonly name: string;
  readonly greens: readonly TimeRange[];
  readonly arrivals: readonly number[];
  readonly onGreen: number;
}

export interface PurdueDiagram {
  readonly title: string;
  readonly subtitle: string;
  readonly span: TimeRange;
  /** Time of day at which the scenario starts, in seconds after midnight. */
  readonly beginS: number;
  readonly approaches: readonly Approach[];
}

/** A cycle, measured from the end of one green to the end of the next. */
export interface Cycle {
  readonly startMs: number;
  readonly greenMs: number;
  readonly endMs: number;
}

/**
 * Splits the greens of an approach into cycles. The first cycle starts at the end of the first
 * green.
 */
export const splitIntoCycles = (greens: readonly TimeRange[]): Cycle[] =>
  greens.slice(1).map(({ fromMs, toMs }, k) => ({
    startMs: greens[k]?.toMs ?? 0,
    greenMs: fromMs,
    endMs: toMs,
  }));

const WIDTH_PX = 1200;
const PANEL_PX = 190;
const PANEL_GAP_PX = 64;
/** Maximum length of an approach name that fits above a panel, next to the statistics. */
const NAME_CHARACTERS = 60;
const TOP_PX = 112;
const LEFT_PX = 70;
const RIGHT_PX = WIDTH_PX - 40;
/**
 * Quantile of the cycle lengths that sets the y-axis range. Longer cycles are clipped, so that one
 * outlier does not compress the rest.
 */
const CYCLE_QUANTILE = 0.98;

export const renderPurdueSvg = (diagram: PurdueDiagram): string => {
  const { approaches } = diagram;
  const height = TOP_PX + approaches.length * (PANEL_PX + PANEL_GAP_PX) + 10;
  return renderSvgDocument({ ...diagram, width: WIDTH_PX, height }, [
    ...renderLegend(),
    ...approaches.map((approach, k) => renderPanel(approach, k, diagram)),
  ]);
};

const renderPanel = (
  approach: Approach,
  index: number,
  { span, beginS }: PurdueDiagram,
): string => {
  const top = TOP_PX + index * (PANEL_PX + PANEL_GAP_PX);
  const plot = { left: LEFT_PX, right: RIGHT_PX, top, bottom: top + PANEL_PX };
  const cycles = splitIntoCycles(approach.greens);
  const highestS = Math.max(10, (quantile(cycles.map(lengthS), CYCLE_QUANTILE) || 0) * 1.08);
  const times = [beginS + span.fromMs / 1000, beginS + span.toMs / 1000] as const;
  const x = createScale([span.fromMs, span.toMs], [plot.left, plot.right]);
  const y = createScale([0, highestS], [plot.bottom, plot.top]);
  const inCycle = ({ startMs }: Cycle, ms: number) => y((ms - startMs) / 1000);
  // Draw the start and end of green as step lines, because each value is constant within a cycle.
  const steps = (ms: (cycle: Cycle) => number) =>
    toPathData(
      cycles.flatMap((cycle) => {
        const at = inCycle(cycle, ms(cycle));
        return [[x(cycle.startMs), at] as const, [x(cycle.endMs), at] as const];
      }),
    );
  const id = `panel-${index}`;
  return group({}, [
    element('clipPath', { id }, [box([plot.left, plot.top], [plot.right, plot.bottom], '')]),
    ...verticalAxis(
      { values: [0, highestS], y, title: 'time in cycle (s)', minSpacingPx: 36 },
      plot,
    ),
    ...timeAxis(times, createScale(times, [plot.left, plot.right]), plot),
    group({ 'clip-path': `url(#${id})` }, [
      ...cycles.map((cycle) =>
        box(
          [x(cycle.startMs), inCycle(cycle, cycle.endMs)],
          [x(cycle.endMs), inCycle(cycle, cycle.greenMs)],
          'time',
        ),
      ),
      element('path', { d: steps(({ greenMs }) => greenMs), class: 'start' }),
      element('path', { d: steps(({ endMs }) => endMs), class: 'end' }),
      ...assignArrivalsToCycles(approach, cycles).map(([ms, cycle]) =>
        element('circle', { cx: x(ms), cy: inCycle(cycle, ms), r: 1.8, class: 'dot' }),
      ),
    ]),
    truncatedLabel(approach.name, NAME_CHARACTERS, { x: plot.left, y: top - 8, class: 'strong' }),
    textElement(formatStatistics(approach, cycles), {
      x: plot.right,
      y: top - 8,
      class: 'small',
      'text-anchor': 'end',
    }),
    timeAxisTitle(plot),
  ]);
};

const lengthS = ({ startMs, endMs }: Cycle): number => (endMs - startMs) / 1000;

/** Pairs each arrival with its cycle. Both lists must be sorted by time. */
const assignArrivalsToCycles = (
  { arrivals }: Approach,
  cycles: readonly Cycle[],
): [number, Cycle][] => {
  let index = 0;
  return arrivals.flatMap((ms): [number, Cycle][] => {
    while ((cycles[index]?.endMs ?? Number.POSITIVE_INFINITY) <= ms) index += 1;
    const cycle = cycles[index];
    return cycle && cycle.startMs <= ms ? [[ms, cycle]] : [];
  });
};

const formatStatistics = (
  { arrivals, onGreen, greens }: Approach,
  cycles: readonly Cycle[],
): string => {
  const percent = arrivals.length > 0 ? (100 * onGreen) / arrivals.length : 0;
  const cycleS = sumOf(cycles.map(lengthS)) / Math.max(1, cycles.length);
  const greenS = sumOf(greens.map(({ fromMs, toMs }) => toMs - fromMs)) / 1000;
  return [
    `${percent.toFixed(0)} % of ${pluralise(arrivals.length, 'arrival')} on green`,
    `mean cycle ${cycleS.toFixed(0)} s`,
    `mean green ${(greenS / Math.max(1, greens.length)).toFixed(0)} s`,
  ].join(' · ');
};

const renderLegend = (): string[] => {
  const y = 76;
  const entries = [
    [(x: number) => element('circle', { cx: x + 13, cy: y - 4, r: 2.2, class: 'dot' }), 'arrival'],
    [(x: number) => line([x, y - 4], [x + 26, y - 4], 'start'), 'start of green'],
    [(x: number) => line([x, y - 4], [x + 26, y - 4], 'end'), 'end of green, start of next cycle'],
    [(x: number) => box([x, y - 10], [x + 26, y + 2], 'time'), 'green'],
  ] as const;
  let x = LEFT_PX;
  return entries.flatMap(([mark, text]) => {
    const at = x;
    x += 56 + text.length * 6.4;
    return [mark(at), textElement(text, { x: at + 32, y, class: 'small' })];
  });
};
