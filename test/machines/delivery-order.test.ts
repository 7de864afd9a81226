/** The order in which a node's machines receive an event, and what depends on it. */
import { expect, test } from 'vitest';
import { type AnyStateMachine, createActor } from 'xstate';
import { createBusQueue, createRoutingTable } from '../../actors/bus/bus.ts';
import { assertDeliveryOrder, DELIVERY_RULES } from '../../machines/delivery-order.ts';
import { nodeMachines } from '../../machines/node.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import {
  committedEvent,
  messageFrom,
  soleIntersection,
  timing,
} from '../../xstate-tools/test-generator/event-domains/shared-values.ts';

const machines: Readonly<Record<string, AnyStateMachine>> = nodeMachines;
const names = Object.keys(machines);
const moveToEnd = (name: string) => [...names.filter((other) => other !== name), name];

test('the machines of a node are in the order that the safety argument needs', () => {
  expect(() => assertDeliveryOrder(names)).not.toThrow();
});

test.each([
  ['description', 'startup'],
  ['description', 'holder'],
  ['description', 'phases'],
  ['fallback', 'phases'],
])('a node in which %s follows %s does not start', (first, second) => {
  const wrong = [second, ...names.filter((name) => name !== second)];
  expect(() => assertDeliveryOrder(wrong)).toThrow(`before ${second}`);
  expect(DELIVERY_RULES).toContainEqual(expect.objectContaining({ first, second }));
  const shared = machines[first]?.events.filter((type) => machines[second]?.events.includes(type));
  expect(shared).toContain('replica.committed');
});

/** Returns the withdrawal and the confirmation of a preemption, in the order of their delivery. */
const preempt = (order: readonly string[]): string[] => {
  const running: string[] = order.filter((name) => name === 'fallback' || name === 'phases');
  const input = { id: 'b', timing, intersection: soleIntersection, plan: null, isEnabled: true };
  const selected = Object.fromEntries(running.map((name) => [name, machines[name]]));
  const emitted: Emitted[] = [];
  const actors = new Map(
    running.map((name) => [
      name,
      createActor(machines[name] as AnyStateMachine, { input, clock: new VirtualClock() }),
    ]),
  );
  const post = createBusQueue({
    routes: createRoutingTable(selected as typeof machines, {}),
    receiver: (name) => actors.get(name),
    now: () => 0,
    observe: () => {},
  });
  for (const actor of actors.values()) {
    actor.on('*', (event) => {
      emitted.push(event as Emitted);
      post(event);
    });
    actor.start();
  }
  const reply = { host: '127.0.0.1', port: 7000 };
  const checked = { type: 'description.checked', allowsGreen: true };
  post(checked);
  post({ type: 'lamps.ready' });
  post(messageFrom('a', { type: 'phases.ask', reply, forMs: 60_000 }));
  emitted.length = 0;
  post(committedEvent({ kind: 'preempt.call', id: 'f', intersection: 'x', group: 'q', forS: 30 }));
  return emitted.flatMap((event) => {
    if (event.type === 'fallback.requested' && !event.cycle) return 'withdrawal';
    return event.type === 'wire.send' ? 'confirmation' : [];
  });
};

test('the fallback cycle is withdrawn before a preemption is confirmed, only in that order', () => {
  expect(preempt(names)).toEqual(['withdrawal', 'confirmation']);
  expect(preempt(moveToEnd('fallback'))).toEqual(['confirmation', 'withdrawal']);
});
