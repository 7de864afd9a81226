/** The Timing view: the timing sheet of one signal, as `greenwave plan` prints it, and its editor. */
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { SheetBlock, SheetCell } from '../../../protocol/district/phase-settings.ts';
import { EmptyState } from '../../elements/empty-state.tsx';
import { ReadingNote } from '../../elements/reading-note.tsx';
import { ScrollArea } from '../../elements/scroll-area.tsx';
import { useQuery } from '../../elements/use-query.ts';
import { useTick } from '../../elements/use-tick.ts';
import { formatIntersection } from '../../model/district-view.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import { beginDraft, draftChoice, parseDraft } from './draft.ts';
import { TimingEditor } from './editor.tsx';
import './timing.css';

export const TimingPane = ({ model }: PaneProps) => {
  const district = model.throttledFrame.value?.district;
  const ids = district?.streets.intersections.map(({ id }) => id) ?? [];
  const wanted = model.selection.value.intersection ?? draftChoice.value?.intersection;
  const id = ids.find((one) => one === wanted) ?? ids[0];
  const [tick, refresh] = useTick();
  const query = id === undefined ? undefined : ({ kind: 'timingSheet', intersection: id } as const);
  const { answer, problem, isLoading } = useQuery(model, query, tick);
  const draft = draftChoice.value?.intersection === id ? draftChoice.value : undefined;
  const editButton = useFocusWhenClosed(draft !== undefined);
  if (!district || id === undefined || !(answer || problem || isLoading)) {
    return (
      <EmptyState title="No timing sheet">
        The timing that a signal runs appears here. It needs a running district.
      </EmptyState>
    );
  }
  const timings = (answer?.timings ?? []).filter((timing) =>
    model.operator.may({ kind: 'editTiming', ...parseDraft(beginDraft(id, timing)).edit }),
  );
  const first = timings.find(({ isRunning }) => isRunning) ?? timings[0];
  const isEditing = draft !== undefined && first !== undefined;
  return (
    <div class="timing">
      <header>
        <label>
          Signal{' '}
          <select
            value={id}
            onChange={({ currentTarget }) => model.selectIntersection(currentTarget.value)}
          >
            {ids.map((one) => (
              <option key={one} value={one}>
                {formatIntersection(district.streets, one)}
              </option>
            ))}
          </select>
        </label>
        {first && !isEditing && (
          <button
            type="button"
            ref={editButton}
            onClick={() => {
              draftChoice.value = beginDraft(id, first);
            }}
          >
            Edit splits and offset
          </button>
        )}
        {answer && !isEditing && (
          <button type="button" onClick={() => print()}>
            Print
          </button>
        )}
        {answer && <ReadingNote reading={answer.reading} />}
      </header>
      {problem !== undefined && <p class="empty">{problem}</p>}
      {isEditing ? (
        <TimingEditor
          model={model}
          district={district}
          draft={draft}
          timings={timings}
          tick={tick}
          onSent={refresh}
        />
      ) : (
        answer && (
          <ScrollArea class="timing-sheet" label="Timing sheet">
            {answer.blocks.map((block, k) => (
              <Block key={k} {...block} />
            ))}
          </ScrollArea>
        )
      )}
    </div>
  );
};

/** The editor takes the focused element with it when it closes. */
const useFocusWhenClosed = (isOpen: boolean) => {
  const target = useRef<HTMLButtonElement>(null);
  const wasOpen = useRef(isOpen);
  useLayoutEffect(() => {
    if (wasOpen.current && document.activeElement === document.body) target.current?.focus();
    wasOpen.current = isOpen;
  }, [isOpen]);
  return target;
};

const Block = ({ title, tables, notes }: SheetBlock) => (
  <section>
    <h2>{title}</h2>
    {tables.map((rows, k) => (
      <Table key={k} rows={rows} />
    ))}
    {notes.map((note) => (
      <p key={note} class="faint">
        {note}
      </p>
    ))}
  </section>
);

const Table = ({ rows: [head = [], ...rows] }: { rows: readonly SheetCell[][] }) => (
  <table>
    <thead>
      <tr>
        {head.map((cell, k) => (
          <th key={k} scope="col">
            {cell}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>
      {rows.map(([label, ...cells], row) => (
        <tr key={row}>
          <th scope="row">{label}</th>
          {cells.map((cell, k) => (
            <td key={k}>{cell ?? '–'}</td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
);
