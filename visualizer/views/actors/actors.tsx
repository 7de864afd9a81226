/**
 * The Actors view of an inspector. It shows the actors that users' programs send with
 * `@statelyai/inspect`: their tree, and the chart and the details of one of them.
 */
import { EmptyState } from '../../elements/empty-state.tsx';
import { statusOf } from '../../model/actor-log.ts';
import { ActorCanvas } from './actor-canvas.tsx';
import { nameActor } from './actor-chart.ts';
import { ActorDetails } from './actor-details.tsx';
import { ActorTree } from './actor-tree.tsx';
import type { ActorsModel } from './actors-model.ts';
import { EventList } from './event-list.tsx';
import './actors.css';

export const ConnectionHint = () => (
  <>
    To see the actors of your own program, give <code>createActor</code> the <code>inspect</code> of{' '}
    <code>{`createWebSocketInspector({ url: 'ws://${location.host}' })`}</code>.
  </>
);

/** The details scroll, so they must be reachable by keyboard. */
const makeFocusable = (element: HTMLElement | null) => {
  if (element) element.tabIndex = 0;
};

export const ActorsPane = ({ model }: { model: ActorsModel }) => {
  const [actor, actors] = [model.selected.value, model.actors.value];
  const refusedCount = model.refusedCount.value;
  if (!actor)
    return (
      <EmptyState title="No program has sent an actor">
        <ConnectionHint />
      </EmptyState>
    );
  return (
    <div class="actors">
      <div class="actor-side">
        {refusedCount > 0 && (
          <p class="chart-notice warn">
            Too many actors are running, so {refusedCount} were refused. Use the option{' '}
            <code>filter</code> to send fewer.
          </p>
        )}
        <ActorTree model={model} />
        <EventList model={model} />
      </div>
      <div class="actor-chart" data-status={statusOf(actor)}>
        <ActorCanvas key={actor.id} actor={actor} title={nameActor(actor.id, actors)} />
      </div>
      <section class="chart-facts" aria-label="Selected actor" ref={makeFocusable}>
        <ActorDetails actor={actor} actors={actors} />
      </section>
    </div>
  );
};
