/** Starts, stops, crashes and freezes up to seven members at times that a seed decides. */
import { expect } from 'vitest';
import { createRandom } from '../../../simulation/district/random.ts';
import { Oracle } from './oracle.ts';
import { type Member, replicaOf, SimulatedMembers } from './simulated-members.ts';

const MEMBERS_MAX = 7;
const STEPS = 20;
const SETTLE_MS = 60_000;

/** True if the members that run have one leader, and are all on its roster. */
export const haveOneLeader = ({ up }: SimulatedMembers): boolean => {
  const leader = up.find(({ id, leader }) => leader === id);
  const roster = (leader && replicaOf(leader)?.state.members) ?? [];
  return up.every(
    (member) =>
      member.cluster === leader?.cluster &&
      member.leader === leader.id &&
      roster.some(({ store }) => store === replicaOf(member)?.store),
  );
};

export const expectNoViolation = (members: SimulatedMembers, { violations }: Oracle): void => {
  const failures = members.all.flatMap((member) => member.failures);
  expect([...violations, ...failures], members.history.join('\n')).toEqual([]);
};

/** Every third seed adds partitions, and every fourth loses 1 % of the packets. */
export const runChurn = async (seed: number): Promise<Oracle['counts']> => {
  const random = createRandom(seed, 'churn');
  const members = new SimulatedMembers(seed, { lossRatio: seed % 4 === 0 ? 0.01 : 0 });
  const oracle = new Oracle(members);
  const hasPartitions = seed % 3 === 0;
  const size = 1 + random.below(MEMBERS_MAX);
  const dataRatio = random.pick([0, 0, 0.4, 1]);
  const reuseRatio = random.pick([0, 0.5, 1]);
  const start = () => {
    const { all, up } = members;
    if (up.length >= MEMBERS_MAX) return;
    const ended = all.filter(({ id }) => !up.some((one) => one.id === id));
    const former = ended.length > 0 && random.chance(reuseRatio) ? random.pick(ended) : undefined;
    // The order of the ids must not be that of the starts.
    const id = former?.id ?? `${random.pick([...'abcdefgh'])}${all.length}`;
    const side = up.length > 0 ? random.pick(up).side : 0;
    members.start(id, { hasData: former?.hasData ?? random.chance(dataRatio), side });
  };
  const withVictim = (isAllowed: (member: Member) => boolean, act: (member: Member) => void) => {
    const candidates = members.up.filter(isAllowed);
    if (candidates.length > 0) act(random.pick(candidates));
  };
  const canFail = (member: Member) =>
    !member.isFrozen && (hasPartitions || oracle.canSpare(member));
  const setSides = (count: number) => {
    for (const member of members.up) member.side = random.below(count);
    members.partition();
    members.note(`sides: ${members.up.map(({ id, side }) => `${id}=${side}`).join(' ')}`);
  };
  const stop = () =>
    withVictim(
      ({ status }) => status === 'running',
      (one) => members.stop(one),
    );
  const faults = [
    stop,
    stop,
    () => withVictim(canFail, (one) => members.crash(one, { isSilent: random.chance(0.5) })),
    () => withVictim(canFail, (one) => members.freeze(one, random.between(500, 12_000))),
    ...(hasPartitions ? [() => setSides(2), () => setSides(1)] : []),
  ];
  oracle.expectsProgress = !hasPartitions;
  for (let step = 0; step < size + STEPS; step += 1) {
    const staying = members.up.filter(({ status }) => status === 'running').length;
    if (random.chance(staying < size ? 0.7 : 0.25) || staying === 0) start();
    else random.pick(faults)();
    await members.run(random.between(0, random.pick([100, 1_000, 3_000, 12_000])));
  }
  if (hasPartitions) setSides(1);
  const isSettled = () =>
    members.up.every((one) => one.status === 'running' && !one.isFrozen) && haveOneLeader(members);
  const commits = oracle.counts.commits;
  let hasSettled = false;
  for (let ms = 0; ms < SETTLE_MS && !hasSettled; ms += 1_000) {
    await members.run(1_000);
    hasSettled = isSettled();
  }
  // A cluster may be without a majority for good. One that commits takes in everybody.
  const isLed =
    members.up.some(({ id, leader }) => leader === id) && oracle.counts.commits > commits;
  if (isLed && !hasSettled) oracle.violations.push('a member stays outside a cluster that commits');
  expectNoViolation(members, oracle);
  return oracle.counts;
};
