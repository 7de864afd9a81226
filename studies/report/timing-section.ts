/** Renders the cycle, offset, splits and volume-to-capacity ratios of a retiming. */

import { linksOf } from '../../formats/sumo/import/phase-classes.ts';
import { withStreet } from '../../formats/sumo/network/approach-names.ts';
import {
  buildTimingSheet,
  nameGroup,
  nameStreets,
  type RetimedLight,
} from '../retime-sumo/timing-sheet.ts';
import { formatNumber } from './comparison.ts';
import { html, type Markup, row, table } from './html.ts';

const SETTINGS = ['cycle', 'offset', 'split'];

export const renderTiming = (lights: readonly RetimedLight[]): Markup => {
  const render = (listRows: (light: RetimedLight) => Markup[]) =>
    lights.flatMap((one) => [
      html`<tr class="total"><th scope="row" colspan="3">${withStreet(one.light.id, nameStreets(one.light))}</th></tr>`,
      ...listRows(one),
    ]);
  return html`<h3>Timing</h3>
${table(['Intersection and setting', 'Before (s)', 'After (s)'], render(listSettings))}
<h3>Volume-to-capacity ratio</h3>
<p class="note lead">The ratio (v/c) of each signal group's most loaded movement is estimated from the mean flows and the nominal greens. Above 1, its queue keeps growing.</p>
${table(['Intersection and signal group', 'v/c before', 'v/c after'], render(listLoads))}`;
};

const listSettings = (light: RetimedLight): Markup[] =>
  buildTimingSheet([light])
    .filter(({ setting }) => SETTINGS.includes(setting))
    .map(({ item, setting, beforeS = '–', afterS, note }) => {
      const name = item === 'program' ? setting : `${setting} of ${item}`;
      return row([html`${name} <span class="note">${note}</span>`, beforeS, afterS], 'part');
    });

const listLoads = ({ light, loads, after }: RetimedLight): Markup[] =>
  after.groups.flatMap((group) => {
    const ratios = [loads?.before, loads?.after].map((byLink) =>
      Math.max(0, ...linksOf(group).map((link) => byLink?.get(link) ?? 0)),
    );
    return ratios.some(Boolean)
      ? [row([nameGroup(light, group), ...ratios.map((ratio) => formatNumber(ratio, 2))], 'part')]
      : [];
  });
