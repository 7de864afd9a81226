/**
 * Text alternative of the map for screen readers. Lists each intersection with its nodes and lamps.
 */

import { nodesOf } from '../../../protocol/district/queries.ts';
import { placeOf, roleOf } from '../../model/district-view.ts';
import { lampsOf } from '../../model/inferred-lamps.ts';
import type { PaneProps } from '../../view-model/view-model.ts';

export const MapText = ({ model }: PaneProps) => {
  const moment = model.slow.value;
  if (!moment) return null;
  const { district } = moment;
  const { streets, nodes } = district;
  return (
    <ul class="unseen" aria-label="Intersections">
      {streets.intersections.map((intersection) => {
        const lamps = Object.entries(lampsOf(district, intersection).lamps ?? {});
        const served = nodesOf(intersection).flatMap((id) => {
          const node = nodes.get(id);
          return node ? [`${id} ${roleOf(node)}`] : [];
        });
        return (
          <li key={intersection.id} data-intersection={intersection.id}>
            {placeOf(streets, intersection.id)}: {served.join(', ')};{' '}
            {lamps.map((pair) => pair.join(' ')).join(', ')}
          </li>
        );
      })}
    </ul>
  );
};
