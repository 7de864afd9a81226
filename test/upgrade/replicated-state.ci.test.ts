/**
 * Nodes of this release and the previous one reach the same state from renewed calls and conditional
 * orders, also through a restart and a snapshot. They share one process, and run in virtual time.
 */
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { digestDisplacedOrders } from '../../machines/district/proposals/derived-commands.ts';
import type { Replica } from '../../machines/district/state-machine.ts';
import type { Context as Phases } from '../../machines/signals/signal-control/phases-context.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { createNode } from '../../runtime/district/create-node.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { Disk } from '../../simulation/district/simulated-disk.ts';
import { TestDistrict, type TestNode } from '../actors/test-district.ts';
import { hasPreviousRelease, locatePrevious } from '../e2e/previous-release.ts';

const IDS = ['n1', 'n2', 'n3'];
/** Enough entries for the log to be compacted beyond a node that misses them. */
const FILLER_ENTRIES = 450;

test.runIf(hasPreviousRelease()).each(['current', 'previous'])(
  'the states of both releases agree under a leader of the %s one',
  async (leading) => {
    const entry = locatePrevious('dist/index.js');
    const earlier: { createNode: typeof createNode } = await import(pathToFileURL(entry).href);
    const town = new TestDistrict(IDS.length);
    const random = createRandom(1, 'disks');
    const disks = new Map(IDS.map((id) => [id, new Disk({ clock: town.clock, random })]));
    const nodes = new Map<string, TestNode>();
    const start = async (id: string, create: typeof createNode) => {
      nodes.get(id)?.node.kill();
      const store = (disks.get(id) as Disk).open(
        (done) => done(),
        () => {},
      );
      nodes.set(id, await town.open(id, { create, store }));
      await town.advance(15_000);
    };
    const nodeOf = (id: string) => (nodes.get(id) as TestNode).node;
    const replicaOf = (id: string) => nodeOf(id).getSnapshot('replica')?.context as Replica;

    for (const id of IDS) await start(id, earlier.createNode);
    // The history takes its new form once all members are upgraded, so n3 never is.
    if (leading === 'current') {
      for (const id of ['n1', 'n2']) await start(id, createNode);
      nodeOf('n3').kill();
      await town.advance(2_000);
      await start('n3', earlier.createNode);
      expect(['n1', 'n2']).toContain(replicaOf('n1').leader);
    }
    const leader = replicaOf('n1').leader ?? '';
    const [current = '', previous = ''] = IDS.filter((id) => id !== leader);
    const releases = [
      [current, createNode],
      [previous, earlier.createNode],
    ] as const;
    for (const [id, create] of releases) await start(id, create);

    const commit = async (...commands: Command[]) => {
      const outcomes: string[] = [];
      for (const one of commands)
        nodeOf(leader).submit(one, ({ outcome }) => outcomes.push(outcome));
      await town.advance(1_000);
      expect(outcomes).toEqual(commands.map(() => 'committed'));
    };
    const expectAgreement = () => {
      for (const id of IDS) {
        const { leader: known, state } = replicaOf(id);
        expect([known, JSON.stringify(state)], id).toEqual([
          leader,
          JSON.stringify(replicaOf(leader).state),
        ]);
      }
      expect(replicaOf(leader).state.preemptions).toHaveLength(2);
    };
    const readServed = () =>
      (nodeOf(current).getSnapshot('phases')?.context as Phases | undefined)?.preemption?.id;

    const intersection = current.replace('n', 'x');
    for (const group of ['a', 'b', 'a'])
      await commit({ kind: 'preempt.call', id: group, intersection, group, forS: 600 });
    const give = { kind: 'order.give', intersection: previous.replace('n', 'x') } as const;
    await commit({ ...give, order: 'dark', by: { user: 'crew' } });
    const flash = { ...give, order: 'flash', forMs: 9e5, untilMs: 1e6, suspends: true } as const;
    await commit({ ...flash, basedOn: digestDisplacedOrders(replicaOf(leader).state, flash) });
    expectAgreement();
    expect(readServed()).toBe('a');

    for (const [id, create] of releases) await start(id, create);
    expectAgreement();
    expect(readServed()).toBe('a');

    for (const [id, create] of releases) {
      nodeOf(id).kill();
      const { commit: missedFrom } = replicaOf(leader);
      for (let k = 0; k < FILLER_ENTRIES; k += 30)
        await commit(...Array<Command>(30).fill({ kind: 'timetable.set' }));
      expect(replicaOf(leader).log.offset).toBeGreaterThan(missedFrom);
      await start(id, create);
      expectAgreement();
    }
    expect(readServed()).toBe('a');
  },
);
