/**
 * Edits the offset and the splits of one signal in one plan. The server computes every result, with
 * the functions of `greenwave plan`.
 */
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { EditableTiming, EditPreview } from '../../../protocol/district/plan-review.ts';
import { formatDifferenceValue } from '../../../protocol/district/plan-review.ts';
import { OperationButton } from '../../elements/operation-button.tsx';
import { useQuery } from '../../elements/use-query.ts';
import { type DistrictView, formatIntersection } from '../../model/district-view.ts';
import { explainProblem } from '../../model/edit-text.ts';
import { EDITED_S_MAX } from '../../model/records.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import { BandPreview } from './band-preview.tsx';
import { beginDraft, type Draft, draftChoice, parseDraft, parseSeconds } from './draft.ts';

interface Props extends PaneProps {
  readonly district: DistrictView;
  readonly draft: Draft;
  /** Those that the user may edit. */
  readonly timings: readonly EditableTiming[];
  readonly tick: number;
  readonly onSent: () => void;
}

const setDraft = (draft: Draft | undefined): void => {
  draftChoice.value = draft;
};

export const TimingEditor = ({ model, district, draft, timings, tick, onSent }: Props) => {
  const id = draft.intersection;
  const timing = timings.find(({ plan }) => plan === draft.plan);
  const isOutdated = timing?.basedOn !== draft.basedOn;
  const { edit, isValid } = parseDraft(draft);
  const query = useQuery(model, { kind: 'timingPreview', ...edit }, tick);
  const preview = isValid && !isOutdated ? query.answer : undefined;
  // The drawing stays while the answer to a keystroke is on its way.
  const drawn = useRef<EditPreview | undefined>(undefined);
  drawn.current = query.answer ?? (query.isLoading ? drawn.current : undefined);
  const planSelect = useRef<HTMLSelectElement>(null);
  useLayoutEffect(() => {
    if (document.activeElement === document.body) planSelect.current?.focus();
  }, [isOutdated]);
  const problem = isValid
    ? (query.problem ??
      (preview?.problem && timing && explainProblem(preview.problem, edit, timing)))
    : `Give each time in seconds, from 0 to ${EDITED_S_MAX}.`;
  const name = formatIntersection(district.streets, id);
  return (
    <div class="timing-editor">
      <section class="timing-form" aria-label="Splits and offset">
        <label>
          Plan{' '}
          <select
            ref={planSelect}
            value={timing ? timings.indexOf(timing) : ''}
            onChange={({ currentTarget }) => {
              const next = timings[Number(currentTarget.value)];
              if (next) setDraft(beginDraft(id, next));
            }}
          >
            {timings.map((one, k) => (
              <option key={k} value={k}>
                {one.name}
                {one.isRunning && ' (running)'}
              </option>
            ))}
          </select>{' '}
          {timing && (timing.cycleS === null ? 'runs free' : `cycle ${timing.cycleS} s`)}
        </label>
        {timing && <Values draft={draft} timing={timing} preview={preview} />}
        <footer>
          <OperationButton
            model={model}
            operation={{ kind: 'editTiming', ...edit }}
            label="Apply"
            title={`Change the timing of ${name} in plan ${timing?.name}`}
            disabled={!preview?.differences.length}
            onProgress={({ status }) => {
              // A refused edit stays for another try, and so does one that may not have arrived.
              if (status === 'sending' || status === 'refused' || status === 'unknown') return;
              if (draftChoice.value === draft) setDraft(undefined);
              onSent();
            }}
          >
            {isOutdated && <p class="bad">The timing has just changed, so this will be refused.</p>}
            {preview && timing && <Differences preview={preview} timing={timing} />}
          </OperationButton>
          <button type="button" onClick={() => setDraft(undefined)}>
            Discard
          </button>
        </footer>
        <div role="alert" class="bad">
          {isOutdated ? <Conflict draft={draft} timing={timing} /> : problem}
        </div>
        <p class="faint">
          The splits that you leave empty share the rest of the cycle. Safety times change only with
          the district file.
        </p>
      </section>
      {drawn.current && (
        <BandPreview
          model={model}
          district={district}
          id={id}
          {...drawn.current}
          edited={isValid ? drawn.current.edited : undefined}
        />
      )}
    </div>
  );
};

const Conflict = ({ draft, timing }: { draft: Draft; timing: EditableTiming | undefined }) =>
  timing ? (
    <>
      <p>
        This signal’s timing has changed since you began. The column “Agreed” has the present
        values, and the History view says who set them.
      </p>
      <button type="button" onClick={() => setDraft({ ...draft, basedOn: timing.basedOn })}>
        Continue on the present values
      </button>
    </>
  ) : (
    <p>The plan that you began to edit has gone. Select another.</p>
  );

interface ValuesProps {
  readonly draft: Draft;
  readonly timing: EditableTiming;
  readonly preview: EditPreview | undefined;
}

const Values = ({ draft, timing, preview }: ValuesProps) => {
  const result = preview?.edited?.values;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Seconds</th>
          <th scope="col">Agreed</th>
          <th scope="col">Set to</th>
          <th scope="col">Result</th>
        </tr>
      </thead>
      <tbody>
        {timing.offsetS !== null && (
          <ValueRow
            label="Offset"
            agreedS={timing.offsetS}
            text={draft.offset}
            resultS={result?.offsetS}
            onInput={(offset) => setDraft({ ...draft, offset })}
          />
        )}
        {timing.splits.map(({ phase, splitS }) => (
          <ValueRow
            key={phase}
            label={`Split ${phase}`}
            agreedS={splitS}
            text={Object.hasOwn(draft.splits, phase) ? draft.splits[phase] : ''}
            resultS={result?.splits.find((one) => one.phase === phase)?.splitS}
            onInput={(text) => setDraft({ ...draft, splits: { ...draft.splits, [phase]: text } })}
          />
        ))}
      </tbody>
    </table>
  );
};

interface RowProps {
  readonly label: string;
  readonly agreedS: number;
  readonly text: string | undefined;
  readonly resultS: number | null | undefined;
  readonly onInput: (text: string) => void;
}

const ValueRow = ({ label, agreedS, text = '', resultS, onInput }: RowProps) => (
  <tr>
    <th scope="row">{label}</th>
    <td>{agreedS}</td>
    <td>
      <input
        type="text"
        inputMode="decimal"
        maxLength={7}
        aria-label={label}
        aria-invalid={Number.isNaN(parseSeconds(text))}
        value={text}
        onInput={({ currentTarget }) => onInput(currentTarget.value)}
      />
    </td>
    <td>{(resultS ?? agreedS) === agreedS ? resultS : <mark>{resultS}</mark>}</td>
  </tr>
);

const describeEffect = ({ plan, name, isRunning }: EditableTiming): string => {
  if (plan === undefined)
    return `${name} is no named plan, so a changed copy runs by hand until you return to the schedule.`;
  return isRunning
    ? `${name} is running, so the signal takes up these values at its next safe change. The edit does not change which plan runs.`
    : `${name} has these values the next time that it runs.`;
};

const Differences = ({ preview, timing }: { preview: EditPreview; timing: EditableTiming }) => (
  <>
    <table aria-label="Differences">
      <thead>
        <tr>
          <th scope="col">Value</th>
          <th scope="col">Old</th>
          <th scope="col">New</th>
        </tr>
      </thead>
      <tbody>
        {preview.differences.map(({ field, from, to }) => (
          <tr key={field}>
            <th scope="row">{field}</th>
            <td>{formatDifferenceValue(from)}</td>
            <td>{formatDifferenceValue(to)}</td>
          </tr>
        ))}
      </tbody>
    </table>
    <p>{describeEffect(timing)}</p>
    {preview.adjusted && (
      <p>This ends the leader’s adjustment of the signal’s street, if it has one.</p>
    )}
  </>
);
