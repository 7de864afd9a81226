/** Makes the text of a fault or a repair. That of the network says what is blocked afterwards. */
import type { DistrictView } from '../district-view.ts';
import type { Fault } from '../episode-view.ts';
import { findPartitions, listKnownVoters } from '../groups.ts';
import { isSevered } from '../network-view.ts';
import { compareIds, formatDelay, formatIds } from '../wording.ts';
import type { Sentence } from './step.ts';

const NODE_FAULTS = {
  killed: ['A node crashes', 'is killed, and so sends no more heartbeats', 'killed'],
  stopping: ['A node shuts down', 'begins to shut down', 'stopping'],
  exited: ['A node exits', 'exits', 'exited'],
  lost: ['A node is gone', 'stops reporting to this page', 'gone'],
  suspended: ['A node hangs', 'is suspended, and sends nothing', 'suspended'],
  silent: [
    'A node falls silent',
    'falls silent. It may be frozen, but its state is not known',
    'silent',
  ],
  restarted: ['A node returns', 'runs again', 'restarted'],
  returned: ['A node returns', 'reports to this page again', 'returned'],
} as const;

/** Describes the cut links that divide no groups, with one sentence for the links to each node. */
const describeLinks = ({ network }: DistrictView, groupOf: (node: string) => unknown): string[] => {
  const [oneWay, twoWay] = [new Map<string, string[]>(), new Map<string, string[]>()];
  for (const [from, to] of network.cuts) {
    if (groupOf(from) !== groupOf(to)) continue;
    if (!isSevered(network, from, to)) oneWay.getOrInsert(to, []).push(from);
    else if (compareIds(from, to) < 0) twoWay.getOrInsert(from, []).push(to);
  }
  return [
    ...[...twoWay].map(([node, peers]) => `${node} has no link with ${formatIds(peers)}.`),
    ...[...oneWay].map(
      ([to, senders]) =>
        `Messages from ${formatIds(senders)} to ${to} are blocked, but not those in the other direction.`,
    ),
  ];
};

const describeNetwork = (district: DistrictView): Omit<Sentence, 'title'> => {
  const groups = findPartitions(district);
  const links = describeLinks(district, (id) =>
    groups.find((group) => group.some(({ node }) => node === id)),
  );
  if (groups.length < 2) return { text: links.join(' ') };
  const lists = groups.map((group) => {
    const ids = group.map(({ node }) => node);
    const voters = listKnownVoters(district, group);
    const { length } = ids.filter((id) => voters.includes(id));
    return formatIds(ids) + (voters.length > 0 ? ` (${length} of ${voters.length} voters)` : '');
  });
  const split = `The network is split into ${groups.length} groups that cannot reach each other: ${lists.join('; ')}.`;
  return {
    text: [split, ...links].join(' '),
    rule: 'Only a group with a majority of its cluster’s voters can elect a leader and commit.',
  };
};

/** `leader` is the leader that the node of the fault knew. `district` follows the fault. */
export const describeFault = (
  fault: Fault,
  leader: string | undefined,
  district: DistrictView,
): Sentence => {
  if ('node' in fault) {
    const [title, predicate, tag] = NODE_FAULTS[fault.kind];
    const subject = leader === fault.node ? `The leader, ${fault.node},` : fault.node;
    const length = 'forMs' in fault && fault.forMs ? ` for ${formatDelay(fault.forMs)}` : '';
    return { title, text: `${subject} ${predicate}${length}.`, tag };
  }
  const { text, rule } = describeNetwork(district);
  if (fault.kind === 'cut')
    return { title: 'The network is cut', text: text || 'The network is cut.', rule };
  return {
    title: 'The network is repaired',
    text: text ? `Some of the cut links work again. ${text}` : 'All network links work again.',
  };
};
