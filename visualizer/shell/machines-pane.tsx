/**
 * The only pane of the page that an inspector serves. It has the Statecharts view of the nodes and,
 * with `--accept-actors`, the Actors view.
 */
import { computed } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';
import { EmptyState } from '../elements/empty-state.tsx';
import { hasOwnJournal } from '../model/district-view.ts';
import { FRAME_FAILED, STATELY_PATH } from '../model/inspector-paths.ts';
import { readFragment, writeFragment } from '../sources/page-address.ts';
import type { PaneProps, ViewModel } from '../view-model/view-model.ts';
import { ActorsPane } from '../views/actors/actors.tsx';
import { ActorsModel } from '../views/actors/actors-model.ts';
import { StatechartsPane } from '../views/statecharts/statecharts.tsx';

const hasNodes = (model: ViewModel): boolean =>
  [...(model.throttledFrame.value?.district.nodes.values() ?? [])].some(hasOwnJournal);

/** Returns the model of the Actors view. It stays empty unless an inspector serves the page. */
export const useActorsModel = (model: ViewModel): ActorsModel => {
  const actors = useMemo(() => new ActorsModel({ hasNodes: computed(() => hasNodes(model)) }), []);
  const isInspector = model.isMachinesOnly.value && model.source.kind === 'live';
  useEffect(() => {
    if (isInspector) actors.open(location.host);
    return () => actors.close();
  }, [isInspector]);
  return actors;
};

interface Props extends PaneProps {
  readonly actors: ActorsModel;
}

export const MachinesPane = ({ model, actors }: Props) => (
  <div class="panes">
    <section class="pane" aria-label="Statecharts">
      {actors.frameHost.value !== undefined && <StatelyOffer host={actors.frameHost.value} />}
      {actors.acceptsActors.value && (
        <div class="tabs">
          <div class="tab-list" role="tablist" aria-label="View">
            {[false, true].map((showsActors) => (
              <button
                key={showsActors}
                type="button"
                role="tab"
                aria-selected={actors.isShown.value === showsActors}
                onClick={() => actors.choose(showsActors ? 'actors' : 'nodes')}
              >
                {showsActors ? 'Actors' : 'Nodes'}
              </button>
            ))}
          </div>
        </div>
      )}
      <div class="pane-body">
        {actors.isShown.value ? <ActorsPane model={actors} /> : <Nodes model={model} />}
      </div>
    </section>
  </div>
);

/** It is removed from the address, so that a reload does not repeat the message. */
const hasFrameFailed = readFragment(FRAME_FAILED) !== undefined;
if (hasFrameFailed) writeFragment({ [FRAME_FAILED]: undefined });

/** The query holds the selection. The other page keeps it for the way back. */
const StatelyOffer = ({ host }: { host: string }) => (
  <p class="stately-offer">
    {hasFrameFailed && (
      <strong class="bad" role="alert">
        Stately’s inspector did not load. Check that this computer can reach {host}.
      </strong>
    )}
    <span id="stately-data" class="faint">
      Stately’s inspector is code from {host}. It will receive every definition, context and event.
    </span>
    <button
      type="button"
      aria-describedby="stately-data"
      onClick={() => location.assign(STATELY_PATH + location.search)}
    >
      Open Stately’s inspector
    </button>
  </p>
);

const Nodes = ({ model }: PaneProps) => {
  if (!model.throttledFrame.value) return null;
  if (hasNodes(model)) return <StatechartsPane model={model} />;
  return (
    <EmptyState title="No node is running on this host">
      Start one with <code>npx greenwave node</code> in another terminal, and it appears here.
    </EmptyState>
  );
};
