/** Says why a leader changes the voters, from what it knew of them when it appended the change. */
import type { FactOf } from '../../../protocol/district/events/event.ts';
import type { DistrictView, NodeView } from '../district-view.ts';

type Configuration = Pick<FactOf<'replica.configured'>, 'voters' | 'former'>;

const explainRemoval = (district: DistrictView, leader: NodeView, id: string, count: number) => {
  if (district.nodes.get(id)?.isRetired) return `${id} is retired`;
  const departure = leader.departures.get(id);
  if (departure?.hasFailed) return `it has had no contact with ${id} for a while`;
  if (departure) return `${id} has stopped`;
  const areAllLive = (leader.voters ?? []).every(
    (one) => one === leader.node || leader.view.has(one),
  );
  if (areAllLive && count % 2 === 1)
    return `${count + 1} voters tolerate no more failures than ${count}`;
  return undefined;
};

/** `district` precedes the change. Returns nothing if the journal does not show the reason. */
export const explainVoterChange = (
  district: DistrictView,
  leader: NodeView,
  { voters, former = voters }: Configuration,
): string | undefined => {
  const findExtra = (some: typeof voters, others: typeof voters) =>
    some.find(({ node, store }) => !others.some((one) => one.node === node && one.store === store))
      ?.node;
  const [added, removed] = [findExtra(voters, former), findExtra(former, voters)];
  if (added !== undefined)
    return `${leader.node} makes ${added} a voter, because more live voters let the cluster survive more failures.`;
  if (removed === undefined) return undefined;
  const reason = explainRemoval(district, leader, removed, voters.length);
  return reason && `${leader.node} removes ${removed} from the voters, because ${reason}.`;
};
