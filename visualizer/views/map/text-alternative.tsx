/**
 * Text alternative of the map for screen readers. Lists each intersection with its nodes, its
 * preemptions and its lamps.
 */

import { useMemo } from 'preact/hooks';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { formatIntersection, listLatched } from '../../model/district-view.ts';
import { resolveLamps } from '../../model/inferred-lamps.ts';
import { formatPreemption, listPreemptions } from '../../model/preemptions.ts';
import { labelRole } from '../../model/role-labels.ts';
import type { PaneProps } from '../../view-model/view-model.ts';

export const MapText = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback) return null;
  const { district } = playback;
  const { streets, nodes } = district;
  const preemptions = listPreemptions(district, playback.t);
  const latched = listLatched(district);
  return (
    <ul class="unseen" aria-label="Intersections">
      {streets.intersections.map((intersection) => {
        const { lamps } = resolveLamps(district, intersection);
        const nodeLabels = nodesOf(intersection).flatMap((id) => {
          const node = nodes.get(id);
          return node ? [`${id} ${labelRole(district, node)}`] : [];
        });
        const calls = preemptions
          .filter((one) => one.intersection === intersection.id)
          .map(
            (one) => `; ${formatPreemption(one)}${one.next ? `, on the way to ${one.next}` : ''}`,
          );
        const latch = latched.includes(intersection.id) ? '; latched after a fault' : '';
        const heading = `${formatIntersection(streets, intersection.id)}: ${nodeLabels.join(', ')}${latch}${calls.join('')}`;
        return <Row key={intersection.id} id={intersection.id} heading={heading} lamps={lamps} />;
      })}
    </ul>
  );
};

/** Memoised, because few of a city's rows change between two updates. */
const Row = ({ id, heading, lamps }: { id: string; heading: string; lamps: Lamps | undefined }) =>
  useMemo(() => {
    const states = Object.entries(lamps ?? {}).map((pair) => pair.join(' '));
    return <li data-intersection={id}>{`${heading}; ${states.join(', ')}`}</li>;
  }, [id, heading, lamps]);
