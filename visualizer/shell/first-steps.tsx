/**
 * The guided actions: kill the leader, cut the network and send a
 * fire engine. One line below the buttons says what the last action did.
 */
import { useMemo } from 'preact/hooks';
import { layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { ConfirmedButton } from '../elements/confirmed-button.tsx';
import { leaderOf } from '../model/district-view.ts';
import {
  formatCall,
  type GuidedAction,
  listRestarts,
  planFireEngine,
  planPartition,
} from '../model/guide/guided-actions.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { ReplayShortcut } from '../views/cluster/replay-bar.tsx';
import { onSingleClick } from './single-click.ts';
import './first-steps.css';

const FIRE_ENGINE = 'Send a fire engine…';

const perform = (model: ViewModel, action: GuidedAction): void => {
  model.goLive();
  // The outcome line shows the error.
  model.perform(action).catch(() => {});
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
  const attempt = model.attempt.value;
  const fireEngine = planFireEngine(district, corridor);
  // `aria-disabled` keeps the keyboard focus on a button while there is no leader.
  const renderButton = (label: string, action: GuidedAction | undefined, key: string) => (
    <button
      key={key}
      type="button"
      aria-disabled={!action}
      onClick={onSingleClick(() => action && perform(model, action))}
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
        {!fireEngine ? (
          renderButton(FIRE_ENGINE, undefined, 'preempt')
        ) : (
          <ConfirmedButton
            key="preempt"
            model={model}
            label={FIRE_ENGINE}
            title={formatCall(district, fireEngine)}
            onConfirm={() => perform(model, fireEngine)}
          />
        )}
        {listRestarts(district).map((node) =>
          renderButton(`Restart ${node}`, { kind: 'restart', node }, `restart ${node}`),
        )}
      </div>
      <p class="attempt" role="status" aria-label="Outcome" data-failed={!!attempt?.error}>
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
