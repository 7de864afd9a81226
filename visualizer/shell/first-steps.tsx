/**
 * The guided actions: kill the leader, cut the network and send a
 * fire engine. One line below the buttons says what the last action did.
 */
import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { messageOf } from '../../protocol/error-message.ts';
import { layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { leaderOf } from '../model/district-view.ts';
import { type GuidedAction, planFireEngine, planPartition } from '../model/guide/guided-actions.ts';
import { OutcomeTracker } from '../model/guide/outcome-tracker.ts';
import type { History } from '../model/history.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { ReplayShortcut } from '../views/cluster/replay-bar.tsx';
import { onSingleClick } from './single-click.ts';
import './first-steps.css';

const RESTART_BUTTONS_MAX = 3;

interface Attempt {
  readonly tracker: OutcomeTracker;
  readonly error?: string;
}

/** The last attempt, by journal. It does not keep a closed journal in memory. */
const attempts = signal(new WeakMap<History, Attempt>());

const perform = async (model: ViewModel, history: History, action: GuidedAction) => {
  const tracker = new OutcomeTracker(action, history);
  attempts.value = new WeakMap([[history, { tracker }]]);
  model.goLive();
  try {
    await model.source.act(action);
  } catch (error) {
    if (attempts.value.get(history)?.tracker !== tracker) return;
    attempts.value = new WeakMap([
      [history, { tracker, error: `Action failed: ${messageOf(error)}` }],
    ]);
  }
};

export const FirstSteps = ({ model }: { model: ViewModel }) => {
  const frame = model.throttledFrame.value;
  const streets = frame?.district.streets;
  const corridor = useMemo(() => streets && layOutCorridors(streets)[0], [streets]);
  if (!frame) return null;
  const { history, district } = frame;
  if (model.currency.value === 'past' && model.source.can('kill')) {
    return (
      <section class="first-steps" aria-label="Getting started">
        <h2>Try this</h2>
        <p class="faint">The page shows the past. Actions apply only to the present.</p>
      </section>
    );
  }
  if (!model.can('kill')) return null;
  const leader = leaderOf(district)?.node;
  const down = [...district.nodes.values()].filter(({ standing }) => standing === 'down');
  const attempt = attempts.value.get(history);
  // `aria-disabled` keeps the keyboard focus on a button while there is no leader.
  const renderButton = (label: string, action: GuidedAction | undefined, key: string) => (
    <button
      key={key}
      type="button"
      aria-disabled={!action}
      onClick={onSingleClick(() => action && perform(model, history, action))}
    >
      {label}
    </button>
  );
  return (
    <section class="first-steps" aria-label="Getting started">
      <h2>Try this</h2>
      <div class="action-buttons">
        {leader === undefined
          ? renderButton('Kill the leader', undefined, 'kill')
          : renderButton(`Kill the leader (${leader})`, { kind: 'kill', node: leader }, 'kill')}
        {district.network.sides.length > 0
          ? renderButton('Reconnect the network', { kind: 'heal' }, 'network')
          : renderButton('Cut the network', planPartition(district), 'network')}
        {renderButton('Send a fire engine', planFireEngine(district, corridor), 'preempt')}
        {down
          .slice(0, RESTART_BUTTONS_MAX)
          .map(({ node }) =>
            renderButton(`Restart ${node}`, { kind: 'restart', node }, `restart ${node}`),
          )}
      </div>
      <p class="outcome" role="status" aria-label="Outcome" data-failed={!!attempt?.error}>
        {attempt ? (
          (attempt.error ?? attempt.tracker.describe(frame.t))
        ) : (
          <span class="faint">Choose an action. What the nodes did will appear here.</span>
        )}
      </p>
      {attempt && !attempt.error && <ReplayShortcut model={model} history={history} />}
    </section>
  );
};
