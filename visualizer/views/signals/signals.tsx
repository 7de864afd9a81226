/** The Signals view: one row for each signal, with its mode, plan, orders and alarms. */
import { useMemo } from 'preact/hooks';
import { ScrollArea } from '../../elements/scroll-area.tsx';
import { buildSignalTable, needsAttention } from '../../model/signal-rows.ts';
import { defineFlagChoice, defineTextChoice } from '../../sources/page-address.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import { OverrideButton } from './override-button.tsx';
import { PlanBar } from './plan-bar.tsx';
import { AlarmItems, ModeCell, OrdersCell, PlanCell, type RowProps } from './signal-cells.tsx';
import './signals.css';

const MINUTE_MS = 60_000;

const search = defineTextChoice('find');
const isFiltered = defineFlagChoice('attention');

export const SignalsPane = ({ model }: PaneProps) => {
  const frame = model.throttledFrame.value;
  if (!frame) return null;
  if (model.source.logged)
    return <p class="empty">Modes, orders and alarms are not read from event logs.</p>;
  const { district, t } = frame;
  const { rows, otherAlarms } = buildSignalTable(district, t);
  const abnormal = rows.filter(needsAttention);
  const shown = (isFiltered.value ? abnormal : rows).filter(({ label }) =>
    label.toLowerCase().includes(search.value.trim().toLowerCase()),
  );
  return (
    <div class="signals">
      <header>
        <input
          type="search"
          aria-label="Find a signal"
          placeholder="Find a signal"
          value={search.value}
          onInput={({ currentTarget }) => {
            search.value = currentTarget.value;
          }}
        />
        <label>
          <input
            type="checkbox"
            checked={isFiltered.value}
            onChange={({ currentTarget }) => {
              isFiltered.value = currentTarget.checked;
            }}
          />{' '}
          Needs attention ({abnormal.length} of {rows.length})
        </label>
        <PlanBar model={model} district={district} />
      </header>
      {otherAlarms.length > 0 && (
        <section class="other-alarms" aria-label="Alarms of the district">
          <AlarmItems model={model} alarms={otherAlarms} />
        </section>
      )}
      <ScrollArea class="scrolled" label="Table of signals">
        <table>
          <thead>
            <tr>
              {['Signal', 'Mode', 'Plan', 'Orders', 'Alarms'].map((heading) => (
                <th key={heading} scope="col" class={heading.toLowerCase().concat('-column')}>
                  {heading}
                </th>
              ))}
              <th scope="col" class="command-column">
                <span class="unseen">Commands</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {shown.map((row) => (
              <CachedRow key={row.intersection.id} model={model} row={row} t={t} />
            ))}
          </tbody>
        </table>
        {shown.length === 0 && <p class="empty">No signal matches.</p>}
      </ScrollArea>
    </div>
  );
};

/** Few rows change between two frames. Of the time, a row uses only the date. */
const CachedRow = ({ model, row, t }: RowProps) => {
  const { intersection, ...cells } = row;
  const inputs = [model, intersection, JSON.stringify(cells), Math.floor(t / MINUTE_MS)];
  return useMemo(() => <Row model={model} row={row} t={t} />, inputs);
};

const Row = ({ model, row, t }: RowProps) => {
  const { id } = row.intersection;
  return (
    <tr data-signal={id} class={model.selection.value.intersection === id ? 'chosen' : ''}>
      <th scope="row">
        <button type="button" class="plain" onClick={() => model.selectIntersection(id)}>
          {row.label}
        </button>
      </th>
      <ModeCell row={row} />
      <PlanCell row={row} />
      <OrdersCell model={model} row={row} t={t} />
      <td>
        <AlarmItems model={model} alarms={row.alarms} />
      </td>
      <td>
        <OverrideButton model={model} row={row} />
      </td>
    </tr>
  );
};
