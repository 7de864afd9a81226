/** The form that opens a time in the past of a live district, and the banner that stays meanwhile. */
import { createLocalMsConverter } from '../../actors/district/time/local-time.ts';
import { formatUtcOffset } from '../../protocol/district/time-zone.ts';
import {
  CLOCK_FIELDS,
  DAY_FIELDS,
  formatLocal,
  formatLocalTime,
  type PastChoice,
} from '../model/event-log/local-period.ts';
import { PastSource, PERIOD_MINUTES } from '../sources/past-source.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import './past-controls.css';

interface Props {
  readonly model: ViewModel;
  /** Opens a period, or else the present. */
  readonly onOpen: (choice: PastChoice | undefined) => void;
}

const findTimeZone = (model: ViewModel) => model.throttledFrame.value?.district.streets.timeZone;

export const PastForm = ({ model, onOpen }: Props) => {
  const { source } = model;
  const choice = source instanceof PastSource ? source.choice : undefined;
  if (!choice && !model.operator.canQuery) return null;
  const timeZone = findTimeZone(model);
  const submit = (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const text = String(form.get('at')).trim();
    const today = formatLocalTime(createLocalMsConverter(timeZone)(Date.now())).slice(0, 10);
    const at = (/^\d\d?:\d\d$/.test(text) ? `${today} ${text}` : text).replace(
      /[ T,]+(\d\d?):/,
      (_, hours: string) => `T${hours.padStart(2, '0')}:`,
    );
    onOpen({ at, minutes: Number(form.get('period')), isRepeated: false });
  };
  return (
    <form class="past-form" aria-label="Show the past" onSubmit={submit}>
      <input
        name="at"
        required
        size={16}
        aria-label={`Date and time in ${timeZone ?? 'this computer’s time zone'}`}
        title="A date and a time, such as 2027-01-09 16:10, or a time of today"
        placeholder="YYYY-MM-DD hh:mm"
        defaultValue={choice?.at.replace('T', ' ')}
      />
      <select name="period" aria-label="Length of the period" defaultValue={choice?.minutes}>
        {PERIOD_MINUTES.map((minutes) => (
          <option key={minutes} value={minutes}>
            {minutes / 60} h
          </option>
        ))}
      </select>
      <button type="submit">Show past</button>
    </form>
  );
};

export const PastBanner = ({ model, onOpen }: Props) => {
  const { source } = model;
  if (!(source instanceof PastSource)) return null;
  const { choice } = source;
  const period = source.period.value;
  const timeZone = findTimeZone(model);
  const describe = (atMs: number) => {
    const localMs = createLocalMsConverter(timeZone)(atMs);
    const text = formatLocal(localMs, { ...DAY_FIELDS, year: 'numeric', ...CLOCK_FIELDS });
    return { text, offset: formatUtcOffset(localMs - atMs) };
  };
  return (
    <div class="past-banner" role="status">
      {typeof period === 'object' ? (
        <p>
          <strong>Showing the past:</strong> {describe(period.fromMs).text} to{' '}
          {describe(period.toMs).text} ({timeZone ?? 'this computer’s time'},{' '}
          {describe(period.atMs).offset}), from the cabinets’ event logs.
          {period.isAmbiguous && ' The chosen time occurred twice, because the clocks went back.'}
        </p>
      ) : (
        <p>
          <strong>{period ? 'Cannot show the past:' : 'Showing the past.'}</strong> {period}
        </p>
      )}
      {typeof period === 'object' && period.isAmbiguous && (
        <button type="button" onClick={() => onOpen({ ...choice, isRepeated: !choice.isRepeated })}>
          Show the {choice.isRepeated ? 'first' : 'second'}
        </button>
      )}
      <button type="button" onClick={() => onOpen(undefined)}>
        Back to the present
      </button>
    </div>
  );
};
