/** Renders the report of a retiming from a Synchro file, as one printable HTML file. */

import { GAIN_MIN_PERCENT } from '../../../machines/signals/timing-search/search/proposal.ts';
import { renderTimeSpaceElement } from '../../diagrams/time-space-diagram.ts';
import { type Content, html, type Markup, row, table, trusted } from '../../report/html.ts';
import { renderPage } from '../../report/page.ts';
import type { Verification } from '../../scenario/verification.ts';
import { findsClearLoss } from '../../scenario/verification-text.ts';
import type { UtdfRetiming } from '../retime-utdf.ts';
import { renderAnalysis, renderGrades, renderPair } from './analysis-tables.ts';
import { listOutcomeSentences } from './finding.ts';
import { buildStreetDiagrams, type StreetDiagrams } from './planned-diagrams.ts';
import { UTDF_REPORT_STYLE } from './report-style.ts';
import {
  formatCycle,
  formatPair,
  STREET_HEADINGS,
  tabulateStreets,
  tabulateTotals,
} from './street-table.ts';
import { isActuated, labelSignal, summariseUtdfRetiming, type UtdfSummary } from './summary.ts';
import { renderSignatures, renderTimingSheet } from './timing-sheet.ts';
import {
  describeBalance,
  describeCounts,
  describeFileVolumes,
  type FileVolumes,
  markImpossible,
} from './traffic-text.ts';
import { groupWarnings, type WarningGroup } from './warnings.ts';

interface ReportOptions {
  readonly title: string;
  readonly author?: string | undefined;
  /** The arguments of `greenwave` that repeat the study. */
  readonly command: readonly string[];
  /** The verdict of the verification, followed by its reservations. */
  readonly findings?: readonly string[];
  readonly verification?: Verification | undefined;
  readonly fileVolumes?: FileVolumes;
}

/** The first page compares at most this many streets. */
const FIRST_PAGE_STREETS_MAX = 3;
const ANALYSIS_NOTE =
  'Volumes include growth. The queue of an approach or an intersection is the longest of its lane groups.';
const DIAGRAM_NOTE =
  'The bars show the signals for through traffic at their full splits. The percentages are the predicted arrivals on green.';

export const renderUtdfReport = (retiming: UtdfRetiming, options: ReportOptions): string => {
  const { title, author, command, findings: [verdict, ...details] = [], verification } = options;
  const summary = summariseUtdfRetiming(retiming);
  const streets = buildStreetDiagrams(retiming);
  const warnings = [
    ...(details.length > 0 ? [{ topic: 'Verification in SUMO', items: details, signals: [] }] : []),
    ...groupWarnings(summary),
  ];
  const date = new Date().toLocaleDateString('en-GB', { dateStyle: 'long' });
  const origin = [title, date, summary.plan !== undefined && `timing plan ${summary.plan}`, author]
    .filter(Boolean)
    .join(' · ');
  const sheets = summary.signals.map((signal) =>
    renderTimingSheet(signal, {
      origin,
      objection: verification && findsClearLoss(verification) ? verdict : undefined,
      topics: warnings.flatMap(({ topic, signals }) =>
        signals.some((id) => id === signal.id) ? topic : [],
      ),
    }),
  );
  const analysed = summary.signals.filter(({ movements }) =>
    movements.some((one) => one.volumeVph > 0),
  );
  const body = html`${renderWarnings(warnings)}
<div class="diagrams"><h2>Results by signal</h2>${renderOverview(summary)}</div>
${summary.streets.length > FIRST_PAGE_STREETS_MAX && html`<h2>Results by street</h2>${renderStreetTable(summary)}`}
${streets.map((street, k) => renderStreet(street, k, summary))}
${analysed.length > 0 && html`<h2>Capacity analysis</h2><p class="note lead">${describeBalance(summary)} ${ANALYSIS_NOTE}</p>`}
${analysed.map((signal) => renderAnalysis(signal, summary))}
${sheets}
${renderMethod(summary)}`;
  return renderPage({
    title,
    command,
    firstPage: renderFirstPage(summary, { ...options, streets, warnings }),
    style: UTDF_REPORT_STYLE,
    body,
    kind: summary.isAnalysisOnly ? 'Capacity analysis' : 'Signal retiming study',
    byline: author ? `Prepared by ${author}` : 'Figures are calculated from counts.',
    programs: 'version of Greenwave',
  });
};

interface FirstPageParts extends ReportOptions {
  readonly streets: readonly StreetDiagrams[];
  readonly warnings: readonly WarningGroup[];
}

const renderFirstPage = (summary: UtdfSummary, parts: FirstPageParts): Markup => {
  const { author, findings = [], verification, fileVolumes = 'input', streets, warnings } = parts;
  const hasNewOrder = summary.signals.some(({ flags }) =>
    flags.some(({ code }) => code === 'new-order'),
  );
  const mainIndex = summary.streets.findIndex(({ isMain }) => isMain);
  const main = streets[mainIndex];
  const leading = summary.streets
    .toSorted((a, b) => Number(b.isMain) - Number(a.isMain))
    .slice(0, FIRST_PAGE_STREETS_MAX);
  const side = summary.outcome === 'nothing-better' ? 'before' : 'after';
  const [headline, ...reservations] = listOutcomeSentences(summary, verification);
  const figures = [...tabulateTotals(summary), ...tabulateCycles(summary)];
  return html`<h2>Finding</h2>
<div class="finding"><p><strong>${markOptions(headline)}</strong> ${markOptions([...reservations, ...findings.slice(0, 1)].join(' '))}</p>
<p>Traffic: ${describeCounts(summary)}. ${summary.volumes.leftOutVph > 0 && `${describeBalance(summary)} `}${summary.peakHour && markOptions(`${describeFileVolumes(summary, fileVolumes)} `)}${summary.plan !== undefined && `Timing plan: ${summary.plan}. `}${hasNewOrder ? 'Some left turns change between leading and lagging. Minimum' : 'Phase order, minimum'} greens, yellows, all-reds and pedestrian times are unchanged. ${warnings.length > 0 ? 'Read the warnings on the next page before use.' : 'There are no warnings.'}</p></div>
<h2>${side === 'after' ? 'Figures, before → after' : 'Figures'}</h2>
<dl class="figures">${figures.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
${leading.length > 0 && renderStreetTable({ ...summary, streets: leading })}
<h2>${markImpossible(summary, 'Time-space diagram', summary.streets[mainIndex]?.signals ?? [])}</h2>
${main ? renderDiagram(main, side, { id: 'main-street', isCompact: true }) : html`<p class="note">No street connects two of the chosen signals.</p>`}
${renderSignatures([author ?? 'Prepared by', 'Approved by', 'Date'])}`;
};

/** Marks the names of options, which a browser would otherwise break at a hyphen. */
const markOptions = (text = ''): Content =>
  text.split(/(--[a-z][a-z-]*)/).map((part, k) => (k % 2 ? html`<code>${part}</code>` : part));

/** Returns the range of the fixed cycles as a name and a value, if a signal has one. */
const tabulateCycles = (summary: UtdfSummary): string[][] => {
  const timed = summary.signals.filter(({ control }) => control !== 'actuated');
  const describe = (side: 'before' | 'after') => {
    const cyclesS = timed.map(({ cycleS }) => cycleS[side]);
    return [...new Set([Math.min(...cyclesS), Math.max(...cyclesS)])].join('–');
  };
  const cycles = { before: describe('before'), after: describe('after') };
  const name = markImpossible(
    summary,
    'Cycle (s)',
    timed.map(({ id }) => id),
  );
  return timed.length > 0 ? [[name, formatPair(cycles)]] : [];
};

const renderStreetTable = (summary: UtdfSummary): Markup =>
  table(
    STREET_HEADINGS,
    tabulateStreets(summary).map((cells) => row(cells)),
  );

const renderWarnings = (groups: readonly WarningGroup[]): Content =>
  groups.length > 0 &&
  html`<section class="warnings"><h2>Warnings</h2>
${groups.map(({ topic, note, items }) => html`<h3>${topic}</h3>${note && html`<p class="note lead">${markOptions(note)}</p>`}<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>\n`)}</section>`;

const renderOverview = ({ signals }: UtdfSummary): Markup =>
  table(
    ['Intersection', 'Cycle (s)', 'Offset (s)', 'Delay (s)', 'LOS', 'Pedestrian delay (s)'],
    signals.map((signal) =>
      row([
        html`<a href="#sheet-${signal.id}">${labelSignal(signal)}</a>`,
        formatCycle(signal),
        signal.control === 'actuated' ? '–' : renderPair(signal.offsetS, String),
        ...renderGrades(signal.performance),
        signal.pedestrianDelayS
          ? renderPair(signal.pedestrianDelayS, (one) => one.toFixed(0))
          : '–',
      ]),
    ),
  );

const renderDiagram = (
  street: StreetDiagrams,
  side: 'before' | 'after',
  options: { id: string; isCompact?: boolean },
): Markup => {
  const caption = `${street.title}: ${side === 'before' ? 'existing' : 'new'} timing`;
  const label = `Time-space diagram of ${caption}`;
  return html`<figure><figcaption>${caption}</figcaption>${trusted(renderTimeSpaceElement(street[side], { ...options, label }))}</figure>\n`;
};

const renderStreet = (street: StreetDiagrams, index: number, { outcome }: UtdfSummary): Markup =>
  html`<div class="diagrams">${index === 0 && html`<h2>Time-space diagrams</h2><p class="note">${DIAGRAM_NOTE}</p>`}
${renderDiagram(street, 'before', { id: `street-${index}-before` })}${outcome !== 'nothing-better' && renderDiagram(street, 'after', { id: `street-${index}-after` })}</div>`;

const renderMethod = ({ method, notModelled, signals }: UtdfSummary): Markup => html`<h2>Method</h2>
<p>The analysis follows the ${method}. <strong>Flow</strong> is that of the busiest 15 minutes.
<strong>Saturation flow</strong> is that of a protected green; permitted turns use the gaps in
conflicting traffic, and a turn on red stops and waits for a gap as at a stop sign.
<strong>Control delay</strong> is the uniform delay, from the
arrivals in each second of the cycle, plus the incremental delay. The <strong>level of
service</strong> (LOS) has limits of 10, 20, 35, 55 and 80 s, and a lane group whose
volume-to-capacity ratio (v/c) exceeds 1 is F, as in later editions. The <strong>median
queue</strong> is that of the busiest lane with the same arrivals, and the 95th-percentile queue adds
their random variation. Signals with missing or impossible counts are not part of the mean delay.</p>
<p>${signals.some(isActuated) && html`An actuated phase has its <strong>average green</strong> over five cycles, from light to heavy traffic.`}
<strong>Through traffic</strong> passes all signals of a street, and its
<strong>bandwidth</strong> is that at full splits. <strong>Pedestrian delay</strong> is the mean wait
for a walk signal, with the same weight for every crossing. A driver is in the
<strong>dilemma zone</strong> if the yellow begins 2.5 to 5.5 s before the stop line, at 40 mph or more.
A <strong>caught turn</strong> is a permitted left turn that oncoming traffic holds in the junction into its yellow.</p>
<p><strong>Not modelled:</strong> ${notModelled.join('; ')}.</p>
<p>Unless a limit, a crossing or the priority of a street calls for it,
a new timing is proposed only if it saves at least
${GAIN_MIN_PERCENT}&nbsp;% of the delay, overloads no lane group and raises neither risk.
No split is shortened below what its traffic needs, and none on an approach whose queue
overflows. A new timing always passes the
safety checker with the rules of the existing timing. A <strong>minimum
split</strong> is the larger of minimum green and walk plus pedestrian clearance, plus yellow and
all-red, and at least the file’s MinSplit. Nothing was measured on the street.</p>`;
