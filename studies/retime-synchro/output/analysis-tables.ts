/** Renders the capacity analysis of one signal, with what a reviewer needs to check it. */
import { TURNS } from '../../../formats/synchro/utdf/movements.ts';
import { sumFlows } from '../../../machines/signals/timing-search/model/network.ts';
import { type Content, html, type Markup, row, table } from '../../report/html.ts';
import { sumVolumes } from '../analysis/lane-groups.ts';
import type { BeforeAndAfter } from '../retime-utdf.ts';
import { describeMovements } from './analysis-sheet.ts';
import { formatPair } from './street-table.ts';
import {
  isActuated,
  labelSignal,
  lengthUnitOf,
  mapSides,
  type SignalSummary,
  type UtdfSummary,
} from './summary.ts';

const TURN_NAMES: Readonly<Record<string, string>> = {
  u: 'U-turn',
  l2: 'Hard left',
  l: 'Left',
  t: 'Through',
  r: 'Right',
  r2: 'Hard right',
};

export const renderPair = <T>(
  { before, after }: BeforeAndAfter<T>,
  format: (side: T) => Content,
): Markup => {
  const [old, current] = [html`${format(before)}`, html`${format(after)}`];
  return old.markup === current.markup ? current : html`${old} → ${current}`;
};

export const renderGrades = (grades: SignalSummary['performance']): Content[] =>
  grades
    ? [
        renderPair(grades, ({ delayS }) => delayS.toFixed(1)),
        renderPair(
          grades,
          ({ levelOfService: level }) => html`<span class="level level-${level}">${level}</span>`,
        ),
      ]
    : ['no counts', ''];

export const renderAnalysis = (signal: SignalSummary, summary: UtdfSummary): Markup => {
  const { movements, laneGroups, phases } = signal;
  const greens = phases.map(
    ({ number, averageGreenS }) =>
      `Ø${number} ${formatPair(mapSides(averageGreenS, (greenS) => greenS.toFixed(0)))}`,
  );
  const isAnalysed = laneGroups.length > 0;
  const overflows = laneGroups.some(({ before, after }) =>
    [before, after].some((one) => one.overflowsBay || one.overflowsLink),
  );
  return html`<div class="diagrams"><h3>${labelSignal(signal)}</h3>
<div class="volumes">${renderVolumes(signal)}
${movements.some(({ leftOutVph }) => leftOutVph > 0) && html`<p class="note">† All or a part of this volume is left out; see the warnings.</p>`}</div>
${isAnalysed && html`<div class="lane-groups">${renderLaneGroups(signal, summary)}</div>`}
${isAnalysed && isActuated(signal) && html`<p class="note">Average greens (s): ${greens.join('; ')}.</p>`}
${overflows && html`<p class="note"># The queue is longer than the bay, or reaches the previous signal.</p>`}</div>`;
};

/** One row for each approach and one column for each turn, as on a count sheet. */
const renderVolumes = ({ movements }: SignalSummary): Markup => {
  const turnOf = ({ movement }: { movement: string }) => movement.slice(2).toLowerCase();
  const turns = Object.keys(TURNS).filter((turn) => movements.some((one) => turnOf(one) === turn));
  const rows = [...Map.groupBy(movements, ({ approach }) => approach)].map(([approach, own]) => {
    const cells = turns.map((turn) => {
      const one = own.find((movement) => turnOf(movement) === turn);
      return one
        ? `${one.leftOutVph > 0 ? '† ' : ''}${one.volumeVph} (${one.peakHourFactor.toFixed(2)})`
        : '–';
    });
    return row([approach, ...cells, sumVolumes(own)]);
  });
  return table(
    [
      'Volume in veh/h (peak hour factor)',
      ...turns.map((turn) => TURN_NAMES[turn] ?? turn),
      'Total',
    ],
    rows,
  );
};

const renderLaneGroups = (signal: SignalSummary, summary: UtdfSummary): Markup => {
  const { laneGroups, approaches, performance } = signal;
  const unit = lengthUnitOf(summary);
  const renderGroup = (group: SignalSummary['laneGroups'][number]) =>
    row([
      html`${group.name}<small>${describeMovements(group)}</small>`,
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
    ]);
  const tabulateTotal = (groups: typeof laneGroups, grades: NonNullable<typeof performance>) => [
    '',
    sumFlows(groups),
    '',
    '',
    ...renderGrades(grades),
    renderPair(grades, ({ queueM }) => unit.convert(queueM)),
    renderPair(grades, ({ queue95M }) => unit.convert(queue95M)),
    '',
  ];
  const rows = approaches.flatMap((approach) => {
    const own = laneGroups.filter((group) => group.approach === approach.name);
    const [heading] = approach.name.split(' ');
    const total = row([`Approach ${heading}`, ...tabulateTotal(own, approach)], 'approach');
    return [...own.map(renderGroup), total];
  });
  if (performance)
    rows.push(row(['Intersection', ...tabulateTotal(laneGroups, performance)], 'total'));
  return table(
    [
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
    ],
    rows,
  );
};
