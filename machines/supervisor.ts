/**
 * The root machine of a node or a member: starts the effect actors and the child machines, and enters
 * fail-safe if any of them fails.
 */
import {
  type AnyActorLogic,
  type AnyStateMachine,
  emit,
  fromCallback,
  type InputFrom,
  type NonReducibleUnknown,
  setup,
} from 'xstate';
import type { BusEvent } from '../protocol/cluster/event.ts';
import type { MemberInput } from './cluster/member/member-input.ts';

export type ChildMachines = Readonly<Record<string, AnyStateMachine>>;

interface Child<Input> {
  readonly machine: AnyStateMachine;
  readonly input: (node: Input) => unknown;
}
type Children<Input = never> = Readonly<Record<string, Child<Input>>>;

/** Pairs a child machine with the function that derives its input from that of the supervisor. */
export const child = <Machine extends AnyStateMachine>(
  machine: Machine,
  input: (node: MemberInput) => InputFrom<Machine>,
) => ({ machine, input });

export type MachinesOf<Table extends Children> = {
  readonly [Name in keyof Table]: Table[Name]['machine'];
};

export const machinesOf = <Table extends Children>(children: Table) =>
  Object.fromEntries(
    Object.entries(children).map(([name, { machine }]) => [name, machine]),
  ) as MachinesOf<Table>;

/**
 * Creates a placeholder for an effect actor. It throws on start, so that a missing effect is never
 * silently ignored.
 */
export const createMissingEffect = <Input = NonReducibleUnknown>(name: string) =>
  fromCallback<BusEvent, Input>(() => {
    throw new Error(`the effect ${name} is not provided`);
  });

/**
 * Returns the reason for a node failure: the event's `reason`, or the error that a child actor
 * threw.
 */
const reasonOf = (event: { readonly type: string }): string => {
  const { reason, error } = event as { reason?: string; error?: unknown };
  return reason ?? (error instanceof Error ? (error.stack ?? error.message) : String(error));
};

const createEffects = <Input>() => ({
  bus: createMissingEffect('bus'),
  clock: createMissingEffect('clock'),
  storage: createMissingEffect('storage'),
  wire: createMissingEffect<Input>('wire'),
});
export type Effects<Input> = ReturnType<typeof createEffects<Input>>;

/** Further effect actors, which receive the supervisor's input. */
interface Devices {
  /** These start before the machines that command them. */
  readonly outputs?: Readonly<Record<string, AnyActorLogic>>;
  /** These start after the machines that consume their events. */
  readonly inputs?: Readonly<Record<string, AnyActorLogic>>;
}

const invokeWithInput = (name: string) => ({
  src: name,
  systemId: name,
  input: ({ context }: { context: object }) => context,
});

/** Creates a supervisor that starts `children` in their order, each with its name as its id. */
export const createSupervisor = <Input extends MemberInput>(
  children: Children<Input>,
  { outputs = {}, inputs = {} }: Devices = {},
) =>
  setup({
    types: {} as {
      input: Input;
      context: Input;
      events: { type: 'node.failed'; reason: string } | { type: 'node.stop' };
      emitted: { type: 'node.failed'; reason: string };
    },
    actions: {
      reportFailure: emit(({ event }: { event: { readonly type: string } }) => ({
        type: 'node.failed' as const,
        reason: reasonOf(event),
      })),
    },
    actors: { ...machinesOf(children), ...createEffects(), ...outputs, ...inputs } as Record<
      string,
      AnyActorLogic
    >,
  }).createMachine({
    id: 'node',
    description: 'Supervises the machines and effect actors of one node.',
    context: ({ input }) => input,
    initial: 'running',
    states: {
      running: {
        description: 'All child actors are running.',
        // The event bus starts first, so that it receives the events that the other actors emit
        // during start-up.
        invoke: [
          { src: 'bus', systemId: 'bus' },
          { src: 'clock', systemId: 'clock' },
          { src: 'storage', systemId: 'storage' },
          ...Object.keys(outputs).map(invokeWithInput),
          ...Object.entries(children).map(([name, { input }]) => ({
            src: name,
            systemId: name,
            input: ({ context }: { context: Input }) => input(context),
          })),
          ...Object.keys(inputs).map(invokeWithInput),
          // The network actor (`wire`) starts last, because it begins delivering messages
          // immediately.
          invokeWithInput('wire'),
        ],
        on: {
          'xstate.error.actor.*': {
            description: 'A child actor has thrown an error.',
            target: 'failSafe',
            actions: 'reportFailure',
          },
          'node.failed': {
            description: 'An actor has reported a fatal failure.',
            target: 'failSafe',
            actions: 'reportFailure',
          },
          'node.stop': { description: 'Stops the node.', target: 'stopped' },
        },
      },
      /**
       * The node sends nothing more. In a district, its lamp driver finishes the current sequence in
       * red, and then plays its fallback cycle or flashes.
       */
      failSafe: {
        description: 'All child actors have stopped after a failure.',
        on: {
          'xstate.error.actor.*': {
            description: 'Reports a further failure.',
            actions: 'reportFailure',
          },
          'node.failed': { description: 'Reports a further failure.', actions: 'reportFailure' },
          'node.stop': { description: 'Stops the node.', target: 'stopped' },
        },
      },
      stopped: { description: 'The node has stopped.', type: 'final' },
    },
  });

export type Supervisor<Input extends MemberInput = MemberInput> = ReturnType<
  typeof createSupervisor<Input>
>;
