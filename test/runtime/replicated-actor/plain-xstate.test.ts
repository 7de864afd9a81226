/** Runs random actor systems under `replicate`, with failovers, and compares them with plain XState. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { type AnyActorRef, createActor } from 'xstate';
import { runMembers } from '../../../simulation/application/simulated-member.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { listSeeds, sized } from '../../size.ts';
import { drawSystem, EVENT_TYPES, PERIOD_MS, type World } from './random-systems.ts';
import { startReplicas } from './simulated-replicas.ts';

const ROUNDS = 12;
/** Each round acts this much later in its period, so no two rounds start timers with one deadline. */
const PHASE_MS = 150;

const listChildren = (actor: AnyActorRef): AnyActorRef[] => {
  const { status, children = {} } = actor.getSnapshot();
  return status === 'active' ? Object.values(children) : [];
};

const listMachines = (actor: AnyActorRef): AnyActorRef[] =>
  actor.getSnapshot().status === 'active' && actor.getSnapshot().machine
    ? [actor, ...listChildren(actor).flatMap(listMachines)]
    : [];

const describe = (actor: AnyActorRef): unknown => {
  const { status, value, output, error, context } = actor.getSnapshot();
  const { seen, kept, error: stored } = context ?? {};
  return {
    id: actor.id.replace(/^x:.*/, 'generated'),
    state: [status, value, output, error?.message, seen ?? context, stored?.name, stored?.message],
    kept: status === 'active' && listChildren(actor).indexOf(kept),
    children: listChildren(actor).map(describe),
  };
};

test.each(listSeeds(1, sized(4, 200)))(
  'states, outputs and the order of events are those of plain XState (seed %i)',
  async (seed) => {
    // XState warns of each event for a stopped actor.
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const createWorld = (): World => ({ trace: [], promises: new Map() });
    const [expected, actual] = [createWorld(), createWorld()];
    const draw = (world: World) => drawSystem(createRandom(seed, 'system'), world);
    const random = createRandom(seed, 'script');
    const { cluster } = await startReplicas(draw(actual));
    const clock = new VirtualClock();
    const plain = createActor(draw(expected), { clock }).start();
    // The first step was a little before the members agreed on a leader.
    const startMs = cluster.clock.now();
    const runUntil = async (ms: number) => {
      await cluster.run(startMs + ms - cluster.clock.now());
      await runMembers(clock, ms - clock.now(), () => false);
    };
    for (let round = 0; round < ROUNDS; round += 1) {
      await runUntil(round * PERIOD_MS + (round + 2) * PHASE_MS);
      const leader = cluster.all.find(
        ({ id, actor }) => actor.getSnapshot().replication.leader === id,
      );
      if (!leader) throw new Error('no leader');
      const paths = [...expected.promises.keys()].sort();
      expect([...actual.promises.keys()].sort()).toEqual(paths);
      const path = paths[random.below(2 * paths.length + 1)];
      const [type = '', choice] = [EVENT_TYPES[random.below(EVENT_TYPES.length)], random.below(60)];
      for (const [root, { promises }] of [
        [plain, expected],
        [leader.actor, actual],
      ] as const) {
        const machines = listMachines(root);
        if (path === undefined) machines[choice % 2 ? 0 : choice % machines.length]?.send({ type });
        else if (choice % 3 > 0) promises.get(path)?.resolve(type);
        else promises.get(path)?.reject(new TypeError(type));
        promises.delete(path ?? '');
      }
      await runUntil(round * PERIOD_MS + 2_500);
      expect(actual.trace).toEqual(expected.trace);
      for (const { actor } of cluster.all) expect(describe(actor)).toEqual(describe(plain));
      expect(cluster.all.flatMap(({ warnings, errors }) => [...warnings, ...errors])).toEqual([]);
      if (random.below(3) > 0) continue;
      cluster.crash(leader);
      actual.promises.clear();
      await cluster.run(2_000);
      cluster.start(leader.id);
    }
    expect(expected.trace.length).toBeGreaterThan(ROUNDS / 2);
  },
);
