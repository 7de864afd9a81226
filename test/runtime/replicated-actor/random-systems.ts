/**
 * Draws random actor systems that use every way in which XState composes machines. Each transition
 * spends fuel, so every system settles, and all delays are multiples of one period.
 */
import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  cancel,
  createMachine,
  emit,
  enqueueActions,
  fromPromise,
  fromTransition,
  raise,
  sendParent,
  spawnChild,
  stopChild,
} from 'xstate';
import type { Random } from '../../../simulation/district/random.ts';

export const PERIOD_MS = 8_000;
export const EVENT_TYPES = ['a', 'b', 'c'];

/** What a system does to its surroundings. */
export interface World {
  /** The custom actions, in order. */
  readonly trace: string[];
  /** The promises that are running, by their input. */
  readonly promises: Map<string, PromiseWithResolvers<string>>;
}

interface Context {
  readonly path: string;
  readonly fuel: number;
  readonly seen: readonly string[];
  readonly parent?: AnyActorRef;
  readonly kept?: AnyActorRef;
  readonly error?: Error;
}
interface Args {
  readonly context: Context;
  readonly event: AnyEventObject;
  readonly self: AnyActorRef;
}

const STATES = ['s0', 's1', 's2'];
const DEPTH_MAX = 2;

const sendToTarget = (
  find: (args: Args & { system: AnyActorRef['system'] }) => AnyActorRef | undefined,
  type: string,
  delay?: number,
) =>
  enqueueActions(({ enqueue, context, event, self, system }) => {
    const target = find({ context: context as Context, event, self, system });
    if (target) enqueue.sendTo(target, { type, sender: self }, delay ? { delay } : {});
  });

export const drawSystem = (random: Random, world: World, depth = 0): AnyStateMachine => {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const drawType = () => pick(EVENT_TYPES);
  const drawDelay = () => PERIOD_MS * (1 + random.below(2));
  const isLeaf = depth === DEPTH_MAX;
  // XState leaves the children of a failed machine running, so only a machine without any fails.
  const canFail = isLeaf && random.below(2) === 0;
  let sites = 0;
  const drawInput = () => {
    const site = sites++;
    return ({ context, self }: Args) => ({
      path: `${context.path}/${site}.${context.fuel}`,
      parent: self,
    });
  };
  const drawChild = () => drawSystem(random, world, depth + 1);
  const promise = fromPromise<string, { path: string }>(({ input: { path }, signal }) => {
    const resolvers = Promise.withResolvers<string>();
    world.promises.set(path, resolvers);
    signal.onabort = () => world.promises.get(path) === resolvers && world.promises.delete(path);
    return resolvers.promise;
  });
  const counter = fromTransition((count: number) => count + 1, 0);
  const actors: Record<string, AnyActorLogic> = isLeaf
    ? { counter }
    : { counter, child: drawChild() };

  const drawAction = (): unknown => {
    const [type, id, input] = [drawType(), pick(['x', 'y']), drawInput()];
    const common = [
      raise({ type }),
      [cancel('later'), raise({ type }, { id: 'later', delay: drawDelay() })],
      cancel('later'),
      emit({ type: 'told' }),
      sendToTarget(({ event }) => event['sender'], type),
      sendToTarget(({ self }) => self, type),
      sendToTarget(({ system }) => system.get('counter'), type),
      sendToTarget(({ system }) => system.get('service'), type),
    ];
    const upwards = [
      sendParent({ type }),
      sendToTarget(({ context }) => context.parent, type),
      sendToTarget(({ context }) => context.parent, type, drawDelay()),
    ];
    const downwards = [
      [stopChild(id), spawnChild('child', { id, input: drawInput() as never })],
      assign({ kept: ({ spawn, ...args }) => spawn('child', { input: input(args as never) }) }),
      stopChild(id),
      stopChild(({ context }) => context['kept']),
      sendToTarget(({ self }) => self.getSnapshot()?.children?.[id], type),
      sendToTarget(({ context }) => context.kept, type),
      sendToTarget(({ context }) => context.kept, type, drawDelay()),
    ];
    const fail = assign(({ context }) => {
      if (context['fuel'] % 3 === 0) throw new RangeError(`${context['path']} has failed`);
      return {};
    });
    return pick([
      ...common,
      ...(depth > 0 ? upwards : []),
      ...(canFail ? [fail] : []),
      ...(isLeaf ? [] : downwards),
    ]);
  };
  const describe = ({ event }: Args) =>
    `${event.type.replace(/x:\w+$/, 'x')} ${event['output'] ?? event['snapshot']?.value ?? ''}`;
  const record = [
    assign((args) => {
      const { context, event } = args as unknown as Args;
      const seen = [...context.seen, describe(args as never)];
      return { seen, fuel: context.fuel - 1, error: event['error'] ?? context.error };
    }),
    (args: Args) => world.trace.push(`${args.context.path}: ${describe(args)}`),
  ];
  const guard = ({ context }: Args) => context.fuel > 0;
  const drawTransition = () => ({
    guard,
    target: pick([undefined, undefined, ...STATES, ...STATES, depth > 0 ? 'end' : undefined]),
    reenter: random.below(2) === 0,
    actions: [...record, ...Array.from({ length: random.below(4) }, drawAction).flat()],
  });
  const drawInvoke = (state: string) => ({
    src: isLeaf ? promise : pick([() => promise, () => 'child', drawChild])(),
    input: drawInput(),
    ...(depth === 0 && state === 's1' && { systemId: 'service' }),
    onDone: drawTransition(),
    onError: drawTransition(),
    ...(random.below(4) === 0 &&
      !isLeaf && { onSnapshot: { guard: isFromMachine, actions: record } }),
  });
  const isFromMachine = (args: Args) => guard(args) && 'value' in args.event['snapshot'];
  const drawState = (state: string) => ({
    on: Object.fromEntries(EVENT_TYPES.map((type) => [type, drawTransition()])),
    ...(random.below(2) === 0 && { after: { [drawDelay()]: drawTransition() } }),
    ...(random.below(3) > 0 && !canFail && { invoke: drawInvoke(state) }),
    ...(depth > 0 && random.below(4) === 0 && { entry: sendParent({ type: drawType() }) }),
  });
  const config = {
    id: `depth${depth}`,
    context: ({ input }: { input?: object }) => ({
      path: '',
      ...input,
      fuel: depth === 0 ? 80 : 10,
      seen: [],
    }),
    output: ({ context }: Args) => context.seen.length,
    ...(depth === 0 && { invoke: { id: 'counter', src: 'counter', systemId: 'counter' } }),
    on: { 'xstate.error.actor.*': { actions: record }, 'xstate.done.actor.*': { actions: record } },
    initial: 's0',
    states: {
      ...Object.fromEntries(STATES.map((state) => [state, drawState(state)])),
      end: { type: 'final' },
    },
  };
  return createMachine(config as object, { actors });
};
