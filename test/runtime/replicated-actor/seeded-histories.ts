/** Lets two clients on each of three members use the counter and the queue, under seeded faults. */
import { expect } from 'vitest';
import { type Actor, createActor } from 'xstate';
import { commit, type ReplicatedLogic, readCurrent, replicate } from '../../../library/cluster.ts';
import { simulateCluster } from '../../../simulation/application/simulate-cluster.ts';
import type { FaultLevel } from '../../../simulation/scenarios/fault-schedule.ts';
import {
  counterAndQueue,
  History,
  isRead,
  type Request,
  readResponse,
} from './counter-and-queue.ts';

type Member = Actor<ReplicatedLogic<typeof counterAndQueue>>;

const FAULTS_UNTIL_MS = 30_000;
const FOREVER = { timeoutMs: Number.POSITIVE_INFINITY };

export const perform = async (member: Member, request: Request, client: string) => {
  const event = { ...request, client };
  const sent = isRead(request) ? readCurrent(member, FOREVER) : commit(member, event, FOREVER);
  return readResponse(event, (await sent).context);
};

/** @param send Replaces `perform`, to plant a fault. */
export const checkSeeds = (
  seeds: readonly number[],
  faults: FaultLevel = 'heavy',
  send = perform,
) =>
  simulateCluster({
    seeds,
    faults,
    faultsUntilMs: FAULTS_UNTIL_MS,
    create: (id, clock) =>
      createActor(replicate(counterAndQueue), {
        clock,
        input: { cluster: 'histories', id, data: id, expect: 3 },
      }),
    run: async (cluster) => {
      const history = new History();
      const processes: Member[] = [];
      const busy = new Set<string>();
      const call = (member: Member, name: string, request: Request) => {
        if (!processes.includes(member)) processes.push(member);
        // Each process has its own clients, because the events of an earlier one can still commit.
        const client = `${processes.indexOf(member)}${name}`;
        if (busy.has(client)) return;
        busy.add(client);
        const record = history.call(request);
        send(member, request, client).then(
          (response) => busy.delete(client) && record(response),
          (error) => expect(error.outcome).toMatch(/unknown|refused/),
        );
      };
      while (cluster.now() < FAULTS_UNTIL_MS) {
        for (const member of cluster.actors.values())
          for (const client of ['x', 'y'])
            if (cluster.random.next() < 0.5)
              call(member, client, history.draw(cluster.random.next()));
        await cluster.runFor(cluster.random.next() * 800);
      }
      await cluster.runFor(1_000);
      // What was acknowledged must also survive a power cut of all members.
      const ids = [...cluster.actors.keys()];
      for (const id of ids) cluster.kill(id);
      for (const id of ids) cluster.restart(id);
      const target = history.returnedCount + 6;
      for (const member of cluster.actors.values())
        for (const type of ['readCount', 'readQueue'] as const) call(member, type, { type });
      const hasRecovered = await cluster.runFor(60_000, () => history.returnedCount >= target);
      expect(hasRecovered, 'the members respond after the faults').toBe(true);
      const violations = history.listViolations();
      if (violations.length > 0) throw new Error(`not linearizable: ${violations.join(', ')}`);
    },
  });
