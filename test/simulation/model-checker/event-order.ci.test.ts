/**
 * Compares the model checker's side-effect-free model of a node with real actors. Both run the same
 * machines, connected by the real event bus, and receive the same stimuli. The same events must
 * pass over the bus in the same order, and the same delays and timers must be pending afterwards.
 * The actors' clock jumps forward at every stimulus, because in an untimed model any timeout may
 * expire at any point. The modelled node omits data that matters only in a timed model, so request
 * ids (`ticket`) and timestamps are not compared.
 */

import { expect, test } from 'vitest';
import { type AnyActorLogic, createActor, createMachine, fromCallback } from 'xstate';
import { busActor, createBusQueue, createRoutingTable } from '../../../actors/bus/bus.ts';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import type { Write } from '../../../protocol/cluster/requests.ts';
import type { BusEvent, Emitted, InboundMessage } from '../../../protocol/district/events/event.ts';
import { createRandom, type Random } from '../../../simulation/district/random.ts';
import type { Envelope } from '../../../simulation/model-checker/envelope.ts';
import { admitRequest, replicaModel } from '../../../simulation/model-checker/models/replica.ts';
import {
  NodeModel,
  type NodeSetup,
  type NodeState,
  NodeView,
  type Stimulus,
  type Timer,
} from '../../../simulation/model-checker/node-model.ts';

const SEQUENCES = 200;
const STIMULI = 60;
/**
 * Amount by which the clock advances for each input. It exceeds every timeout, so all deadlines
 * have passed afterwards.
 */
const CLOCK_JUMP_MS = 1e6;
const IN_FLIGHT_MAX = 12;

const { setup: nodes } = replicaModel({
  name: 'order',
  title: 'three nodes',
  nodes: ['a', 'b', 'c'],
  termMax: 9,
  entriesMax: 9,
  writesMax: 9,
  candidates: ['a', 'b', 'c'],
  bounds: { crashes: 1, drops: 1, duplicates: 1, timeouts: 1, beats: 1, requests: 1, letters: 1 },
});
const names = Object.keys(nodes.machines);
/** The observations that must be equal for the modelled node and the real actors. */
interface Observation {
  readonly events: readonly string[];
  readonly timers: readonly string[];
  readonly alarms: readonly string[];
}

const NOT_COMPARED = new Set(['at', 'atMs', 'ticket']);
const comparable = (event: object): string =>
  JSON.stringify(event, (key, value) => {
    if (NOT_COMPARED.has(key)) return undefined;
    const isPlain = value !== null && typeof value === 'object' && !Array.isArray(value);
    return isPlain ? Object.fromEntries(Object.entries(value).sort()) : value;
  });

/**
 * A node made of real actors and the real event bus. The test decides when each effect completes.
 */
class ActorNode {
  readonly #actor;
  readonly #put: (event: Emitted | Omit<InboundMessage, 'at'>) => void;
  #nowMs = 0;
  #events: BusEvent[] = [];
  readonly #alarms = new Set<string>();
  readonly #writes: Write[] = [];
  /** The callback of each timer that XState has scheduled. */
  readonly #fires = new Map<object, () => void>();

  constructor({ machines, inputs, startEvents }: NodeSetup, { node, disk }: NodeState) {
    const effect = (onEvent: (event: BusEvent) => unknown) =>
      fromCallback<BusEvent>(({ receive }) => receive(onEvent));
    const audience = createRoutingTable(machines, {
      clock: ['clock.wake'],
      storage: ['storage.write'],
    });
    const clock = {
      now: () => this.#nowMs,
      setTimeout: (fire: () => void) => this.#arm(fire),
      clearTimeout: () => {},
    };
    this.#put = createBusQueue({
      routes: audience,
      receiver: (id) => this.#actor.system.get(id),
      now: clock.now,
      observe: (event) => void this.#events.push(event as BusEvent),
    });
    const input = inputs(node, disk);
    const logics: Record<string, AnyActorLogic> = {
      bus: busActor(machines, (event) => this.#put(event as Emitted)),
      clock: effect((event) => event.type === 'clock.wake' && this.#alarms.add(event.id)),
      storage: effect((event) => event.type === 'storage.write' && this.#writes.push(event)),
      ...machines,
    };
    const machine = createMachine({
      invoke: Object.entries(logics).map(([systemId, src]) => {
        return { systemId, src, input: input[systemId] };
      }),
    });
    this.#actor = createActor(machine, { clock });
    this.#actor.start();
    for (const event of startEvents(node, disk)) this.#put(event);
  }

  take(stimulus: Stimulus): void {
    this.#nowMs += CLOCK_JUMP_MS;
    this.#events = [];
    if (stimulus.kind === 'receive') {
      const { at: _, ...events } = stimulus.envelope.message;
      this.#put(events);
    }
    if (stimulus.kind === 'inject') this.#put(stimulus.event);
    if (stimulus.kind === 'ring') {
      this.#alarms.delete(stimulus.timerId);
      this.#put({ type: 'clock.due', id: stimulus.timerId, atMs: 0 });
    }
    if (stimulus.kind === 'write') {
      const { owner, ticket } = this.#writes.shift() as Write;
      this.#put({ type: 'storage.written', owner, ticket });
    }
    if (stimulus.kind === 'fire') this.#fire(stimulus.timer);
  }

  seen(): Observation {
    return {
      events: this.#events.map(comparable),
      timers: this.#scheduled()
        .map(({ concern, id }) => `${concern} ${id}`)
        .sort(),
      alarms: [...this.#alarms].sort(),
    };
  }

  stop(): void {
    this.#actor.stop();
  }

  #scheduled() {
    const scheduled = Object.values(this.#actor.system.getSnapshot()._scheduledEvents);
    return scheduled.map((one) => ({
      concern: names.find((name) => this.#actor.system.get(name) === one.source) ?? '',
      id: one.id,
      one,
    }));
  }

  #arm(fire: () => void): object {
    const fresh = this.#scheduled().find(({ one }) => !this.#fires.has(one));
    if (!fresh) throw new Error('setTimeout was called without a matching scheduled event');
    this.#fires.set(fresh.one, fire);
    return fresh.one;
  }

  #fire({ actorId, id }: Timer): void {
    const due = this.#scheduled().find((timer) => timer.concern === actorId && timer.id === id);
    if (!due) throw new Error(`${actorId} has no timer ${id}`);
    this.#fires.get(due.one)?.();
  }
}

/**
 * Returns the possible next inputs: mostly message deliveries and completed disk writes, sometimes
 * timeouts or client requests. As in every model, clients send requests only to the leader. A
 * forwarded request would carry a request id (`ticket`), and this test does not compare those ids.
 */
const choicesOf = (view: NodeView, inFlight: readonly Envelope[], chance: Random): Stimulus[] => {
  const { local } = view;
  if (!local.isUp) return [{ kind: 'start' }];
  const isPrimary = view.stateOf('replica') === 'primary';
  const mine = inFlight.filter(({ to }) => to === local.node);
  const busy: Stimulus[] = [
    ...mine.map((envelope) => ({ kind: 'receive', envelope }) as const),
    ...local.writes.slice(0, 1).map(() => ({ kind: 'write' }) as const),
  ];
  if (busy.length > 0 && chance.chance(0.9)) return busy;
  return [
    ...local.timers.map((timer) => ({ kind: 'fire', timer }) as const),
    ...local.clockTimers.map((timerId) => ({ kind: 'ring', timerId }) as const),
    ...(isPrimary ? [{ kind: 'inject', event: admitRequest('x') } as const] : []),
  ];
};

/**
 * Runs one sequence of stimuli on both the modelled nodes and the real actors. Returns the number
 * and the types of the events that passed over the buses.
 */
const runSequence = (
  model: NodeModel,
  chance: Random,
): { eventCount: number; types: Set<string> } => {
  const locals = nodes.nodes.map((node) =>
    model.createDownState(node, { vote: { term: 1, votedFor: null } }),
  );
  const actors: (ActorNode | undefined)[] = locals.map(() => undefined);
  const types = new Set<string>();
  let inFlight: Envelope[] = [];
  let eventCount = 0;
  for (let count = 0; count < STIMULI; count += 1) {
    const node = count < locals.length ? count : chance.below(locals.length);
    const before = locals[node] as NodeState;
    const isCrash = before.isUp && chance.chance(0.02);
    const durable = chance.below(before.writes.length + 1);
    const stimulus: Stimulus = isCrash
      ? { kind: 'crash', durable }
      : chance.pick(choicesOf(new NodeView(model, before), inFlight, chance));
    const outcome = model.apply(before, stimulus);
    locals[node] = outcome.local;
    // The simulated network drops some messages and duplicates others.
    if (stimulus.kind === 'receive' && chance.chance(0.9)) {
      inFlight = inFlight.filter((envelope) => envelope !== stimulus.envelope);
    }
    inFlight = [...inFlight, ...outcome.envelopes].slice(-IN_FLIGHT_MAX);
    if (stimulus.kind === 'crash') {
      actors[node]?.stop();
      actors[node] = undefined;
      continue;
    }
    if (stimulus.kind === 'start') actors[node] = new ActorNode(nodes, before);
    else actors[node]?.take(stimulus);
    const { timers, clockTimers } = outcome.local;
    const pure: Observation = {
      events: outcome.events.map(comparable),
      timers: timers.map(({ actorId, id }) => `${actorId} ${id}`).sort(),
      alarms: [...clockTimers].sort(),
    };
    expect(actors[node]?.seen(), `stimulus ${count}: ${canonicalText(stimulus)}`).toEqual(pure);
    eventCount += pure.events.length;
    for (const { type } of outcome.events) types.add(type);
  }
  for (const actor of actors) actor?.stop();
  return { eventCount, types };
};

test('a pure node emits the same bus events in the same order as real actors', () => {
  const model = new NodeModel(nodes);
  const types = new Set<string>();
  let eventCount = 0;
  for (let seed = 1; seed <= SEQUENCES; seed += 1) {
    const result = runSequence(model, createRandom(seed, 'order'));
    eventCount += result.eventCount;
    for (const type of result.types) types.add(type);
  }
  expect(eventCount).toBeGreaterThan(SEQUENCES * STIMULI);
  expect([...types]).toEqual(
    expect.arrayContaining([
      'election.elected',
      'election.lost',
      'replica.committed',
      'replica.nack',
      'replica.ack',
      'replica.answered',
      'storage.written',
      'clock.due',
    ]),
  );
});
