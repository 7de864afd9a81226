/** Lists the greens that have ended, newest first, each with its duration and its reason. */
import { Fragment } from 'preact';
import { explainGreen } from './explanations.ts';
import { formatClock, formatGreenDuration } from './labels.ts';
import { type Green, TERMINATIONS } from './terminations.ts';

interface Props {
  readonly greens: readonly Green[];
  readonly pedestrianGroups: readonly string[];
  readonly selected: Green | undefined;
  readonly onSelect: (green: Green) => void;
  readonly onSeek: (atMs: number) => void;
}

export const GreenList = ({ greens, pedestrianGroups, selected, onSelect, onSeek }: Props) => {
  if (greens.length === 0) {
    return <p class="faint">Each green will be listed here when it ends, with the reason.</p>;
  }
  return (
    <div class="scrolled green-list">
      <table>
        <thead>
          <tr>
            <th>Ended</th>
            <th>Group</th>
            <th class="number">Green</th>
            <th>Reason</th>
          </tr>
        </thead>
        <tbody>
          {greens.toReversed().map((green) => {
            const { group, toMs, reason } = green;
            const [, name] = reason ? TERMINATIONS[reason] : [];
            const fallback = pedestrianGroups.includes(group) ? 'end of walk' : 'not reported';
            return (
              <Fragment key={`${toMs} ${group}`}>
                <tr>
                  <td>
                    <button
                      type="button"
                      class="plain"
                      title="Pause at this time"
                      onClick={() => onSeek(toMs)}
                    >
                      {formatClock(toMs)}
                    </button>
                  </td>
                  <td>{group}</td>
                  <td class="number">{formatGreenDuration(green)}</td>
                  <td class={reason ? '' : 'faint'}>
                    <button
                      type="button"
                      class="plain"
                      title="Say why this green began and ended"
                      aria-expanded={green === selected}
                      onClick={() => onSelect(green)}
                    >
                      {name ?? fallback}
                    </button>
                  </td>
                </tr>
                {green === selected && (
                  <tr>
                    <td class="explanation" colSpan={4}>
                      {explainGreen(green)}
                    </td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </table>
    </div>
  );
};
