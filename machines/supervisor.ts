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
import type { BusEvent } from '../protocol/district/events/event.ts';
import type { NodeInput } from './node-input.ts';

export type ChildMachines = Readonly<Record<string, AnyStateMachine>>;

export interface Child<Machine extends AnyStateMachine = AnyStateMachine> {
  readonly machine: Machine;
  readonly input: (node: NodeInput) => unknown;
}
type Children = Readonly<Record<string, Child>>;

/** Pairs a child machine with the function that derives its input from that of the supervisor. */
export const child = <Machine extends AnyStateMachine>(
  machine: Machine,
  input: (node: NodeInput) => InputFrom<Machine>,
): Child<Machine> => ({ machine, input });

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
const createMissingEffect = <Input = NonReducibleUnknown>(name: string) =>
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

export const effects = {
  bus: createMissingEffect('bus'),
  clock: createMissingEffect('clock'),
  storage: createMissingEffect('storage'),
  wire: createMissingEffect<NodeInput>('wire'),
  lamps: createMissingEffect<NodeInput>('lamps'),
  sensors: createMissingEffect<NodeInput>('sensors'),
};

/** Creates a supervisor that starts `children` in their order, each with its name as its id. */
export const createSupervisor = (children: Children) =>
  setup({
    types: {} as {
      input: NodeInput;
      context: NodeInput;
      events: { type: 'node.failed'; reason: string } | { type: 'node.stop' };
      emitted: { type: 'node.failed'; reason: string };
    },
    actions: {
      reportFailure: emit(({ event }: { event: { readonly type: string } }) => ({
        type: 'node.failed' as const,
        reason: reasonOf(event),
      })),
    },
    actors: { ...machinesOf(children), ...effects } as Record<string, AnyActorLogic>,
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
          { src: 'lamps', systemId: 'lamps', input: ({ context }) => context },
          ...Object.entries(children).map(([name, { input }]) => ({
            src: name,
            systemId: name,
            input: ({ context }: { context: NodeInput }) => input(context),
          })),
          // The sensors start after every machine that consumes their readings.
          { src: 'sensors', systemId: 'sensors', input: ({ context }) => context },
          // The network actor (`wire`) starts last, because it begins delivering messages
          // immediately.
          { src: 'wire', systemId: 'wire', input: ({ context }) => context },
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
       * The node sends no more lamp commands. The lamp driver finishes its current sequence in red
       * and then plays its fallback cycle or flashes.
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

export type Supervisor = ReturnType<typeof createSupervisor>;
