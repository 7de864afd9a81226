/** Renders the report of a retiming from a Synchro file, as one printable HTML page. */
import type { Verification } from '../../corridor/verification.ts';
import { renderTimeSpaceElement } from '../../diagrams/time-space-diagram.ts';
import { type Content, html, type Markup, row, table, trusted } from '../../report/html.ts';
import { renderPage } from '../../report/page.ts';
import { GAIN_MIN_PERCENT } from '../proposal.ts';
import type { BeforeAndAfter, UtdfRetiming } from '../retime-utdf.ts';
import { describeCounts, describeFlags, describeOutcome, listReservations } from './finding.ts';
import { buildStreetDiagrams, type StreetDiagrams } from './planned-diagrams.ts';
import { describeStatus, tabulatePhases } from './sheets.ts';
import { formatCycle, STREET_HEADINGS, tabulateStreets, tabulateTotals } from './street-table.ts';
import {
  labelSignal,
  lengthUnitOf,
  type SignalSummary,
  summariseUtdfRetiming,
  type UtdfSummary,
} from './summary.ts';

interface ReportOptions {
  readonly title: string;
  /** The arguments of `greenwave` that repeat the study. */
  readonly command: readonly string[];
  /** More paragraphs for the finding. */
  readonly findings?: readonly string[];
  readonly verification?: Verification | undefined;
}

export const renderUtdfReport = (
  retiming: UtdfRetiming,
  { title, command, findings = [], verification }: ReportOptions,
): string => {
  const summary = summariseUtdfRetiming(retiming);
  const streets = buildStreetDiagrams(retiming);
  const directions = tabulateStreets(summary);
  const hasNewOrder = summary.signals.some(({ flags }) =>
    flags.some(({ code }) => code === 'new-order'),
  );
  const body = html`<h2>Results</h2>
<div class="finding"><p><strong>${describeOutcome(summary, verification)}</strong></p>
${findings.map((text) => html`<p>${text}</p>`)}
<p>Traffic: ${describeCounts(summary)}. ${summary.plan !== undefined && `Timing plan: ${summary.plan}. `}${hasNewOrder ? 'Some left turns change between leading and lagging. Minimum' : 'Phase order, minimum'} greens, yellows, all-reds and pedestrian times are unchanged.</p></div>
<h3>Before → after</h3>
<dl class="totals">${tabulateTotals(summary).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>
${
  directions.length > 0 &&
  table(
    STREET_HEADINGS,
    directions.map((cells) => row(cells)),
  )
}
${listReservations(summary).map(({ topic, items }) => html`<div class="remark"><strong>${topic}</strong><ul>${items.map((item) => html`<li>${item}</li>`)}</ul></div>\n`)}
<h3>Signals</h3>
${renderOverview(summary)}
<h2>Time-space diagrams</h2>
<p class="note lead">${streets.length === 0 ? 'No street connects two of the chosen signals.' : 'The bars show the signals for through traffic at their full splits. A signal without a fixed cycle has none. The percentages are the predicted arrivals on green.'}</p>
${streets.map((street, k) => renderStreet(street, k, summary))}
<h2>Timing and analysis by signal</h2>
${summary.signals.map((signal) => renderSignal(signal, summary))}
${renderMethod(summary)}`;
  return renderPage({
    title,
    command,
    body,
    kind: 'Capacity analysis',
    byline: 'Figures are calculated from counts.',
    programs: 'version of Greenwave',
  });
};

const renderPair = <T>(
  { before, after }: BeforeAndAfter<T>,
  format: (side: T) => Content,
): Markup => {
  const [old, current] = [html`${format(before)}`, html`${format(after)}`];
  return old.markup === current.markup ? current : html`${old} → ${current}`;
};

const renderGrades = (grades: SignalSummary['performance']): Content[] =>
  grades
    ? [
        renderPair(grades, ({ delayS }) => delayS.toFixed(1)),
        renderPair(
          grades,
          ({ levelOfService: level }) => html`<span class="level level-${level}">${level}</span>`,
        ),
      ]
    : ['no counts', ''];

const renderOverview = ({ signals }: UtdfSummary): Markup =>
  table(
    ['Intersection', 'Cycle (s)', 'Offset (s)', 'Delay (s)', 'LOS', 'Pedestrian delay (s)'],
    signals.map((signal) =>
      row([
        html`<a href="#signal-${signal.id}">${labelSignal(signal)}</a>`,
        formatCycle(signal),
        renderPair(signal.offsetS, String),
        ...renderGrades(signal.performance),
        signal.pedestrianDelayS
          ? renderPair(signal.pedestrianDelayS, (one) => one.toFixed(0))
          : '–',
      ]),
    ),
  );

const renderStreet = (street: StreetDiagrams, index: number, { outcome }: UtdfSummary): Markup => {
  const renderSide = (side: 'before' | 'after', caption: string) => {
    const options = {
      id: `street-${index}-${side}`,
      label: `Time-space diagram of ${street.title}. ${caption}`,
    };
    return html`<figure><figcaption>${caption}</figcaption>${trusted(renderTimeSpaceElement(street[side], options))}</figure>\n`;
  };
  return html`<h3>${street.title}</h3>${renderSide('before', 'Existing timing')}${outcome !== 'nothing-better' && renderSide('after', 'New timing')}`;
};

const renderSignal = (signal: SignalSummary, summary: UtdfSummary): Markup => {
  const [header = [], ...settings] = tabulatePhases(signal);
  const unit = lengthUnitOf(summary);
  const groups = signal.laneGroups.map((group) =>
    row([
      group.name,
      group.lanes,
      group.flowVph,
      group.saturationFlowVph,
      renderPair(group, ({ volumeToCapacity }) => volumeToCapacity.toFixed(2)),
      ...renderGrades(group),
      renderPair(group, ({ queueM }) => unit.convert(queueM)),
      renderPair(group, ({ queue95M, overflowsBay, overflowsLink }) =>
        overflowsBay || overflowsLink
          ? html`<span class="worse">${unit.convert(queue95M)}#</span>`
          : unit.convert(queue95M),
      ),
      group.storageM === undefined ? '' : unit.convert(group.storageM),
    ]),
  );
  const headings = [
    'Lane group',
    'Lanes',
    'Flow (veh/h)',
    'Sat. flow (veh/h)',
    'v/c',
    'Delay (s)',
    'LOS',
    `Median queue (${unit.name})`,
    `95 % queue (${unit.name})`,
    `Bay (${unit.name})`,
  ];
  return html`<h3 id="signal-${signal.id}">${labelSignal(signal)}</h3>
<p class="lead">${describeStatus(signal)}. Cycle ${renderPair(signal.cycleS, String)} s. Offset ${renderPair(signal.offsetS, String)} s, to the ${signal.offsetReference}.</p>
<div class="phases">${table(
    header.map(String),
    settings.map((cells) => row(cells, cells[0] === 'Split after (s)' ? 'total' : '')),
  )}</div>
${describeFlags(signal).map((text) => html`<p class="remark">Check ${text}.</p>`)}
${groups.length > 0 && html`<div class="lane-groups">${table(headings, groups)}</div>`}
${signal.laneGroups.some(({ before, after }) => [before, after].some((one) => one.overflowsBay || one.overflowsLink)) && html`<p class="note"># The queue is longer than the bay, or reaches the previous signal.</p>`}`;
};

const renderMethod = ({ method, notModelled }: UtdfSummary): Markup => html`<h2>Method</h2>
<p>The analysis follows the ${method}. <strong>Flow</strong> is that of the busiest 15 minutes.
<strong>Saturation flow</strong> is that of a protected green; permitted turns and turns on red use
the gaps in conflicting traffic. <strong>Control delay</strong> is the uniform delay, from the
arrivals in each second of the cycle, plus the incremental delay. The <strong>level of
service</strong> (LOS) has limits of 10, 20, 35, 55 and 80 s, and a lane group whose
volume-to-capacity ratio (v/c) exceeds 1 is F, as in later editions. The <strong>median
queue</strong> is that of the busiest lane with even arrivals, and the 95th-percentile queue adds
their random variation. Signals with missing or impossible counts are not part of the mean delay.</p>
<p>An actuated phase has its <strong>average green</strong> over five cycles, from light to heavy
traffic. <strong>Through traffic</strong> passes all signals of a street, and its
<strong>bandwidth</strong> is that at full splits. <strong>Pedestrian delay</strong> is the mean wait
for a walk signal, with the same weight for every crossing.</p>
<p><strong>Not modelled:</strong> ${notModelled.join('; ')}.</p>
<p>Unless a limit or a crossing forces it, a new timing is proposed only if it saves at least
${GAIN_MIN_PERCENT}&nbsp;% of the delay and overloads no lane group. It always passes the
safety checker with the rules of the existing timing. A <strong>minimum
split</strong> is the larger of minimum green and walk plus pedestrian clearance, plus yellow and
all-red, and at least the file’s MinSplit. Nothing was measured on the street.</p>`;
