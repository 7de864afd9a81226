/**
 * Renders a before-and-after report as one HTML file. The file has no scripts and references no
 * other resource, so it can be sent, archived and printed as it is.
 */

import { convertLength, type LengthUnit } from '../../formats/sumo/io/street-record.ts';
import { APPROACH_REACH_M } from '../../formats/sumo/network/approach-zones.ts';
import type { OutputFile } from '../../runtime/files/output-file.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import { findInvalidReason } from '../comparison/invalid-run.ts';
import { formatTimeOfDay } from '../diagrams/svg.ts';
import { renderTimeSpaceElement, type TimeSpaceDiagram } from '../diagrams/time-space-diagram.ts';
import { countPedestrians } from '../drive/summary/risk-counts.ts';
import { listFindingCaveats, renderImportWarnings } from './caveats.ts';
import {
  compare,
  formatChange,
  formatEstimate,
  formatNumber,
  formatVerdict,
  type Pair,
  SERVICE_LEVELS,
} from './comparison.ts';
import { type Content, html, type Markup, row, table, trusted } from './html.ts';
import { renderLosers, renderServiceLevels } from './intersection-section.ts';
import { renderMovements } from './movement-section.ts';
import { planPage, renderPage } from './page.ts';
import {
  countViolations,
  delayOf,
  renderActuatedComparison,
  renderFinding,
  renderRefusal,
  renderResults,
  stopsOf,
} from './results-section.ts';
import { renderRisks } from './risk-section.ts';
import type { Condition, Report, Study } from './study.ts';
import { describeVerdict } from './verdict.ts';

export const toReportOutput = (path: string, report: Report): OutputFile => ({
  ...planPage(path),
  contents: renderReport(report),
});

/** One comparison of a report. `id` is its anchor. */
interface Chapter extends Pair {
  readonly study: Study;
  readonly id: string;
}

export const renderReport = ({ title, command, studies }: Report): string => {
  const chapters = studies.flatMap((study, s) =>
    study.after.map((after, a) => ({ study, before: study.before, after, id: `c${s}-${a}` })),
  );
  const hasSeveral = chapters.length > 1;
  const body = html`${hasSeveral && renderOverview(chapters)}
${chapters.map((chapter) => renderChapter(chapter, hasSeveral))}
${renderMethod(studies[0]?.lengthUnit ?? 'm')}`;
  return renderPage({
    title,
    command,
    body,
    kind: 'Simulation study',
    byline: 'Figures are means over random seeds, ± their 95\u00a0% confidence interval.',
    programs: 'versions of Greenwave and SUMO',
  });
};

const renderOverview = (chapters: readonly Chapter[]): Markup => {
  const rows = chapters.flatMap((chapter) => {
    const { study, after, id } = chapter;
    const [delay, stops] = [compare(chapter, delayOf), compare(chapter, stopsOf)];
    if (!delay || !stops) return [];
    const failure = countViolations(chapter) > 0 ? 'unsafe' : 'not compared';
    const heading = html`<tr class="total"><th scope="row" colspan="6">${study.name}, compared with: ${study.before.name}</th></tr>`;
    const cells = [
      html`<a href="#${id}">${after.name}</a>${listFindingCaveats(chapter).length > 0 && ' (with caveats)'}`,
      formatEstimate(delay.before),
      formatEstimate(delay.after),
      ...(findInvalidReason(after.runs)
        ? ['–', '–', html`<span class="worse">${failure}</span>`]
        : [formatChange(delay.percent), formatChange(stops.percent), formatVerdict(delay.change)]),
    ];
    return [...(after === study.after[0] ? [heading] : []), row(cells, 'part')];
  });
  const headings = [
    'Scenario and control',
    'Delay before (s)',
    'Delay after (s)',
    'Delay (%)',
    'Stops (%)',
    'Result for delay',
  ];
  return html`<h2>Overview</h2><div class="overview">${table(headings, rows)}</div>`;
};

const renderChapter = (chapter: Chapter, hasSeveral: boolean): Markup => {
  const { study, after, id } = chapter;
  const invalidReason = findInvalidReason(after.runs);
  const finding = invalidReason
    ? renderRefusal(chapter, invalidReason)
    : renderFinding(chapter, describeVerdict(chapter), listFindingCaveats(chapter));
  return html`<section id="${id}" class="${hasSeveral && 'new-page'}">
<h2>${hasSeveral ? `${study.name}: ${after.name}` : 'Results'}</h2>
${finding}
${renderImportWarnings(chapter)}
${!invalidReason && renderActuatedComparison(study.actuatedRuns ?? [], after)}
${[...(study.notes ?? []), ...(after.notes ?? [])].map((note) => html`<p class="remark">${note}</p>`)}
<h3>Conditions</h3>
<dl>${listConditions(chapter).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
${!invalidReason && renderComparisons(chapter)}
${!invalidReason && renderMovements(chapter, study.lengthUnit ?? 'm')}
${study.sections}
<div class="diagrams"><h3>Time-space diagrams</h3>
${renderDiagrams(chapter)}</div>
</section>\n`;
};

const renderComparisons = (pair: Pair): Markup => html`<h3>Delay and stops</h3>
${renderResults(pair)}
${renderRisks(pair)}
<h3>Who loses</h3>
${renderLosers(pair)}
<h3>Level of service</h3>
<p class="note lead">The level of service (LOS) grades the simulated time loss per vehicle on the approaches, with the thresholds of the Highway Capacity Manual; see <a href="#method">Method</a>.</p>
${renderServiceLevels(pair)}`;

const listConditions = (chapter: Chapter): Condition[] => {
  const { study, before, after } = chapter;
  const vehicles = compare(chapter, (run) => run.vehicles)?.before.mean ?? 0;
  const people = compare(chapter, countPedestrians)?.before.mean ?? 0;
  const [first = 0] = study.seeds;
  const isRange = study.seeds.length > 2 && study.seeds.every((seed, k) => seed === first + k);
  const seeds = isRange ? `${first} to ${study.seeds.at(-1)}` : study.seeds.join(', ');
  return [
    ['Before', before.name],
    ['After', after.name],
    ...study.conditions,
    ...(after.conditions ?? []),
    [
      'Traffic per run',
      `${formatNumber(vehicles, 0)} vehicles, ${formatNumber(people, 0)} pedestrians`,
    ],
    ['Seeds', `${seeds} (${pluralise(study.seeds.length, 'run')} each, before and after)`],
  ];
};

const countVehicles = (diagram: TimeSpaceDiagram | undefined): number =>
  diagram?.ways.reduce((sum, { lines }) => sum + lines.length, 0) ?? 0;

const renderDiagrams = (chapter: Chapter): Content => {
  const diagram = chapter.before.timeSpace ?? chapter.after.timeSpace;
  if (!diagram) return html`<p>No street with through traffic was recorded.</p>`;
  const [from, to] = [diagram.span.fromMs, diagram.span.toMs].map((ms) =>
    formatTimeOfDay(diagram.beginS + ms / 1000),
  );
  const showsCrossStreet = countVehicles(diagram.crossStreet) > countVehicles(diagram);
  const isImperial = chapter.study.lengthUnit === 'ft';
  const figures = (['before', 'after'] as const).map((side) => {
    const { name, timeSpace: recorded } = chapter[side];
    const timeSpace = showsCrossStreet ? recorded?.crossStreet : recorded;
    const caption = `${side === 'before' ? 'Before' : 'After'}: ${name}`;
    const options = { id: `${chapter.id}-${side}`, label: `Time-space diagram. ${caption}` };
    return (
      timeSpace &&
      html`<figure><figcaption>${caption}</figcaption>${trusted(renderTimeSpaceElement({ ...timeSpace, isImperial }, options))}</figure>\n`
    );
  });
  return html`<p class="note lead">Seed ${chapter.study.seeds[0]}, ${from} to ${to}. Each line is a vehicle on its way to a signal, and is horizontal while the vehicle stands. It begins or ends where the vehicle turns into or off the street. The bars show the signals for through traffic. The counts are the through vehicles that would have reached the signal on green without delay.</p>
${figures}`;
};

const LEVEL_LIMITS = SERVICE_LEVELS.map(([level, limitS]) => `${level} up to ${limitS} s`).join(
  ', ',
);

const formatReach = (unit: LengthUnit): string =>
  `${formatNumber(convertLength(APPROACH_REACH_M, unit), 0)} ${unit}`;

const renderMethod = (unit: LengthUnit): Markup => html`<h2 id="method">Method</h2>
<p><strong>Delay per vehicle</strong> is the time lost by driving below the desired speed, plus
the time spent waiting to enter the network. It covers all vehicles that were due, including those
that had not arrived by the end. A vehicle that could not enter, or that SUMO discarded or
removed, counts as delayed until the end of the run. Planned stops are not delay. A
<strong>stop</strong> is a drop below ${unit === 'ft' ? '0.2 mph' : '0.1 m/s'}.
Pedestrian delay covers completed walks.</p>
<p><strong>Delay at an intersection</strong> is the time lost inside the junction and on its
approaches, back to the previous signal or about ${formatReach(unit)},
plus the wait to enter the
network there, divided by the number of vehicles, including those that could not enter or
never reached the stop line.
 It approximates the control delay of the Highway Capacity Manual (HCM): it includes time
lost to other traffic on the approach, and omits acceleration beyond the junction.
 The <strong>level of service</strong> uses the HCM's limits for signalised
intersections: ${LEVEL_LIMITS}, and F above. It covers the whole simulated period, and does not
consider the volume-to-capacity ratio. The <strong>95 % queue</strong> is the number of stopped
vehicles on all lanes of an approach that is exceeded 5 % of the time.</p>
<p><strong>Confidence intervals</strong> use Student's t distribution. Before and after are
simulated with the same seeds, and a change is the mean of the differences for each seed. It is
significant if its interval excludes zero; among many approaches, about one in twenty is
significant by chance. The intervals cover the randomness of the simulation, and not errors in the
network or the demand. All results are simulated, and none was measured on the street.</p>`;
