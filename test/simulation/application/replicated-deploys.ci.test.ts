/** Checks that no acknowledged event is lost or applied twice under faults, lost disks and deploys. */
import { expect, test } from 'vitest';
import {
  type Actor,
  type AnyStateMachine,
  assign,
  createActor,
  enqueueActions,
  setup,
} from 'xstate';
import { commit, type ReplicatedLogic, readCurrent, replicate } from '../../../library/cluster.ts';
import type { CreateRootActor } from '../../../simulation/application/application-host.ts';
import { simulateCluster } from '../../../simulation/application/simulate-cluster.ts';
import type { SimulatedCluster } from '../../../simulation/application/simulated-cluster.ts';
import { listSeeds, sized } from '../../size.ts';

type Member = Actor<ReplicatedLogic<AnyStateMachine>>;

const FAULTS_UNTIL_MS = 45_000;
const SEND_INTERVAL_MS = 700;
const FOREVER = { timeoutMs: Number.POSITIVE_INFINITY };
const ACTORS = ['parent', 'spawned', 'invoked'];

/** Each version renames the state and the field of all machines, and adds an event `add.VERSION`. */
const createBook = (version: number, { ignoresNewEvent = false } = {}) => {
  const [state, field] = [`open${version}`, `ids${version}`];
  const add = assign(({ context, event }) => ({ [field]: [...context[field], event['id']] }));
  const known = ['add.1', 'add.2'].slice(0, ignoresNewEvent ? 1 : version);
  const on = Object.fromEntries(known.map((type) => [type, { actions: add }]));
  const common = { version: String(version), context: { [field]: [] }, initial: state };
  const page = setup({}).createMachine({
    ...common,
    id: 'page',
    states: { [state]: { on } },
  } as object);
  const forward = enqueueActions(({ event, enqueue }) => {
    enqueue.sendTo('spawned', { ...event, type: 'add.1' });
  });
  const book: AnyStateMachine = setup({ actors: { page } }).createMachine({
    ...common,
    id: 'book',
    entry: enqueueActions(({ enqueue }) => enqueue.spawnChild('page', { id: 'spawned' })),
    states: {
      [state]: { invoke: { src: 'page' }, on: { ...on, both: { actions: [add, forward] } } },
    },
  } as object);
  return replicate(book, {
    migrate: (stored) => {
      if (Number(stored.version) !== version - 1) throw new Error('unknown version');
      return { value: state, context: { [field]: stored.context[`ids${stored.version}`] } };
    },
  });
};

const findActor = (member: Member, name: string) => {
  const { spawned, ...others } = member.getSnapshot().children;
  return { parent: member, spawned, invoked: Object.values(others)[0] }[name];
};

const checkSeed = (seed: number, planted?: Parameters<typeof createBook>[1]) => {
  const acknowledged: { readonly id: string; readonly actors: string[] }[] = [];
  let [sentCount, isSending] = [0, true];
  const install = (version: number): CreateRootActor<Member> => {
    const logic = createBook(version, planted);
    return (memberId, clock) => {
      const input = { cluster: 'book', id: memberId, data: memberId, expect: 3, onError() {} };
      const member = createActor(logic, { clock, input });
      const send = () => {
        if (!isSending) return;
        clock.setTimeout(send, SEND_INTERVAL_MS);
        const name = ACTORS[sentCount++ % (ACTORS.length + 1)];
        const id = `${name ?? 'both'} ${sentCount}`;
        const target = findActor(member, name ?? 'parent');
        if (!target) return;
        commit(target, { type: name ? `add.${version}` : 'both', id }, FOREVER).then(
          () => acknowledged.push({ id, actors: name ? [name] : ['parent', 'spawned'] }),
          (error) => expect(error.outcome).toMatch(/unknown|refused/),
        );
      };
      clock.setTimeout(send, SEND_INTERVAL_MS);
      return member;
    };
  };
  const run = async (cluster: SimulatedCluster<Member>) => {
    const { random } = cluster;
    const next = install(2);
    const ids = ['a', 'b', 'c'];
    const isVoter = (id: string) => cluster.actors.get(id)?.getSnapshot().replication.isVoter;
    /** The member that has lost the last disk. The next one may go once this one votes again. */
    let newcomer: string | undefined;
    await cluster.runFor(60_000, () => ids.some(isVoter));
    const first = random.below(3);
    for (const k of [first, (first + 1) % 3, (first + 2) % 3]) {
      await cluster.runFor(random.below(5_000));
      const slot = random.below(3);
      const lost = ids[slot] ?? '';
      if (random.chance(0.7) && (newcomer === undefined || isVoter(newcomer))) {
        newcomer = random.chance(0.5) ? lost : `${lost}+`;
        ids[slot] = newcomer;
        if (newcomer === lost) cluster.loseDisk(lost);
        else cluster.replace(lost, newcomer);
        cluster.restart(newcomer);
      }
      await cluster.runFor(random.below(5_000));
      await cluster.deploy(next, ids.slice(k, k + 1));
    }
    await cluster.runFor(Math.max(FAULTS_UNTIL_MS - cluster.now(), 0) + 1_000);
    const target = acknowledged.length + 4;
    expect(await cluster.runFor(60_000, () => acknowledged.length >= target), 'progress').toBe(
      true,
    );
    // What was acknowledged must also survive a power cut of all members.
    isSending = false;
    for (const id of ids) cluster.kill(id);
    for (const id of ids) cluster.restart(id);
    const member = cluster.actors.get(ids[0] ?? '') ?? expect.unreachable();
    let hasRead = false;
    void readCurrent(member, FOREVER).then(() => {
      hasRead = true;
    });
    expect(await cluster.runFor(60_000, () => hasRead), 'a last read').toBe(true);
    const readIds = (name: string): string[] => findActor(member, name).getSnapshot().context.ids2;
    for (const name of ACTORS) {
      const applied = readIds(name);
      expect(applied, `applied twice in ${name}`).toEqual([...new Set(applied)]);
      const missing = acknowledged.filter(
        ({ id, actors }) => actors.includes(name) && !applied.includes(id),
      );
      expect(missing, `lost in ${name}`).toEqual([]);
    }
    const listShared = (name: string) => readIds(name).filter((id) => id.startsWith('both'));
    expect(listShared('spawned')).toEqual(listShared('parent'));
  };
  return simulateCluster({
    seeds: [seed],
    faultsUntilMs: FAULTS_UNTIL_MS,
    create: install(1),
    run,
  });
};

test.each(listSeeds(1, sized(2, 500)))(
  'no acknowledged event is lost or applied twice, in a parent or a child (seed %i)',
  (seed) => checkSeed(seed),
);

test('an event that is acknowledged and ignored fails the check', () =>
  expect(checkSeed(1, { ignoresNewEvent: true })).rejects.toThrow('lost in'));
