/** Renders the risks of both variants, and the movement that loses most. */
import { listMovementLosses, nameMovement, VEHICLES_MIN } from '../comparison/movement-losses.ts';
import { RISK_MEASURES, type RiskMeasure } from '../comparison/risk-measures.ts';
import type { Comparison } from '../comparison/statistics.ts';
import {
  compare,
  formatChange,
  formatEstimate,
  formatNumber,
  formatVerdict,
  type Pair,
} from './comparison.ts';
import { type Content, html, type Markup, row, table } from './html.ts';

const HEADINGS = ['Measure', 'Before', 'After', 'Change', 'Number per run', 'Result'];

const ALTERNATIVES = new Intl.ListFormat('en-GB', { type: 'disjunction' });

const PUSH_BUTTONS =
  'Pedestrians press the buttons at the same times under both controls, and do not delay turning vehicles. ' +
  'For each call, the existing program holds the parallel green until the walk and the clearance are over.';

const renderRow = (
  { name, unit, digits, isMoreBetter }: Omit<RiskMeasure, 'figure'>,
  { before, after, change }: Comparison,
  count?: Comparison,
): Markup =>
  row([
    html`${name.replace(/^./, (c) => c.toUpperCase())} <span class="margin">(${unit})</span>`,
    formatEstimate(before, digits),
    formatEstimate(after, digits),
    formatChange(change, digits),
    count && `${formatCount(count.before.mean)} → ${formatCount(count.after.mean)}`,
    formatVerdict(change, { isMoreBetter }),
  ]);

const formatCount = (mean: number): string => formatNumber(mean, mean < 100 ? 1 : 0);

/** Returns nothing if the runs have not counted the risks. */
export const renderRisks = (pair: Pair): Content => {
  if (!pair.after.runs.some(({ riskCounts }) => riskCounts)) return undefined;
  const measures = Object.values<RiskMeasure>(RISK_MEASURES).map((measure) => ({
    measure,
    comparison: compare(pair, measure.figure),
  }));
  const rows = measures.flatMap(({ measure, comparison }) =>
    comparison ? renderRow(measure, comparison, measure.count && compare(pair, measure.count)) : [],
  );
  const missing = measures.flatMap(({ measure, comparison }) => (comparison ? [] : measure.name));
  const [worst] = listMovementLosses(pair.before.runs, pair.after.runs);
  const worstRow =
    worst &&
    renderRow(
      { name: `movement that loses most: ${nameMovement(worst)}`, unit: 'delay in s', digits: 1 },
      worst.delay,
    );
  return html`<h3>Risks and quality of service</h3>
${table(HEADINGS, worstRow ? [...rows, worstRow] : rows)}
<p class="note">${!worst && `No movement with ${VEHICLES_MIN} or more vehicles a run loses.`}
${missing.length > 0 && `This scenario gives no figure for ${ALTERNATIVES.format(missing)}.`}
A left turn crosses oncoming traffic, so it is a right turn in left-hand traffic. It is stranded
if it still waits inside the junction 5 s into its red, and caught if it is inside when the cross
street gets green. The dilemma zone is 2.5 to 5.5 s before the stop line when the amber begins, on
approaches of 40 mph (64 km/h) or more. A split failure is a queued vehicle that its green does not
serve. SUMO’s collisions are overlaps that real drivers would mostly avoid, so they compare
controls and predict no crashes.
${pair.after.runs.some(({ riskCounts }) => riskCounts?.pedestrianCalls) && PUSH_BUTTONS}</p>`;
};
