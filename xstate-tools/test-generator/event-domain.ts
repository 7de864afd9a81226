/**
 * The event domain of a machine: the inputs, events and limits with which the test generator
 * explores it.
 */
import type { MachineEvent, Move } from './machine-run.ts';
import type { Fields } from './schema-examples.ts';

export type Context = Readonly<Record<string, unknown>>;

/**
 * Candidate values for an event field, with the default first. Either a fixed list, or a function
 * of the machine's context and the event's preceding fields.
 */
export type Values =
  readonly unknown[] | ((context: Context, partialEvent: Fields) => readonly unknown[]);

export type EventMove = Move & { readonly type: 'receive' };

/**
 * Describes the inputs and events with which the test generator explores a machine. The package
 * exports this type as `Alphabet`. To describe your own machines, export an `alphabets` object from
 * their module, keyed by each machine's export name.
 *
 * @example
 * ```ts
 * export const alphabets: Record<string, Alphabet> = {
 *   barrierMachine: {
 *     starts: { 'a barrier': undefined },
 *     events: [{ type: 'coin.fell', cents: 100 }],
 *     leaves: ['coin.fell'],
 *   },
 * };
 * ```
 */
export interface EventDomain {
  /**
   * Inputs to start the machine with. Each key, such as `an observer`, names its input in test
   * titles. The first input is the default.
   */
  readonly starts: Readonly<Record<string, unknown>>;
  /**
   * Candidate values for event fields. A key is either a field name, such as `term`, or an event
   * type followed by a space and a field name.
   */
  readonly values?: Readonly<Record<string, Values>>;
  /**
   * Example events to send in addition to the generated ones. Use this for event types that have no
   * schema.
   */
  readonly events?: readonly MachineEvent[] | ((context: Context) => readonly MachineEvent[]);
  /**
   * Event types for which no examples are generated. Only the hand-written examples in `events` are
   * sent for these types.
   */
  readonly leaves?: readonly string[];
  /**
   * Event sequences that lead to states far from the initial state. Each sequence is sent to a
   * machine started with the default input, and the search continues from the resulting state. A
   * test case is always generated for the last event of each sequence. The item
   * `{ type: 'wait' }` fires the next timer, and `{ type: 'receive', event }` sends any event.
   */
  readonly openings?: readonly (readonly (Move | MachineEvent)[])[];
  /**
   * Event sequences like `openings`, except that the search does not continue from them: each adds
   * one test case, for its last event. Use them for decisions inside the functions that the machine
   * calls, which the search cannot see.
   */
  readonly cases?: readonly (readonly (Move | MachineEvent)[])[];
  /**
   * Durations of the process stalls to simulate, in milliseconds. Timers that expire during a stall
   * fire late.
   */
  readonly stallsMs?: readonly number[];
  /** Maximum number of structurally distinct contexts to explore in each state. Defaults to 8. */
  readonly contextsMax?: number;
  /**
   * Maximum number of steps in each search. Defaults to 200,000. In the exhaustive
   * search, a step counts once for every 500 characters of its state.
   */
  readonly stepsMax?: number;
  /**
   * If true, `Math.random` and `crypto` return a fixed sequence during each step, and `Date` and
   * `performance.now` follow the virtual clock. Otherwise, a machine that calls one of them is
   * rejected as not deterministic.
   */
  readonly fakeGlobals?: boolean;
  /**
   * Names of fields, at any depth of the context and the effects, whose values the tests do not
   * compare. Use this for a value such as an id that is created while the module loads.
   */
  readonly masked?: readonly string[];
  /**
   * If true, the machine runs as on the event bus of a Greenwave node: every event gets the virtual
   * time in its `at` field, `clock.wake` starts a timer, and the protocol's schemas supply example
   * events. The context must be plain JSON.
   */
  readonly bus?: boolean;
  /**
   * Statechart elements that no test can reach. Each key is an element name or a prefix of one, and
   * each value is the reason.
   */
  readonly unreachable?: Readonly<Record<string, string>>;
}

export const voter = (node: string) => ({ node, store: `s${node}` });
