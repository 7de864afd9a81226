/**
 * Generates random machines from a seed. They use every feature that compiled machines support, in
 * combinations that hand-written machines would not contain.
 */
import {
  type AnyStateMachine,
  and,
  assign,
  createMachine,
  emit,
  enqueueActions,
  not,
  or,
  raise,
  stateIn,
} from 'xstate';
import type { Random } from '../../../simulation/district/random.ts';

interface Context {
  readonly count: number;
}
interface ActionArgs {
  readonly context: Context;
  readonly event: { readonly type: string };
}

/**
 * The event types that are sent to the generated machines. No machine has an explicit transition
 * for the last type.
 */
export const EVENTS = ['a', 'b', 'b.more', 'b.more.still', 'raised', 'unheard'] as const;
const DESCRIPTORS = ['a', 'b', 'b.*', 'b.more', 'raised', '*'];
const DEPTH_MAX = 3;
/** Iteration limit. A random machine may loop forever, and both interpreters must then throw. */
const ROUNDS_MAX = 20;

interface StateConfig {
  type?: 'parallel';
  id: string;
  initial?: string;
  states?: Record<string, StateConfig>;
  on?: unknown;
  entry?: unknown;
  exit?: unknown;
  tags?: readonly string[];
  always?: unknown;
  after?: unknown;
}

const isMultiple = ({ context }: ActionArgs, { of }: { of: number }) => context.count % of === 0;

export const generateMachine = (draw: Random): AnyStateMachine => {
  const all: StateConfig[] = [];
  const skeleton = (depth: number): StateConfig => {
    const state: StateConfig = { id: `s${all.length}` };
    all.push(state);
    if (depth > 0 && (depth === DEPTH_MAX || !draw.chance(0.6))) return state;
    const keys = ['x', 'y', 'z'].slice(0, 2 + draw.below(2));
    state.states = Object.fromEntries(keys.map((key) => [key, skeleton(depth + 1)]));
    if (draw.chance(0.35)) state.type = 'parallel';
    else state.initial = draw.pick(keys);
    return state;
  };
  const root = skeleton(0);
  const ids = all.slice(1).map(({ id }) => id);

  const guard = (depth = 0): unknown => {
    const simple = { type: 'isMultiple', params: { of: 2 + draw.below(3) } };
    const part = () => guard(depth + 1) as never;
    if (depth > 1 || draw.chance(0.5)) return simple;
    return draw.pick([
      () => and([part(), part()]),
      () => or([part(), part()]),
      () => not(part()),
      () => stateIn(`#${draw.pick(ids)}`),
      () => 'isOdd',
    ])();
  };
  const action = (mayRaise: boolean): unknown =>
    draw.pick([
      ...(mayRaise ? [() => raise({ type: 'raised' } as never), () => 'several'] : []),
      () => 'add',
      () => ({ type: 'note', params: ({ context }: ActionArgs) => ({ seen: context.count }) }),
      () => assign({ count: ({ context }: ActionArgs) => context.count + 2 } as never),
      () => emit({ type: 'emitted', by: draw.below(100) } as never),
      () =>
        raise({ type: 'unheard' } as never, { id: 'later', delay: 1e6 + draw.below(9) } as never),
    ])();
  const actions = (mayRaise = false) =>
    Array.from({ length: draw.below(3) }, () => action(mayRaise));
  /**
   * Creates a random transition. Only transitions on external events raise further events;
   * otherwise most machines would loop forever.
   */
  const transition = (descriptor = '') => ({
    ...(draw.chance(0.8) && { target: `#${draw.pick(ids)}` }),
    ...(draw.chance(0.3) && { reenter: true }),
    ...(draw.chance(0.5) && { guard: guard() }),
    actions: actions(descriptor.startsWith('b')),
  });
  for (const state of all) {
    const handled = DESCRIPTORS.filter(() => draw.chance(0.3));
    state.on = Object.fromEntries(
      handled.map((name) => [
        name,
        draw.chance(0.1) ? undefined : [transition(name), transition(name)],
      ]),
    );
    state.entry = actions();
    state.exit = actions();
    if (draw.chance(0.2)) state.tags = [`tag ${state.id}`];
    if (draw.chance(0.2)) state.always = [{ ...transition(), guard: 'isOdd', actions: 'add' }];
    if (draw.chance(0.2)) state.after = { 50: transition() };
  }
  return createMachine(
    { ...root, context: { count: 0 }, options: { maxIterations: ROUNDS_MAX } } as never,
    {
      guards: { isMultiple, isOdd: ({ context }: ActionArgs) => context.count % 2 === 1 },
      actions: {
        add: assign(({ context }) => ({ count: (context as Context).count + 1 })),
        several: enqueueActions(({ context, enqueue, check }) => {
          if (check('isOdd' as never))
            enqueue.assign({ count: (context as Context).count * 3 } as never);
          enqueue({ type: 'note', params: { seen: 'several' } } as never);
          enqueue.raise({ type: 'raised' } as never);
        }),
      },
    } as never,
  );
};
