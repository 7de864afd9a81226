/** The steps of a replay that describe a state instead of events: its start and its loose ends. */
import { describeClusters, listClusters, logOf, viewCluster } from '../clusters.ts';
import { type DistrictView, leaderOf, listLeaderVoters, roleOf } from '../district-view.ts';
import { findGroups } from '../groups.ts';
import { listHolders } from '../log-cells.ts';
import { formatDelay, formatIds, formatSubject } from '../wording.ts';
import { formatEntries } from './sentences.ts';
import type { Span } from './signals.ts';
import { drawMessages, type Step } from './step.ts';

const UNCOMMITTED_MAX = 3;

/** `district` has only one cluster. */
const describeLeader = (district: DistrictView): string[] => {
  const leader = leaderOf(district);
  if (!leader) return ['No node is known to lead.'];
  const outdated = [...district.nodes.values()].filter(
    (one) => one !== leader && roleOf(one) === 'leader',
  );
  return [
    `${leader.node} is the leader of term ${leader.term}. Its log is committed up to entry ${leader.commit}.`,
    ...outdated.map(({ node, term }) => `For all it knows, ${node} still leads term ${term}.`),
  ];
};

const describeVoters = (district: DistrictView): string[] => {
  const voters = listLeaderVoters(district);
  if (voters.length === 0) return [];
  return [
    `The voters are ${formatIds(voters)}, and a decision needs ${Math.floor(voters.length / 2) + 1} of them.`,
  ];
};

const listClusterViews = (district: DistrictView): DistrictView[] => {
  const clusters = listClusters(district);
  return clusters.length > 1 ? clusters.map(({ name }) => viewCluster(district, name)) : [district];
};

/** Names the leader and the voters of each cluster. */
export const describeLeaders = (district: DistrictView): string[] => {
  const views = listClusterViews(district);
  return [
    describeClusters(district) ?? [],
    ...views.map((view, k) => [
      ...(views.length > 1 ? [`Cluster ${k + 1}:`] : []),
      ...describeLeader(view),
      ...describeVoters(view),
    ]),
  ].flat();
};

/** `leaver` is the node whose own request begins the episode. */
export const describeOpening = ({ opening: district, fromMs }: Span, leaver?: string): Step => {
  const { lossRatio } = district.network;
  const sentences = [
    ...describeLeaders(district),
    lossRatio > 0 && `The network loses ${Math.round(lossRatio * 100)}\u00a0% of the datagrams.`,
    leaver && `${leaver} has been told to stop, so it asks to be retired.`,
  ];
  const heartbeat = { to: 'all', type: 'detector.beat', outcome: 'underWay' } as const;
  const arrows = listClusterViews(district).flatMap((view) => {
    const leader = leaderOf(view);
    return leader?.standing === 'up'
      ? drawMessages([{ ...heartbeat, from: leader.node }], view)
      : [];
  });
  return {
    kind: 'before',
    title: 'Before',
    text: sentences.filter(Boolean).join(' '),
    arrows,
    atMs: fromMs,
    district,
  };
};

/** Says what becomes of the entries that are still open. `latest` is the district as last known. */
export const describeUncommitted = (
  { events, closing, fromMs, untilMs }: Span,
  latest: DistrictView,
): Step[] => {
  const open = events
    .flatMap(({ kind, cluster, entries = [] }) => {
      if (kind !== 'append') return [];
      const [committed, log] = [logOf(closing, cluster), logOf(latest, cluster)];
      return entries
        .filter(
          ({ index, term }) => !committed.some((one) => one.index === index && one.term === term),
        )
        .filter(({ index }) => index >= Math.max(committed[0]?.index ?? 0, log[0]?.index ?? 0))
        .map((entry) => ({ ...entry, cluster }));
    })
    .sort((a, b) => Number(!a.text) - Number(!b.text))
    .slice(0, UNCOMMITTED_MAX);
  if (open.length === 0) return [];
  const sentences = open.map((entry) => {
    const log = logOf(latest, entry.cluster);
    const subject = `E${formatEntries([entry], log).slice(1)} of term ${entry.term}`;
    const later = log.find(({ index }) => index === entry.index);
    if (later && later.term === entry.term)
      return `${subject} is committed only after this replay, at +${formatDelay(later.atMs - fromMs)}.`;
    if (later)
      return `${subject} is never committed: an entry of term ${later.term} takes its place.`;
    const holders = listHolders(viewCluster(closing, entry.cluster), entry);
    const stores = holders.length > 0 ? `; ${formatSubject(holders, 'stores', 'store')} it` : '';
    return `${subject} is not committed so far${stores}.`;
  });
  return [
    {
      kind: 'uncommitted',
      title: 'Not committed',
      text: sentences.join(' '),
      rule: 'An entry takes effect only once a leader knows that a majority has it, so a minority commits nothing.',
      entries: open.map(({ index }) => index),
      atMs: untilMs,
      district: closing,
    },
  ];
};

export const describeRemainingFaults = (district: DistrictView): string[] => {
  const list = (role: string) =>
    [...district.nodes.values()].flatMap((one) => (roleOf(one) === role ? one.node : []));
  const isCut = district.network.sides.length + district.network.cuts.length > 0;
  const faults = [
    ...['down', 'stopped', 'silent'].flatMap((role) =>
      list(role).length > 0 ? `${formatSubject(list(role), 'is', 'are')} still ${role}` : [],
    ),
    ...(isCut ? ['the network is still cut'] : []),
    ...(!isCut && findGroups(district).length > 1 ? ['some nodes still have no contact'] : []),
  ];
  return faults.length > 0 ? [`At the end, ${faults.join(', and ')}.`] : [];
};
