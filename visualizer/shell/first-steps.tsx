/** What to try while nothing is selected: first of all, the loss of the leader. */
import { leaderOf } from '../model/district-view.ts';
import type { ViewModel } from '../view-model/view-model.ts';

export const FirstSteps = ({ model }: { model: ViewModel }) => {
  const district = model.slow.value?.district;
  const leader = district && leaderOf(district)?.node;
  const down = [...(district?.nodes.values() ?? [])].filter(({ standing }) => standing === 'down');
  const { source } = model;
  if (source.kind === 'file') return null;
  return (
    <section aria-label="First steps">
      <h2>Try this</h2>
      {leader !== undefined && source.can('kill') && (
        <div class="action-buttons">
          <button
            type="button"
            class="bad"
            title="Another node takes over, and the lamps go on"
            onClick={() =>
              void model.act({ kind: 'kill', node: leader }, `${leader} was killed. Who leads now?`)
            }
          >
            Kill the leader, {leader}
          </button>
          {down.slice(0, 3).map(({ node }) => (
            <button
              key={node}
              type="button"
              onClick={() => void model.act({ kind: 'restart', node }, `${node} starts.`)}
            >
              Restart {node}
            </button>
          ))}
        </div>
      )}
      <p class="faint">
        Select an intersection on the map to call its green for a fire engine, or a node in the
        Cluster view to see its machines.
      </p>
    </section>
  );
};
