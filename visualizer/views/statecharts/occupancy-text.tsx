/** Text alternative of the node names in a statechart, for screen readers. */
import { labelState } from '../../model/role-labels.ts';
import { type Chart, flattenStates } from './chart.ts';
import type { Occupancy } from './node-tokens.ts';

export const OccupancyText = ({ chart, occupancy }: { chart: Chart; occupancy: Occupancy }) => (
  <ul class="unseen" aria-label="Nodes by state">
    {flattenStates(chart.root)
      .filter(({ path, states }) => states.length === 0 && occupancy.has(path))
      .map(({ path, name }) => (
        <li key={path}>
          {labelState(chart.name, path) || name}: {occupancy.get(path)?.join(', ')}
        </li>
      ))}
  </ul>
);
