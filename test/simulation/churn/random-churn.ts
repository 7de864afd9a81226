/** Starts, stops, crashes and freezes up to seven members at times that a seed decides. */
import { expect } from 'vitest';
import { createRandom } from '../../../simulation/district/random.ts';
import { Oracle } from './oracle.ts';
import {
  type Filter,
  isUp,
  type Member,
  replicaOf,
  SimulatedMembers,
} from './simulated-members.ts';

const MEMBERS_MAX = 7;
const STEPS = 20;
const SETTLE_MS = 60_000;
/** Longer than the oracle waits for a warning. */
const FILTER_MS = 70_000;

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

/** Blocks TCP, multicast or both: on every link, to or from one member, or on a single link. */
const chooseFilter = (
  random: ReturnType<typeof createRandom>,
  members: SimulatedMembers,
): Filter => {
  const drops = random.pick(['tcp', 'reject', 'udp', 'udp', 'all'] as const);
  const [one, other] = [random.pick(members.up).id, random.pick(members.up).id];
  const links = {
    [`to ${one}`]: (_, to) => to === one,
    [`from ${one}`]: (from) => from === one,
    [`from ${one} to ${other}`]: (from, to) => from === one && to === other,
    ...(drops === 'all'
      ? { 'to lower ids': (from, to) => from > to }
      : { everywhere: () => true, [`to and from ${one}`]: (...ids) => ids.includes(one) }),
  } satisfies Record<string, Filter['applies']>;
  const [name, applies] = random.pick(Object.entries<Filter['applies']>(links));
  members.note(`filter: ${drops} ${name}`);
  return { drops, applies };
};

/**
 * Every third seed adds partitions, and every fourth loses 1 % of the packets. With `hasFilter`, a
 * firewall or a one-way link appears at some step instead of partitions, and outlasts the churn.
 * The members of every second such seed have a key.
 */
export const runChurn = async (
  seed: number,
  { hasFilter = false, isUnicast = false } = {},
): Promise<Oracle['counts']> => {
  const random = createRandom(seed, 'churn');
  const members = new SimulatedMembers(seed, {
    lossRatio: seed % 4 === 0 ? 0.01 : 0,
    isUnicast,
    hasKey: hasFilter && seed % 2 === 1,
  });
  const oracle = new Oracle(members);
  const hasPartitions = seed % 3 === 0 && !hasFilter;
  const size = Math.max(1 + random.below(MEMBERS_MAX), hasFilter ? 2 : 1);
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
  const steps = size + (hasFilter ? STEPS / 4 : STEPS);
  const filterStep = hasFilter ? random.below(steps) : undefined;
  for (let step = 0; step < steps; step += 1) {
    const staying = members.up.filter(({ status }) => status === 'running').length;
    if (random.chance(staying < size ? 0.7 : 0.25) || staying === 0) start();
    else random.pick(faults)();
    if (step === filterStep) {
      if (members.up.length === 0) start();
      oracle.expectsProgress = false;
      members.setFilter(chooseFilter(random, members));
    }
    await members.run(random.between(0, random.pick([100, 1_000, 3_000, 12_000])));
  }
  if (hasPartitions) setSides(1);
  if (hasFilter) {
    await members.run(FILTER_MS);
    members.setFilter();
  }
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

/** Starts, stops and kills members one at a time, and keeps a majority. Returns their warnings. */
export const runOrdinaryChurn = async (seed: number): Promise<string[]> => {
  const random = createRandom(seed, 'ordinary');
  const members = new SimulatedMembers(seed, { hasKey: seed % 4 < 2 });
  const oracle = new Oracle(members);
  const hasData = seed % 2 === 0;
  const ids = [...'abcde'].slice(0, 3 + random.below(3));
  for (const id of ids) {
    members.start(id, { hasData });
    await members.run(random.between(0, random.pick([100, 2_000])));
  }
  for (let step = 0; step < STEPS / 2; step += 1) {
    await members.run(random.between(4_000, 8_000));
    const leaders = members.up.filter(({ id, leader }) => leader === id);
    const victim = random.pick([...members.up, ...leaders, ...leaders]);
    if (!oracle.canSpare(victim)) continue;
    if (random.chance(0.5)) members.stop(victim);
    else members.crash(victim, { isSilent: random.chance(0.5) });
    await members.run(20_000, () => !isUp(victim));
    await members.run(random.between(0, 5_000));
    members.start(victim.id, { hasData });
  }
  expectNoViolation(members, oracle);
  return members.all.flatMap(({ warnings }) => warnings);
};
