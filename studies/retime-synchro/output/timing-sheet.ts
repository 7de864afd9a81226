/** Renders the timing sheet of one controller: a printed page from which a technician enters it. */
import { wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { box, createScale, element, line, textElement } from '../../diagrams/svg.ts';
import { html, type Markup, row, table, trusted } from '../../report/html.ts';
import type { PhaseSummary } from './phase-summary.ts';
import { describeInhibitedMaximums, describeStatus, PHASE_ROWS, type PhaseRow } from './sheets.ts';
import { isActuated, labelSignal, type SignalSummary } from './summary.ts';

interface SheetOptions {
  /** Names the study, because the sheet goes to the cabinet without the report. */
  readonly origin: string;
  /** A reason not to install a new timing. */
  readonly objection: string | undefined;
  /** The kinds of warning that concern the signal. */
  readonly topics: readonly string[];
}

const CONTROL_NAMES = {
  fixed: 'Pretimed',
  actuated: 'Actuated, without coordination',
  coordinated: 'Actuated and coordinated',
};

const NOTES = {
  fixed:
    'A force-off is the end of the green. Local times count from the offset’s reference point, and system times add the offset. A pretimed controller uses no recalls or passage times.',
  actuated:
    'Without a cycle there are no force-offs. A phase ends by a gap or at its maximum green.',
  coordinated:
    'A force-off is the latest end of the green; for a coordinated phase, it is the yield point. Local times count from the offset’s reference point, and system times add the offset. With a fixed force-off, a phase may use time that earlier phases leave; with a floating one, it gets at most its split.',
};

const SPLIT_ROWS: readonly PhaseRow[] = [
  'Split before (s)',
  'Split after (s)',
  'Minimum split (s)',
];
const CYCLE_ROWS: readonly PhaseRow[] = [
  'Start of green, local (s)',
  'Force-off, local (s)',
  'Force-off, system (s)',
];
const SETTING_ROWS: readonly PhaseRow[] = [
  'Minimum green (s)',
  'Passage time (s)',
  'Yellow (s)',
  'All-red (s)',
  'Walk (s)',
  'Pedestrian clearance (s)',
  'Recall',
];
/** With more phases, the table gets a smaller font. */
const WIDE_PHASES_MAX = 9;

export const renderTimingSheet = (signal: SignalSummary, options: SheetOptions): Markup => {
  const { id, control = 'fixed', phases, kept } = signal;
  const { origin, objection, topics } = options;
  const describe = ({ before, after }: SignalSummary['cycleS']) =>
    html`<strong>${after} s</strong>${before !== after && ` (was ${before} s)`}`;
  return html`<section class="sheet" id="sheet-${id}">
<p class="byline">Timing sheet. ${origin}</p>
<h2>${labelSignal(signal)}</h2>
${objection && !kept && html`<p class="remark worse">${objection}</p>`}
<dl><dt>Status</dt><dd>${describeStatus(signal)}</dd>
<dt>Control</dt><dd>${signal.control ? CONTROL_NAMES[control] : 'Not stated; analysed as pretimed'}</dd>
${
  control !== 'actuated' &&
  html`<dt>Cycle</dt><dd>${describe(signal.cycleS)}</dd>
<dt>Offset</dt><dd>${describe(signal.offsetS)}, to the ${signal.offsetReference}</dd>`
}</dl>
${trusted(drawRings(signal))}
<div class="phases ${phases.length > WIDE_PHASES_MAX && 'dense'}">${renderPhases(signal)}</div>
<p class="note">${phases.some(({ shortfall }) => shortfall) && '* Below the minimum split. '}${NOTES[control]} ${describeInhibitedMaximums(signal).map((text) => html`<strong>${text}</strong>`)}</p>
${topics.length > 0 && html`<p class="remark"><strong>Read the report’s warnings for this signal.</strong> ${topics.join('. ')}.</p>`}
${renderSignatures(['Entered by', 'Checked by', 'Date'])}
</section>\n`;
};

export const renderSignatures = (labels: readonly string[]): Markup =>
  html`<div class="signatures">${labels.map((label) => html`<span>${label}</span>`)}</div>`;

const renderPhases = (signal: SignalSummary): Markup => {
  const { control, phases } = signal;
  const renderRow = (name: PhaseRow) => {
    const isSplit = name === 'Split after (s)';
    const cells = phases.map(
      (phase) => `${PHASE_ROWS[name](phase) ?? '–'}${isSplit && phase.shortfall ? '*' : ''}`,
    );
    return row([name, ...cells], isSplit ? 'total' : '');
  };
  const renderPart = (title: string, names: readonly (PhaseRow | false)[]) => [
    html`<tr class="heading"><th colspan="${phases.length + 1}">${title}</th></tr>`,
    ...names.filter((name) => name !== false).map(renderRow),
  ];
  return table(
    ['Phase', ...phases.map(({ number }) => `${number}`)],
    [
      renderRow('Movements'),
      renderRow('Barrier, ring, position'),
      ...renderPart('Timing plan', [
        ...SPLIT_ROWS,
        'Maximum green (s)',
        ...(control === 'actuated' ? [] : CYCLE_ROWS),
        control === 'coordinated' && 'Force-off mode',
      ]),
      ...renderPart('Phase settings (unchanged)', [
        ...SETTING_ROWS,
        isActuated(signal) && 'Dual entry',
      ]),
    ],
  );
};

const RINGS = { width: 860, left: 52, right: 858, rowPx: 42, barPx: 10, characterPx: 7.6 };

/** Draws the ring-and-barrier diagram to scale, from the start of the first barrier. */
const drawRings = ({ phases, cycleS: { after: cycleS } }: SignalSummary): string => {
  const ordered = phases.toSorted((a, b) => a.barrier - b.barrier || a.position - b.position);
  const rings = [...new Set(phases.map(({ ring }) => ring))].sort((a, b) => a - b);
  const x = createScale([0, cycleS], [RINGS.left, RINGS.right]);
  const startOf = ({ startS }: PhaseSummary) =>
    wrapToCycle(startS - (ordered[0]?.startS ?? 0), cycleS);
  const height = rings.length * RINGS.rowPx + 4;
  const drawPhase = (phase: PhaseSummary) => {
    const { number, ring, movements, splitS, maxGreenS, yellowS } = phase;
    const bottom = (rings.indexOf(ring) + 1) * RINGS.rowPx;
    const at = (seconds: number) => x(Math.min(cycleS, startOf(phase) + Math.max(0, seconds)));
    const drawBar = (fromS: number, untilS: number, colour: string) =>
      box([at(fromS), bottom - RINGS.barPx], [at(untilS), bottom], colour);
    const chooseLabel = (...texts: string[]) =>
      texts.find(({ length }) => length * RINGS.characterPx < at(splitS.after) - at(0) - 4) ?? '';
    return [
      drawBar(0, maxGreenS, 'green'),
      drawBar(maxGreenS, maxGreenS + yellowS, 'amber'),
      drawBar(maxGreenS + yellowS, splitS.after, 'red'),
      textElement(chooseLabel(`Ø${number} ${movements.join(' ')}`, `Ø${number}`), {
        x: at(0) + 4,
        y: bottom - 26,
        class: 'strong',
      }),
      textElement(chooseLabel(`${splitS.after} s`), {
        x: at(0) + 4,
        y: bottom - 14,
        class: 'small',
      }),
    ];
  };
  const barriers = ordered.filter(({ barrier }, k) => barrier !== ordered[k - 1]?.barrier);
  return element(
    'svg',
    { viewBox: `0 0 ${RINGS.width} ${height}`, role: 'img', 'aria-label': 'Rings and barriers' },
    [
      ...rings.map((ring, k) =>
        textElement(`Ring ${ring}`, { x: 0, y: (k + 1) * RINGS.rowPx - 1, class: 'small' }),
      ),
      ...phases.flatMap(drawPhase),
      ...[...barriers.map(startOf), cycleS].map((atS) =>
        line([x(atS), 2], [x(atS), height], 'barrier'),
      ),
    ],
  );
};
