/** The only pane of the page that an inspector serves: the Statecharts view, without tabs. */
import { EmptyState } from '../elements/empty-state.tsx';
import { hasOwnJournal } from '../model/district-view.ts';
import type { PaneProps } from '../view-model/view-model.ts';
import { StatechartsPane } from '../views/statecharts/statecharts.tsx';

export const MachinesPane = ({ model }: PaneProps) => {
  const district = model.throttledFrame.value?.district;
  if (!district) return null;
  return (
    <div class="panes">
      <section class="pane" aria-label="Statecharts">
        <div class="pane-body">
          {[...district.nodes.values()].some(hasOwnJournal) ? (
            <StatechartsPane model={model} />
          ) : (
            <EmptyState title="No node is running on this host">
              Start one with <code>npx greenwave node</code> in another terminal, and it appears
              here.
            </EmptyState>
          )}
        </div>
      </section>
    </div>
  );
};
