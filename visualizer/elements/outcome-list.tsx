/** Lists the progress and the outcomes of the commands that were given in this page, in every view. */
import { hasEnded, type Outcome } from '../model/operations.ts';
import { formatTimestamp } from '../view-model/format.ts';
import type { PaneProps } from '../view-model/view-model.ts';
import { Icon } from './icon.tsx';
import './operation.css';

const LABELS: Readonly<Record<Outcome['status'], string>> = {
  sending: 'Sending',
  waiting: 'Waiting',
  done: 'Done',
  pending: 'Pending',
  refused: 'Refused',
  unknown: 'Unknown',
};

export const OutcomeList = ({ model: { operator } }: PaneProps) => (
  <div class="outcomes" role="log" aria-label="Outcomes">
    {operator.outcomes.value.map((outcome) => (
      <div key={outcome.id} class={`outcome ${outcome.status}`}>
        <strong class="status">{LABELS[outcome.status]}</strong>
        <div>
          <p>
            <strong>{outcome.title}</strong>
            {outcome.text && `: ${outcome.text}`}
          </p>
          {outcome.obstacles.map((obstacle) => (
            <p key={obstacle} class="warn">
              {obstacle}
            </p>
          ))}
        </div>
        <time class="faint number">{formatTimestamp(outcome.atMs).slice(0, -'.000'.length)}</time>
        {hasEnded(outcome) && (
          <button
            type="button"
            class="plain"
            aria-label={`Dismiss: ${outcome.title}`}
            onClick={() => operator.dismiss(outcome.id)}
          >
            <Icon name="close" />
          </button>
        )}
      </div>
    ))}
  </div>
);
