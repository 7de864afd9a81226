/**
 * The Actors view of an inspector. It shows the actors that users' programs send: their
 * tree, and the chart and the details of one of them.
 */
import { EmptyState } from '../../elements/empty-state.tsx';
import { makeFocusable } from '../../elements/scroll-area.tsx';
import { statusOf } from '../../model/actor-log.ts';
import { ActorCanvas } from './actor-canvas.tsx';
import { nameActor } from './actor-chart.ts';
import { ActorDetails } from './actor-details.tsx';
import { ActorTree } from './actor-tree.tsx';
import type { ActorsModel } from './actors-model.ts';
import { EventList } from './event-list.tsx';
import { readReplication } from './replication-details.ts';
import './actors.css';

export const ActorsPane = ({ model }: { model: ActorsModel }) => {
  const [actor, actors] = [model.selected.value, model.actors.value];
  const refusedCount = model.refusedCount.value;
  const awaitedPath = model.awaitedPath.value;
  if (!actor)
    return (
      <EmptyState title="No program has sent an actor">
        To see the actors of your own program, give <code>createActor</code> the option{' '}
        <code>{`inspect: createInspector({ url: 'ws://${location.host}' })`}</code>, from{' '}
        <code>greenwave/inspect</code>.
      </EmptyState>
    );
  const silentSinceMs = model.silentSinceMsOf(actor);
  return (
    <div class="actors">
      <div class="actor-side">
        {refusedCount > 0 && (
          <p class="chart-notice warn">
            Too many actors are running, so {refusedCount} were refused. Inspect fewer root actors.
          </p>
        )}
        {awaitedPath !== undefined && (
          <p class="chart-notice" role="status">
            The selected actor {awaitedPath}{' '}
            {readReplication(actor).childCount > 0
              ? 'has ended, or has not changed recently. It is shown again when it changes.'
              : 'is not running. It is shown again when it appears.'}
          </p>
        )}
        <ActorTree model={model} />
        <EventList model={model} />
      </div>
      <div
        class="actor-chart"
        data-status={silentSinceMs === undefined ? statusOf(actor) : 'silent'}
      >
        <ActorCanvas
          key={actor.id}
          actor={actor}
          title={nameActor(actor.id, actors)}
          silentSinceMs={silentSinceMs}
        />
      </div>
      <section class="chart-facts" aria-label="Selected actor" ref={makeFocusable}>
        <ActorDetails key={actor.id} actor={actor} actors={actors} />
      </section>
    </div>
  );
};
