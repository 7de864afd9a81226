/** Gives a machine from one of the cluster's factories the types of the state machine that runs it. */
import type { AnyStateMachine, EventObject, MachineContext, StateMachine } from 'xstate';

interface Types {
  readonly context: MachineContext;
  readonly events: EventObject;
  readonly input: unknown;
  readonly emitted: EventObject;
}

export type Retyped<Machine, T extends Types> =
  Machine extends StateMachine<
    infer _Context,
    infer _Event,
    infer Children,
    infer Actor,
    infer Action,
    infer Guard,
    infer Delay,
    infer Value,
    infer Tag,
    infer _Input,
    infer Output,
    infer _Emitted,
    infer Meta,
    infer Schema
  >
    ? StateMachine<
        T['context'],
        T['events'],
        Children,
        Actor,
        Action,
        Guard,
        Delay,
        Value,
        Tag,
        T['input'],
        Output,
        T['emitted'],
        Meta,
        Schema
      >
    : never;

/**
 * XState's `setup` cannot infer anything from a type parameter, so a factory is typed for the cluster's
 * own commands and state. At run time, its machine passes on whatever the state machine has added.
 */
export const retype = <Machine extends AnyStateMachine, T extends Types>(
  machine: Machine,
  _types: T,
) => machine as AnyStateMachine as Retyped<Machine, T>;
