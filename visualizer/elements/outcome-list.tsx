/**
 * Lists the outcomes of the recent commands of all pages of the server, in every view. A line says
 * what was so at its time. The table of signals has the present.
 */
import { hasEnded, type Outcome } from '../model/operations.ts';
import { formatTimestamp } from '../view-model/format.ts';
import type { PaneProps } from '../view-model/view-model.ts';
import { Icon } from './icon.tsx';
import { useFocusFallback } from './use-focus-fallback.ts';
import './operation.css';

const LABELS: Readonly<Record<Outcome['status'], string>> = {
  sending: 'Sending',
  waiting: 'Waiting',
  done: 'Done',
  pending: 'Pending',
  notShown: 'Not shown',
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
            <strong id={`outcome-${outcome.id}`}>{outcome.title}</strong>, as of{' '}
            <time class="number">{formatTimestamp(outcome.atMs).slice(0, -'.000'.length)}</time>
            {outcome.text && `: ${outcome.text}`}
          </p>
          {outcome.obstacles.map((obstacle) => (
            <p key={obstacle} class="warn">
              At that time: {obstacle}
            </p>
          ))}
        </div>
        {hasEnded(outcome) && (
          <DismissButton id={outcome.id} onClick={() => operator.dismiss(outcome.id)} />
        )}
      </div>
    ))}
  </div>
);

const DismissButton = ({ id, onClick }: { readonly id: string; readonly onClick: () => void }) => (
  <button
    ref={useFocusFallback<HTMLButtonElement>()}
    type="button"
    class="plain"
    aria-label="Dismiss"
    aria-describedby={`outcome-${id}`}
    onClick={onClick}
  >
    <Icon name="close" />
  </button>
);
