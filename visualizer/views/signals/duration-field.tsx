/** An input for how long a command lasts. Left empty, the command lasts until it is ended. */
import { useState } from 'preact/hooks';
import { parseDuration, type TimeUnit } from '../../../protocol/time-span.ts';
import { DURATION_S_MAX } from '../../model/operations.ts';

const UNITS: readonly (readonly [TimeUnit, string])[] = [
  ['s', 'seconds'],
  ['min', 'minutes'],
  ['h', 'hours'],
  ['d', 'days'],
];

const EMPTY = { amount: '', unit: 'min' };

/** Returns the field, and the duration that it holds. */
export const useDuration = () => {
  const [{ amount, unit }, setInput] = useState(EMPTY);
  const unitS = parseDuration(`1${unit}`, 's');
  const forS = Math.round(Number(amount) * unitS);
  const field = (
    <div class="field">
      <span aria-hidden="true">Duration</span>
      <div class="duration">
        <input
          type="number"
          aria-label="Duration"
          placeholder="until it is ended"
          min={1}
          max={Math.floor(DURATION_S_MAX / unitS)}
          value={amount}
          onInput={({ currentTarget }) => setInput({ amount: currentTarget.value, unit })}
        />
        <select
          aria-label="Unit"
          value={unit}
          onChange={({ currentTarget }) => setInput({ amount, unit: currentTarget.value })}
        >
          {UNITS.map(([id, name]) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
      </div>
    </div>
  );
  return {
    field,
    duration: forS > 0 ? { forS } : {},
    phrase: forS > 0 ? `for ${amount} ${unit}` : 'until further notice',
    reset: () => setInput(EMPTY),
  };
};
