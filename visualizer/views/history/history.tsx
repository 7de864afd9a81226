/**
 * The History view: who did what, when and why, and the alarms that have ended, as in
 * `greenwave history`. The newest row comes first.
 */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { EmptyState } from '../../elements/empty-state.tsx';
import { OperationButton } from '../../elements/operation-button.tsx';
import { ReadingNote } from '../../elements/reading-note.tsx';
import { ScrollArea } from '../../elements/scroll-area.tsx';
import { type QueryState, useQuery } from '../../elements/use-query.ts';
import { useTick } from '../../elements/use-tick.ts';
import { formatIntersection } from '../../model/district-view.ts';
import { type EntryRow, type Listing, ROWS_MAX } from '../../model/records.ts';
import { defineChoice, defineOptionChoice, defineTextChoice } from '../../sources/page-address.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import './history.css';

const LISTS = { entries: 'Commands and plans', alarms: 'Ended alarms' } as const;
const PAGE_ROWS = 50;

const listChoice = defineOptionChoice('history', ['entries', 'alarms'] as const, 'entries');
const signalChoice = defineTextChoice('historyOf');
const rowsChoice = defineChoice('historyRows', {
  parse: (text = '') => (/^[1-9]\d*$/.test(text) ? Math.min(Number(text), ROWS_MAX) : PAGE_ROWS),
  format: String,
});

export const HistoryPane = ({ model }: PaneProps) => {
  const streets = model.throttledFrame.value?.district.streets;
  if (!streets || !model.source.service?.isAvailable) {
    return (
      <EmptyState title="No history">
        The commands of operators and the alarms that have ended appear here. They need a running
        district.
      </EmptyState>
    );
  }
  const id = streets.intersections.find((one) => one.id === signalChoice.value)?.id;
  const selection = { ...(id !== undefined && { intersection: id }), last: rowsChoice.value };
  return (
    <div class="history">
      <header>
        {(['entries', 'alarms'] as const).map((list) => (
          <button
            key={list}
            type="button"
            aria-pressed={list === listChoice.value}
            onClick={() => {
              listChoice.value = list;
            }}
          >
            {LISTS[list]}
          </button>
        ))}
        <label>
          Signal{' '}
          <select
            value={id ?? ''}
            onChange={({ currentTarget }) => {
              signalChoice.value = currentTarget.value;
            }}
          >
            <option value="">all</option>
            {streets.intersections.map((one) => (
              <option key={one.id} value={one.id}>
                {formatIntersection(streets, one.id)}
              </option>
            ))}
          </select>
        </label>
      </header>
      {listChoice.value === 'alarms' ? (
        <EndedAlarms model={model} selection={selection} />
      ) : (
        <Entries model={model} selection={selection} />
      )}
    </div>
  );
};

interface ListProps extends PaneProps {
  readonly selection: { readonly intersection?: string; readonly last: number };
}

const Entries = ({ model, selection }: ListProps) => {
  const [tick, refresh] = useTick();
  const state = useQuery(model, { kind: 'history', ...selection }, tick);
  return (
    <List label={LISTS.entries} state={state} head={['No.', 'Time', 'Who', 'What', 'Undo']}>
      {state.answer?.rows.toReversed().map((row, k) => (
        <tr key={`${row.number ?? k} ${row.atMs}`}>
          <th scope="row">{row.number ?? '–'}</th>
          <td>{row.time ?? '–'}</td>
          <td class="author">{row.author}</td>
          <td class="text">
            {row.text}
            <Lines lines={row.changes} />
            {row.reason !== null && <p class="reason">Reason: {row.reason}</p>}
          </td>
          <td>
            <Undo model={model} row={row} onEnded={refresh} />
          </td>
        </tr>
      ))}
    </List>
  );
};

const Undo = ({ model, row, onEnded }: PaneProps & { row: EntryRow; onEnded: () => void }) => {
  const { number, atMs, undo, isOutdated, author, text } = row;
  if (isOutdated) return <span class="faint">changed since</span>;
  if (!undo || number === null) return null;
  const { intersections } = undo;
  return (
    <OperationButton
      model={model}
      operation={{ kind: 'undo', number, ...(atMs !== undefined && { atMs }), intersections }}
      label="Undo"
      title={`Undo entry ${number} (${author}: ${text})`}
      onEnded={onEnded}
    >
      <Lines lines={undo.changes} />
    </OperationButton>
  );
};

/** Every node sends its list for this query, so it is repeated only on request. */
const EndedAlarms = ({ model, selection }: ListProps) => {
  const [requests, setRequests] = useState(0);
  const state = useQuery(model, { kind: 'endedAlarms', ...selection }, requests);
  const tools = (
    <>
      <button
        type="button"
        disabled={!model.operator.canQuery}
        onClick={() => setRequests(requests + 1)}
      >
        Ask the nodes again
      </button>
      <span class="warn">{state.answer?.gaps.join(' ')}</span>
    </>
  );
  return (
    <List label={LISTS.alarms} state={state} head={['Start', 'End', 'Alarm']} tools={tools}>
      {state.answer?.rows.toReversed().map(({ start, end, text, details }, k) => (
        <tr key={k}>
          <td>{start}</td>
          <td>{end}</td>
          <td class="text">
            {text}
            <Lines lines={details} />
          </td>
        </tr>
      ))}
    </List>
  );
};

const Lines = ({ lines }: { lines: readonly string[] }) =>
  lines.length === 0 ? null : (
    <ul class="history-lines">
      {lines.map((line, k) => (
        <li key={k}>{line}</li>
      ))}
    </ul>
  );

interface TableProps {
  readonly label: string;
  readonly state: QueryState<Listing<unknown>>;
  readonly head: readonly string[];
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

const List = ({
  label,
  state: { answer, problem, isLoading },
  head,
  tools,
  children,
}: TableProps) => (
  <>
    <div class="history-tools">
      {tools}
      {answer && <ReadingNote reading={answer.reading} />}
    </div>
    <ScrollArea class="history-rows" label={label}>
      {answer?.rows.length ? (
        <table>
          <thead>
            <tr>
              {head.map((title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>{children}</tbody>
        </table>
      ) : (
        <p class="empty">{problem ?? (answer ? 'None is recorded.' : isLoading && 'Loading …')}</p>
      )}
      {answer?.hasOlder && (
        <button
          type="button"
          class="older"
          onClick={() => {
            rowsChoice.value = Math.min(2 * rowsChoice.value, ROWS_MAX);
          }}
        >
          Show older ones
        </button>
      )}
    </ScrollArea>
  </>
);
