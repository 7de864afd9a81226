/** Compares one figure between two variants, seed by seed, and formats the comparison. */
import {
  type Comparison,
  comparePaired,
  type Estimate,
  isSignificant,
} from '../comparison/statistics.ts';
import { html, type Markup } from './html.ts';
import type { ReportRun, Variant } from './study.ts';

export interface Pair<Side = Variant> {
  readonly before: Side;
  readonly after: Side;
}

export type RunPair = Pair<Pick<Variant, 'runs'>>;

/** Returns undefined if the run does not have the figure. */
export type Figure = (run: ReportRun) => number | undefined;

/** Uses the seeds in which both variants have the figure. Returns undefined if there are none. */
export const compare = ({ before, after }: RunPair, figure: Figure): Comparison | undefined =>
  comparePaired(before.runs.map(figure), after.runs.map(figure));

/** The upper limits of control delay at signalised intersections in the Highway Capacity Manual. */
export const SERVICE_LEVELS = [
  ['A', 10],
  ['B', 20],
  ['C', 35],
  ['D', 55],
  ['E', 80],
] as const;

/** Grades the delay as it is printed, so that the letter agrees with the figure beside it. */
export const levelOfServiceOf = (delayS: number): string =>
  SERVICE_LEVELS.find(([, limitS]) => Number(delayS.toFixed(1)) <= limitS)?.[0] ?? 'F';

export const formatNumber = (value: number, digits: number): string =>
  value.toLocaleString('en-GB', { minimumFractionDigits: digits, maximumFractionDigits: digits });

const formatSigned = (value: number, digits: number): string => {
  const text = formatNumber(Math.abs(value), digits);
  return /[1-9]/.test(text) ? `${value < 0 ? '−' : '+'}${text}` : text;
};

const formatMargin = ({ margin }: Estimate, digits: number): Markup | undefined =>
  !margin ? undefined : html` <span class="margin">± ${formatNumber(margin, digits)}</span>`;

export const formatEstimate = (estimate: Estimate, digits = 1): Markup =>
  html`${formatNumber(estimate.mean, digits)}${formatMargin(estimate, digits)}`;

export const formatChange = (estimate: Estimate | undefined, digits = 1): Markup =>
  estimate
    ? html`${formatSigned(estimate.mean, digits)}${formatMargin(estimate, digits)}`
    : html`–`;

/** States in words whether a change is an improvement, so that it does not depend on colour. */
export const formatVerdict = (change: Estimate, { isMoreBetter = false } = {}): Markup => {
  if (change.mean === 0 && !change.margin) return html`<span class="margin">same</span>`;
  if (change.margin === undefined) return html`<span class="margin">one seed</span>`;
  if (!isSignificant(change)) return html`<span class="margin">not significant</span>`;
  const verdict = change.mean > 0 === isMoreBetter ? 'better' : 'worse';
  return html`<span class="${verdict}">${verdict}</span>`;
};
