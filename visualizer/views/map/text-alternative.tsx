/**
 * Text alternative of the map for screen readers. Lists each intersection with its nodes and lamps.
 */

import { nodesOf } from '../../../protocol/district/queries.ts';
import { formatIntersection, roleOf } from '../../model/district-view.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';
import type { PaneProps } from '../../view-model/view-model.ts';

export const MapText = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback) return null;
  const { district } = playback;
  const { streets, nodes } = district;
  return (
    <ul class="unseen" aria-label="Intersections">
      {streets.intersections.map((intersection) => {
        const lamps = Object.entries(resolveLamps(district, intersection).lamps ?? {});
        const nodeLabels = nodesOf(intersection).flatMap((id) => {
          const node = nodes.get(id);
          return node ? [`${id} ${roleOf(node)}`] : [];
        });
        return (
          <li key={intersection.id} data-intersection={intersection.id}>
            {formatIntersection(streets, intersection.id)}: {nodeLabels.join(', ')};{' '}
            {lamps.map((pair) => pair.join(' ')).join(', ')}
          </li>
        );
      })}
    </ul>
  );
};
