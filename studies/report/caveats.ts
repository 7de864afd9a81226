/** Lists what the mean delay hides, and what could change a reader's mind about a result. */

import { pluralise } from '../../runtime/pluralise.ts';
import { computeMean } from '../comparison/statistics.ts';
import { describeUnservedCounts, findUnservedCounts } from '../comparison/unserved-counts.ts';
import { compare, type Figure, formatNumber, levelOfServiceOf, type Pair } from './comparison.ts';
import { type Content, html } from './html.ts';
import { compareIntersections } from './intersection-section.ts';

/** Less time in fallback is mentioned only with the detailed figures. */
const FALLBACK_PERCENT_MIN = 1;
const APPROACHES_MAX = 10;

export const listFindingCaveats = (pair: Pair): Content[] =>
  [
    ...describeUnservedCounts(findUnservedCounts(pair.before.runs)),
    pair.after.runs[0]?.detectionNotes?.find(({ code }) => code === 'moreThanFile')?.message,
    describeControlledLights(pair),
    describeImport(pair),
    describeFallback(pair),
    describeFailingApproaches(pair),
    describeCount(
      pair,
      'Vehicles that could not enter',
      (run) => run.waitingOutside + run.discarded,
    ),
    describeCount(pair, 'Vehicles that SUMO teleported or removed', (run) =>
      Math.max(run.teleports, run.removed),
    ),
    describeCount(pair, 'Collisions', (run) => (run.riskCounts ? undefined : run.collisions)),
  ].filter(Boolean);

const describeControlledLights = ({ after: { runs } }: Pair): Content => {
  const { controlledLights = [], lightCount = 0 } = runs[0] ?? {};
  return (
    controlledLights.length < lightCount &&
    `Greenwave controlled ${controlledLights.length} of ${pluralise(lightCount, 'traffic light')}. SUMO ran the rest on the existing program.`
  );
};

const describeImport = ({ after: { importWarnings = [] } }: Pair): Content =>
  importWarnings.length > 0 &&
  `Setting up the signals for this study gave ${pluralise(importWarnings.length, 'warning')}, listed below. Where an import changed a stage or a program, “after” differs from “before” in more than its control.`;

/**
 * Repeats all warnings of the import, not a selection, so that a new kind of change cannot be
 * missing. They include those about the choice of the plan. Equal warnings of several places are
 * listed once.
 */
export const renderImportWarnings = ({ after: { importWarnings = [] } }: Pair): Content => {
  const locations = new Map<string, string[]>();
  for (const { location, message } of importWarnings)
    locations.getOrInsert(message, []).push(location);
  const items = [...locations].map(
    ([message, own]) => html`<li>${own.join(', ')}: ${message}</li>`,
  );
  return items.length > 0 && html`<div class="remark">Warnings:<ul>${items}</ul></div>`;
};

const describeFallback = ({ after: { runs } }: Pair): Content => {
  const unanswered = computeMean(runs.map(({ controller }) => controller?.fallbackPercent ?? 0));
  const fallback = computeMean(runs.map(({ fallbackPercent = 0 }) => fallbackPercent));
  if (unanswered >= 100)
    return 'The external controller never gave a valid answer. The figures are those of the fallback, Greenwave’s own control, and say nothing about the controller.';
  if (unanswered >= FALLBACK_PERCENT_MIN)
    return `The external controller gave no valid answer for ${formatNumber(unanswered, 1)} % of the time. For that time, the figures are those of the fallback, Greenwave’s own control.`;
  return (
    fallback >= FALLBACK_PERCENT_MIN &&
    `The signals ran in a fallback mode for ${formatNumber(fallback, 1)} % of the time.`
  );
};

const describeFailingApproaches = (pair: Pair): Content => {
  const falls = compareIntersections(pair)
    .flatMap(({ name, approaches }) =>
      approaches.map((approach) => ({ intersection: name, ...approach })),
    )
    .sort((a, b) => b.delay.after.mean - a.delay.after.mean)
    .flatMap(({ intersection, name, delay }) => {
      const [before, after] = [
        levelOfServiceOf(delay.before.mean),
        levelOfServiceOf(delay.after.mean),
      ];
      return after > before && after >= 'E'
        ? [html`${intersection}, ${name}, from ${before} to ${after}`]
        : [];
    });
  const more = falls.length - APPROACHES_MAX;
  return (
    falls.length > 0 &&
    html`The level of service falls at: ${falls.slice(0, APPROACHES_MAX).map((fall, k) => [k > 0 && '; ', fall])}${more > 0 && `; and ${more} more`}.`
  );
};

const describeCount = (pair: Pair, subject: string, figure: Figure): Content => {
  const count = compare(pair, figure);
  const [before, after] = [count?.before.mean ?? 0, count?.after.mean ?? 0];
  return (
    Math.max(before, after) >= 1 &&
    `${subject}, per run: ${formatNumber(before, 0)} before, ${formatNumber(after, 0)} after.`
  );
};
