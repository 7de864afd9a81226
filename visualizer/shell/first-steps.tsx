/**
 * Suggested actions, shown while no node is selected. The main suggestion is to kill the leader.
 */
import { leaderOf } from '../model/district-view.ts';
import type { ViewModel } from '../view-model/view-model.ts';

export const FirstSteps = ({ model }: { model: ViewModel }) => {
  const district = model.throttledFrame.value?.district;
  const leader = district && leaderOf(district)?.node;
  const down = [...(district?.nodes.values() ?? [])].filter(({ standing }) => standing === 'down');
  const { source } = model;
  if (source.kind === 'file') return null;
  return (
    <section aria-label="Getting started">
      <h2>Try this</h2>
      {leader !== undefined && source.can('kill') && (
        <div class="action-buttons">
          <button
            type="button"
            class="bad"
            title="Another node becomes leader, and the signals keep running"
            onClick={() =>
              void model.act(
                { kind: 'kill', node: leader },
                `${leader} was killed. Watch for the new leader.`,
              )
            }
          >
            Kill the leader ({leader})
          </button>
          {down.slice(0, 3).map(({ node }) => (
            <button
              key={node}
              type="button"
              onClick={() => void model.act({ kind: 'restart', node }, `${node} is starting.`)}
            >
              Restart {node}
            </button>
          ))}
        </div>
      )}
      <p class="faint">
        Select an intersection on the map to request emergency vehicle preemption, or select a node
        in the Cluster view to see its state machines.
      </p>
    </section>
  );
};
