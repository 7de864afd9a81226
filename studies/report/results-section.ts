/** Renders the results for the whole network: the finding, the figures and the vehicle classes. */

import { type Comparison, estimateMean, isSignificant } from '../comparison/statistics.ts';
import { describeFallbackReasons } from '../drive/fallback-time.ts';
import {
  compare,
  type Figure,
  formatChange,
  formatEstimate,
  formatNumber,
  formatVerdict,
  type Pair,
  type RunPair,
} from './comparison.ts';
import { type Content, html, type Markup, row, table } from './html.ts';
import type { ReportRun, Variant } from './study.ts';

interface Measure {
  readonly name: string;
  readonly figure: Figure;
  readonly digits?: number;
  readonly isMoreBetter?: true;
  /** The row is omitted if the figure is 0 in every run. */
  readonly isOptional?: true;
}

export const delayOf: Figure = (run) => run.meanDelayS;
export const stopsOf: Figure = (run) => run.meanStops;
export const pedestrianDelayOf: Figure = (run) =>
  run.people > 0 ? run.meanPeopleDelayS : undefined;

const MEASURES: readonly Measure[] = [
  { name: 'Delay per vehicle (s)', figure: delayOf },
  { name: 'Stops per vehicle', figure: stopsOf, digits: 2 },
  { name: 'Delay per person in a vehicle (s)', figure: (run) => run.meanOccupantDelayS },
  { name: 'Delay per pedestrian (s)', figure: pedestrianDelayOf },
  { name: 'Trip duration (s)', figure: (run) => run.meanTripS },
  { name: 'CO₂ (kg)', figure: (run) => run.co2Kg, digits: 0 },
  { name: 'Vehicles that arrived', figure: (run) => run.arrived, digits: 0, isMoreBetter: true },
  { name: 'Vehicles that could not enter', figure: (run) => run.waitingOutside },
  { name: 'Vehicles discarded by SUMO', figure: (run) => run.discarded, isOptional: true },
  { name: 'Vehicles removed by SUMO', figure: (run) => run.removed, isOptional: true },
  { name: 'Teleports', figure: (run) => run.teleports },
  { name: 'Collisions', figure: (run) => run.collisions },
];

const HEADINGS = ['Before', 'After', 'Change', 'Change (%)', 'Result'];

const renderRow = (
  name: string,
  { before, after, change, percent }: Comparison,
  { digits = 1, isMoreBetter }: Partial<Measure> = {},
): Markup =>
  row([
    name,
    formatEstimate(before, digits),
    formatEstimate(after, digits),
    formatChange(change, digits),
    // A percentage of a count that is nearly zero says nothing.
    formatChange(before.mean >= 0.5 || digits > 1 ? percent : undefined),
    formatVerdict(change, { isMoreBetter }),
  ]);

export const renderResults = (pair: Pair): Markup => {
  const rows = MEASURES.flatMap((measure) => {
    const comparison = compare(pair, measure.figure);
    const isEmpty = measure.isOptional && !comparison?.before.mean && !comparison?.after.mean;
    return comparison && !isEmpty ? [renderRow(measure.name, comparison, measure)] : [];
  });
  const classes = compareClasses(pair);
  const classRows = classes.map(({ name, vehicles, delay }) =>
    renderRow(`${name} (${formatNumber(vehicles, 0)})`, delay),
  );
  return html`${table(['Whole network', ...HEADINGS], rows)}
<p class="note">${describeSafety(pair)}</p>
${renderEndToEnd(pair)}
${classes.length > 1 && table(['Delay (s) by class (vehicles)', ...HEADINGS], classRows)}`;
};

const END_TO_END_MEASURES: readonly Measure[] = [
  { name: 'Travel time (s)', figure: (run) => run.endToEnd?.meanTripS },
  { name: 'Stops per trip', figure: (run) => run.endToEnd?.meanStops, digits: 2 },
  {
    name: 'Completed trips',
    figure: (run) => run.endToEnd?.vehicles,
    digits: 0,
    isMoreBetter: true,
  },
];

const renderEndToEnd = (pair: Pair): Content => {
  const rows = END_TO_END_MEASURES.flatMap((measure) => {
    const comparison = compare(pair, measure.figure);
    return comparison ? [renderRow(measure.name, comparison, measure)] : [];
  });
  const lights = pair.after.runs.find(({ endToEnd }) => endToEnd)?.endToEnd?.lights ?? [];
  return (
    rows.length > 0 &&
    html`${table(['Corridor, from end to end', ...HEADINGS], rows)}
<p class="note">Completed trips in both directions along the street through signals ${lights.join(', ')}, including the wait to enter the network.</p>`
  );
};

/** Compares the delay of each vehicle class. */
export const compareClasses = (pair: RunPair) => {
  const names = pair.after.runs.flatMap(({ classes }) => classes.map((one) => one.vehicleClass));
  return [...new Set(names)].flatMap((name) => {
    const find = (run: ReportRun) => run.classes.find((one) => one.vehicleClass === name);
    const delay = compare(pair, (run) => find(run)?.meanDelayS);
    const vehicles = estimateMean(pair.after.runs.map((run) => find(run)?.vehicles ?? 0)).mean;
    return delay ? [{ name, vehicles, delay }] : [];
  });
};

export const countViolations = ({ after }: Pair): number =>
  after.runs.reduce((sum, { unsafe = 0 }) => sum + unsafe, 0);

const describeLongestWaits = (pair: Pair): string | false => {
  const waits = (['before', 'after'] as const).flatMap((side) => {
    const reds = pair[side].runs.flatMap(({ longestRedS }) => longestRedS ?? []);
    return reds.length > 0 ? `${formatNumber(Math.max(...reds), 0)} s ${side}` : [];
  });
  return waits.length > 0 && `Longest wait at red: ${waits.join(', ')}.`;
};

const describeSafety = (pair: Pair): string => {
  const { runs } = pair.after;
  const fallback = estimateMean(runs.map(({ fallbackPercent = 0 }) => fallbackPercent)).mean;
  const unmeasured = Math.max(...runs.map((run) => run.unmeasured));
  return [
    runs.some(({ unsafe }) => unsafe !== undefined) &&
      `Signal safety violations after the change, in all runs: ${countViolations(pair)}.`,
    describeLongestWaits(pair),
    fallback >= 0.05 && `Time in a fallback mode: ${formatNumber(fallback, 1)} %.`,
    ...describeFallbackReasons(runs).map((text) => `Fallback ${text}.`),
    !runs.every((run) => run.junctionCollisionsChecked) &&
      'Collisions inside junctions were not checked.',
    unmeasured > 0 && `The scenario excludes up to ${unmeasured} vehicles from measurement.`,
  ]
    .filter(Boolean)
    .join(' ');
};

/** Takes the place of the finding if the runs cannot be compared. */
export const renderRefusal = (pair: Pair, reason: string): Markup => {
  const violations = countViolations(pair);
  return html`<div class="finding">
${violations > 0 && html`<p class="worse">The signals violated a safety rule ${violations} times. Do not use this control.</p>`}
<p><strong>This report gives no change in delay, because ${reason}.</strong>
A comparison of these runs would say nothing about the control.</p></div>`;
};

export const renderFinding = (
  pair: Pair,
  [gains, losses, assumptions]: readonly string[],
  caveats: readonly Content[],
): Content => {
  const delay = compare(pair, delayOf);
  return (
    delay &&
    html`<div class="finding">
<p><strong>${gains}</strong></p>
<p><strong>${losses}</strong></p>
<p>${assumptions}</p>
${renderBars(pair, delay)}</div>
${caveats.map((caveat) => html`<p class="remark"><strong>${caveat}</strong></p>`)}`
  );
};

/** Follows the finding, because a gain over fixed times overstates the gain over simple actuation. */
export const renderActuatedComparison = (runs: readonly ReportRun[], after: Variant): Content => {
  const pair = { before: { name: 'SUMO’s actuated control', runs }, after };
  const delay = compare(pair, delayOf);
  return (
    delay &&
    html`<div class="finding">
<p><strong>${describeChange(`Compared with ${pair.before.name}, delay per vehicle`, delay, { digits: 1, unit: ' s' })}.</strong>
That control replaces the fixed greens of the existing program,
and keeps its phases, ambers and clearances. ${describeLongestWaits(pair)}</p>
${renderBars(pair, delay)}</div>`
  );
};

/** Returns a sentence without its full stop. */
export const describeChange = (
  subject: string,
  { before, after, change, percent }: Comparison,
  { digits, unit }: { digits: number; unit: string },
): string => {
  const [from, to] = [before, after].map(({ mean }) => `${formatNumber(mean, digits)}${unit}`);
  if (change.mean === 0 && !change.margin) return `${subject} stays at ${from}`;
  if (!isSignificant(change)) {
    const reason =
      change.margin === undefined
        ? 'but one seed cannot show whether that is chance'
        : 'which is not a statistically significant difference';
    return `${subject} is ${from} before and ${to} after, ${reason}`;
  }
  const size = percent
    ? `, by ${formatNumber(Math.abs(percent.mean), 1)} ± ${formatNumber(percent.margin ?? 0, 1)} %`
    : '';
  return `${subject} ${change.mean < 0 ? 'falls' : 'rises'} from ${from} to ${to}${size}`;
};

/** Draws the delay before and after as bars from zero, with their intervals. */
const renderBars = (pair: Pair, delay: Comparison): Markup => {
  const sides = ['before', 'after'] as const;
  const maxS = Math.max(1, ...sides.map((side) => delay[side].mean + (delay[side].margin ?? 0)));
  const x = (valueS: number) => `${((100 * Math.max(0, valueS)) / maxS).toFixed(1)}%`;
  const bars = sides.map((side) => {
    const { mean, margin = 0 } = delay[side];
    return html`<span>${side === 'before' ? 'Before' : 'After'}: ${pair[side].name}</span>
<svg aria-hidden="true"><rect class="${side}" width="${x(mean)}" height="16"/><line x1="${x(mean - margin)}" x2="${x(mean + margin)}" y1="8" y2="8"/></svg>
<span>${formatEstimate(delay[side])} s</span>`;
  });
  return html`<div class="bars">${bars}</div>`;
};
