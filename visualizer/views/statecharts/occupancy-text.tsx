/** Text alternative of the node names in a statechart, for screen readers. */
import { labelState } from '../../model/role-labels.ts';
import { type Chart, flattenStates, formatPath } from './chart.ts';
import { listOccupants, type Occupancy } from './node-tokens.ts';

export const OccupancyText = ({ chart, occupancy }: { chart: Chart; occupancy: Occupancy }) => (
  <ul class="unseen" aria-label="Nodes by state">
    {flattenStates(chart.root).map((state) => {
      const nodes = listOccupants(occupancy, state);
      if (nodes.length === 0) return null;
      return (
        <li key={state.path}>
          {labelState(chart.name, formatPath(state.path)) || state.name}
          {state.isUnknown && ' (unknown)'}: {nodes.join(', ')}
        </li>
      );
    })}
  </ul>
);
