/**
 * Several operators give, renew and end calls and orders at once, each from an old copy of the state.
 * The district must follow the reference model, also when the node of the calls restarts.
 */

import { expect, test, vi } from 'vitest';
import { tentativeState } from '../../../machines/cluster/consensus/replica-state.ts';
import { withSuspended } from '../../../machines/district/commands/overrides.ts';
import { districtStateMachine, type Replica } from '../../../machines/district/state-machine.ts';
import type { Context as Phases } from '../../../machines/signals/signal-control/phases-context.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type {
  Committed,
  DistrictClient,
} from '../../../runtime/district/operator/district-client.ts';
import { DistrictSession } from '../../../runtime/district/operator/district-session.ts';
import { submitOrder } from '../../../runtime/district/operator/order-submission.ts';
import { OperatorError, RefusalError } from '../../../runtime/files/operator-error.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { startDistrict } from './order-district.ts';
import { ReferenceModel } from './reference-model.ts';

const USERS = ['ann', 'bob', 'crew'];
const ROUNDS = 25;
const STEP_MS = 100;
/** Time for a node to learn of a change, and for a restarted one to rejoin. */
const SETTLE_MS = 500;
const RESTART_MS = 5_000;

type District = Awaited<ReturnType<typeof startDistrict>>;

/** A client that has the state `stale` until it has sent a command. */
const openSession = ({ city, leader }: District, user: string, stale: State) => {
  let hasSent = false;
  const commit = (command: Command) =>
    new Promise<Committed>((resolve, reject) => {
      hasSent = true;
      city.node(leader()).submit({ ...command, by: { user } } as Command, (result) => {
        if (result.outcome === 'committed') resolve({ ...result, ms: 0 });
        else if ('problems' in result)
          reject(new RefusalError(result.problems.join(), result.code));
        else reject(new OperatorError('unknown'));
      });
    });
  const client = {
    reports: { byNode: new Map() },
    author: () => ({ user }),
    state: () =>
      hasSent
        ? tentativeState(
            districtStateMachine,
            city.node(leader()).getSnapshot('replica')?.context as Replica,
          )
        : stale,
    leader,
    onCommit: () => {},
    commit,
  } as unknown as DistrictClient;
  const session = new DistrictSession(client, { district: city.district });
  vi.spyOn(session, 'waitUntil').mockImplementation(async (condition) => condition());
  return session;
};

/** Ending what is not in force is the only reason for a refusal. */
const tolerateNothingToEnd = ({ message }: Error) => expect(message).toMatch(/^no active/);

test.each([1, 2, 3, 4])('seed %i follows the reference model', async (seed) => {
  const random = seeded(seed * 7919);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const district = await startDistrict(3);
  const { city, pass, leader, state, follower, intersectionOf, timed } = district;
  const [callNode, orderAt] = [follower(), intersectionOf(leader())];
  const describe = (id: string) => city.district.intersections.find((one) => one.id === id);
  const { groups = [] } = describe(intersectionOf(callNode)) ?? {};
  const { stages = [] } = describe(orderAt) ?? {};
  // The leader's clock runs at the simulation's rate, so only its origin differs.
  const originMs = city.now() - city.node(leader()).clock.now();
  const appendedAtMs = (event: { appendedAtMs?: number }) => originMs + (event.appendedAtMs ?? 0);
  const model = new ReferenceModel();
  city.node(leader()).onEvent = (event) => {
    if (event.type === 'replica.committed') model.apply(event.command, appendedAtMs(event));
  };

  const states = [state()];
  const act = async (user: string, k: number) => {
    const session = openSession(district, user, pick(states.slice(-3)));
    const { id: group } = pick(groups.slice(0, 3));
    const call = { id: group, intersection: intersectionOf(callNode), group };
    // No call ends in the instant of a round, in which it could count as ended or as renewed.
    const times = { afterS: pick([0, 0, 7.3]), forS: pick([4.5, 20.5, 60.5]) };
    const callCommand: Command =
      random() < 0.85
        ? { kind: 'preempt.call', ...call, ...times }
        : { kind: 'preempt.clear', id: group };
    const order = pick(['flash', 'flash', 'dark', 'stage', 'normal'] as const);
    const spec = { order, ...(order === 'stage' && { of: stages[0]?.id ?? '' }) };
    const isTimed = order !== 'normal' && random() < 0.6;
    const expiry = isTimed ? timed(pick([3_000, 12_000]) + k) : undefined;
    const request = { intersection: orderAt, spec, expiry };
    await Promise.all([
      session.client.commit(callCommand).catch(tolerateNothingToEnd),
      submitOrder(openSession(district, user, pick(states.slice(-3))), request)
        .then(({ send }) => send?.())
        .catch(tolerateNothingToEnd),
    ]);
  };

  /** The times from which the node must serve the model's call, and how often that was checked. */
  let [served, settledMs, checks] = [model.findServedCall(0), 0, 0];
  const step = async () => {
    await pass(STEP_MS);
    const stack = (state().orders ?? []).flatMap(withSuspended);
    expect(
      stack.map(({ requestId }) => requestId),
      `orders at ${city.now()} ms`,
    ).toEqual(model.orders.map(({ requestId }) => requestId));
    const expected = model.findServedCall(city.now());
    if (expected !== served) settledMs = Math.max(settledMs, city.now() + SETTLE_MS);
    served = expected;
    if (city.now() < settledMs || model.findServedCall(city.now() + SETTLE_MS) !== served) return;
    const phases = city.node(callNode).getSnapshot('phases')?.context as Phases | undefined;
    expect(phases?.preemption?.id, `call at ${city.now()} ms`).toBe(served);
    checks += Number(model.calls.size > 1);
  };

  for (let round = 0; round < ROUNDS; round += 1) {
    const actions = USERS.filter(() => random() < 0.6).map(act);
    for (let k = pick([10, 20, 40]); k > 0; k -= 1) await step();
    await Promise.all(actions);
    states.push(state());
    if (random() > 0.12) continue;
    city.kill(callNode);
    city.restart(callNode);
    settledMs = city.now() + RESTART_MS;
  }
  expect(checks).toBeGreaterThan(50);
  expect(city.violations).toEqual([]);
});
