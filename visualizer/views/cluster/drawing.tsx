/**
 * Draws the cluster: its nodes, the messages between them and the cut links. Nodes that cannot
 * reach each other are drawn as separate groups.
 */

import { useRef } from 'preact/hooks';
import { useSize } from '../../elements/use-size.ts';
import { describeClusters } from '../../model/clusters.ts';
import {
  type DistrictView,
  hasOwnJournal,
  isVoter,
  type NodeView,
  roleOf,
} from '../../model/district-view.ts';
import type { Vector } from '../../model/geometry.ts';
import { findGroups, listKnownVoters } from '../../model/groups.ts';
import { isCut, isSevered } from '../../model/network-view.ts';
import type { Step } from '../../model/replay/step.ts';
import { isOutdatedLeader, labelRole } from '../../model/role-labels.ts';
import { compareIds } from '../../model/wording.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { labelOf, selectLabelled } from './arrow-labels.ts';
import { findRingCapacity, GAP_PX, type Layout, layOut, leaveBox, TAG_PX } from './layout.ts';
import { MessageArrow } from './message-arrow.tsx';
import { type Flight, listMessagesInFlight } from './messages-in-flight.ts';
import { NodeCard } from './node-card.tsx';
import { computeLeaderSuspicions } from './suspicion-level.ts';

interface Props {
  readonly model: ViewModel;
  readonly playback: PlaybackFrame;
  readonly step: Step | undefined;
}

export const ClusterDrawing = ({ model, playback, step }: Props) => {
  const areaRef = useRef<HTMLDivElement>(null);
  const { width } = useSize(areaRef);
  const { district, history } = playback;
  const groups = findGroups(district);
  const capacity = findRingCapacity(width);
  const violators = district.violation?.nodes ?? [];
  const isProminent = (node: NodeView) =>
    district.nodes.size <= capacity ||
    isVoter(district, node) ||
    roleOf(node) === 'leader' ||
    violators.includes(node.node) ||
    (step?.kind === 'fault' && step.tags?.[node.node] !== undefined);
  const layout = layOut(
    groups.map((group) => {
      const sorted = group.map(({ node }) => node).sort(compareIds);
      const ring = group
        .filter(isProminent)
        .slice(0, capacity)
        .map(({ node }) => node);
      return {
        ring: sorted.filter((id) => ring.includes(id)),
        small: sorted.filter((id) => !ring.includes(id)),
      };
    }),
    width,
  );
  const phis = computeLeaderSuspicions(playback);
  const clusters = describeClusters(district);
  const selected = model.selection.value.node;
  return (
    <section class="cluster-drawing" aria-label="Nodes and messages">
      <div ref={areaRef} class="drawing-area" style={{ height: `${layout.height}px` }}>
        {width > 0 && (
          <>
            <svg aria-hidden="true" width={width} height={layout.height}>
              <Barriers layout={layout} district={district} groups={groups} />
              <CutLinks layout={layout} district={district} groups={groups} />
              <Flights
                key={step?.text}
                layout={layout}
                district={district}
                flights={step ? (step.arrows ?? []) : listMessagesInFlight(playback)}
                step={step}
              />
            </svg>
            {layout.areas.map((area, k) => (
              <h2
                key={k}
                class="group-heading"
                style={{ translate: `${area.x}px ${area.y}px`, width: `${area.width}px` }}
              >
                {groups.length === 1 ? 'Nodes' : describeGroup(district, groups[k] ?? [])}
              </h2>
            ))}
            {layout.areas.map((area, k) => (
              <p
                key={k}
                class="learner-caption"
                style={{ translate: `${area.x}px ${area.captionY}px`, width: `${area.width}px` }}
              >
                {describeLearners(
                  groups[k]?.filter(({ node }) => layout.places.get(node)?.isSmall) ?? [],
                )}
              </p>
            ))}
            {[...district.nodes.values()].map((node) => {
              const place = layout.places.get(node.node);
              const { node: id, intersection } = node;
              return (
                place && (
                  <NodeCard
                    key={id}
                    node={node}
                    place={place}
                    role={labelRole(district, node)}
                    isVoter={isVoter(district, node)}
                    isOutdated={isOutdatedLeader(district, node)}
                    isViolating={violators.includes(id)}
                    isSelected={selected === id}
                    phi={phis.get(id)}
                    phiMax={history.timing.suspicionPhi}
                    tag={step?.tags?.[id]}
                    onSelect={() => {
                      model.selection.value = {
                        node: id,
                        ...(intersection !== undefined && { intersection }),
                      };
                    }}
                  />
                )
              );
            })}
          </>
        )}
      </div>
      <ul class="picture-legend">
        <li>
          φ on a card: the node’s suspicion of the leader, which it gives up at{' '}
          {history.timing.suspicionPhi}
        </li>
        <li>
          <span class="lost-key">- - ✕</span> message not received
        </li>
        {new Set(groups.map((group) => listKnownVoters(district, group).length)).size > 1 && (
          <li>Each group counts the voters in its own log.</li>
        )}
        {clusters && <li>{clusters}</li>}
      </ul>
    </section>
  );
};

const describeGroup = (district: DistrictView, group: readonly NodeView[]): string => {
  const running = group.filter(({ standing }) => standing === 'up');
  const voters = listKnownVoters(district, group);
  if (voters.length === 0) return 'No known voters';
  const { length } = running.filter(({ node }) => voters.includes(node));
  return `${length > voters.length / 2 ? 'Majority' : 'Minority'}: ${length} of ${voters.length} voters`;
};

/** Summarises the nodes that are drawn small, such as `43 learners in term 2, following n03`. */
const describeLearners = (learners: readonly NodeView[]): string => {
  const counts = new Map<string, number>();
  for (const { standing, term, leader } of learners) {
    const opinion = leader === undefined ? 'without a leader (…)' : `following ${leader}`;
    const state = standing === 'up' ? `in term ${term}, ${opinion}` : standing;
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  return [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(
      ([state, count], k) =>
        `${count}${k > 0 ? '' : count > 1 ? ' learners' : ' learner'} ${state}`,
    )
    .join('; ');
};

interface PartProps {
  readonly layout: Layout;
  readonly district: DistrictView;
  readonly groups: readonly (readonly NodeView[])[];
}

/** Draws each group's area, and a labelled line between neighbouring groups. */
const Barriers = ({ layout: { areas, isStacked }, district, groups }: PartProps) => {
  if (areas.length < 2) return null;
  return (
    <g class="barriers">
      {areas.map((area, k) => {
        const [a = '', b = ''] = [groups[k - 1]?.[0]?.node, groups[k]?.[0]?.node];
        const [x, y] = [area.x - GAP_PX / 2, area.y - GAP_PX / 2];
        const line = isStacked
          ? { x1: 0, x2: area.width - 100, y1: y, y2: y }
          : { x1: x, x2: x, y1: 0, y2: area.height };
        const label = isStacked ? { x: area.width - 48, y: y + 4 } : { x, y: area.height + 14 };
        return (
          <g key={k} data-group={groups[k]?.map(({ node }) => node).join(' ')}>
            <rect x={area.x} y={area.y} width={area.width} height={area.height} rx="12" />
            {k > 0 && (
              <g>
                <line {...line} />
                <text {...label}>
                  {isCut(district.network, a, b) ? 'network cut' : 'no contact'}
                </text>
              </g>
            )}
          </g>
        );
      })}
    </g>
  );
};

/** Draws the cut links inside a group. */
const CutLinks = ({ layout: { places }, district, groups }: PartProps) => (
  <g class="cut-links">
    {district.network.cuts.map(([a, b]) => {
      const [from, to] = [places.get(a), places.get(b)];
      const isInside = groups.some((group) =>
        [a, b].every((id) => group.some(({ node }) => node === id)),
      );
      if (!from || !to || !isInside) return null;
      const [start, end] = [leaveBox(from, to, 0), leaveBox(to, from, 0)];
      return (
        <g key={`${a} ${b}`}>
          <line x1={start.x} y1={start.y} x2={end.x} y2={end.y} />
          <text x={(start.x + end.x) / 2} y={(start.y + end.y) / 2 + 4}>
            {isSevered(district.network, a, b) ? '✕ cut' : `✕ to ${b}`}
          </text>
        </g>
      );
    })}
  </g>
);

interface FlightsProps extends Omit<PartProps, 'groups'> {
  readonly flights: readonly Flight[];
  readonly step: Step | undefined;
}

const Flights = ({ layout, district, flights, step }: FlightsProps) => {
  const isReplay = step !== undefined;
  const { places, areas, isStacked } = layout;
  const axis = isStacked ? 'y' : 'x';
  // An arrow ends at a node's tag, which would otherwise hide its head.
  const findPlace = (node: string) => {
    const place = places.get(node);
    if (!place || step?.tags?.[node] === undefined) return place;
    return { ...place, y: place.y - TAG_PX / 2, height: place.height + TAG_PX };
  };
  const findBarrier = (start: Vector, end: Vector) => {
    const shares = areas
      .slice(1)
      .map((area) => (area[axis] - GAP_PX / 2 - start[axis]) / (end[axis] - start[axis]))
      .filter((share) => share > 0 && share < 1);
    return shares.length > 0 ? Math.min(...shares) : undefined;
  };
  const arrows = flights.flatMap((flight) => {
    const [from, to] = [findPlace(flight.from), findPlace(flight.to)];
    const receiver = district.nodes.get(flight.to);
    // Arrows to dozens of learners would hide the voters.
    if (!from || !to || !receiver || from.isSmall || to.isSmall) return [];
    const isKnown = hasOwnJournal(receiver) || receiver.standing === 'down';
    const isLost = flight.outcome === 'sent' && isKnown;
    return [{ flight, from, to, isLost, label: labelOf(flight) }];
  });
  const labelled = selectLabelled(
    arrows.filter(({ isLost }) => !isLost),
    [...places.keys()].flatMap((node) => findPlace(node) ?? []),
  );
  return (
    <g class={isReplay ? 'flights replayed' : 'flights'}>
      {arrows.map((arrow) => (
        <MessageArrow
          key={`${arrow.flight.from} ${arrow.flight.to}`}
          {...arrow}
          label={labelled.includes(arrow) ? arrow.label : undefined}
          findBarrier={findBarrier}
        />
      ))}
    </g>
  );
};
