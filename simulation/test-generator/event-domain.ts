/**
 * The events that the exploration sends to a machine at each moment. For every event type that the
 * machine accepts there are examples made from the schema of the message or fact, with values that
 * mean something to the machine in its present state: its own term, the next, the one before. The
 * machine's own event domain describes what is special about it.
 */
import type { AnyStateMachine } from 'xstate';
import { facts, messages } from '../../protocol/cluster/event.ts';
import { lan } from '../../protocol/district/timing.ts';
import type { MachineEvent, Moment, Move } from './machine-run.ts';
import { examplesOf, type Fields, type Schema } from './schema-examples.ts';

export type Context = Readonly<Record<string, unknown>>;

/**
 * Values of a field, the ordinary one first: fixed, or computed from the machine's context and the
 * fields that the event has so far.
 */
export type Values = readonly unknown[] | ((context: Context, sofar: Fields) => readonly unknown[]);

type HearMove = Move & { readonly type: 'hear' };

/**
 * What the test generator needs to know about one machine. Modules of users describe their machines
 * by it too, under the name `Alphabet`.
 */
export interface EventDomain {
  /**
   * Inputs to start the machine with, each by a name for tests to show: `an observer`. The first is
   * the usual one.
   */
  readonly starts: Readonly<Record<string, unknown>>;
  /** Values by the name of a field, or of event type and field: `election.lean term`. */
  readonly values?: Readonly<Record<string, Values>>;
  /** Events in addition to those made from schemas, and events of types that have no schema. */
  readonly events?: readonly MachineEvent[] | ((context: Context) => readonly MachineEvent[]);
  /** Event types that are not made from their schema, because `events` has better ones. */
  readonly leaves?: readonly string[];
  /**
   * Sequences of moves after the first start from which to explore further, because something that
   * matters is far from the start. The last move of each always becomes a row.
   */
  readonly openings?: readonly (readonly Move[])[];
  /** How long the process may stall. In milliseconds. */
  readonly stallsMs?: readonly number[];
  /** The number of differently shaped contexts to explore from in each state, at most. */
  readonly contextsMax?: number;
  /**
   * Elements of the chart that cannot be covered, by name or by the beginning of names, each with
   * the reason.
   */
  readonly unreachable?: Readonly<Record<string, string>>;
}

const SCHEMAS: Readonly<Record<string, Schema>> = Object.fromEntries([
  ...Object.entries(messages).map(([type, { payload }]) => [type, withHeader(payload as Schema)]),
  ...Object.entries(facts).map(([type, schema]) => [type, schema as Schema]),
]);

/** For an event that the protocol does not define, only its type is known. */
const NO_FIELDS: Schema = { type: 'object', properties: {} };

/** A message as machines receive it: flat, with the fields of its header. */
function withHeader(payload: Schema): Schema {
  const header = {
    from: { type: 'string' },
    group: { type: 'string' },
    incarnation: {},
    bytes: {},
  };
  return {
    ...payload,
    properties: { ...header, ...payload.properties },
    required: [...Object.keys(header), ...(payload.required ?? [])],
  };
}

const idIn = ({ id }: Context): string => String(id ?? 'b');
const PEERS = ['a', 'c'];
const numberIn = (context: Context, key: string): number => {
  const value = context[key];
  return typeof value === 'number' ? value : 1;
};
/** The value itself, the next and the one before. */
const around = (value: number): number[] =>
  value > 0 ? [value, value + 1, value - 1] : [value, value + 1];

/** What fields with these names usually mean. */
const DEFAULT_VALUES: Readonly<Record<string, Values>> = {
  from: (context) => [...PEERS, idIn(context)],
  peer: (context) => [...PEERS, idIn(context)],
  leader: (context, { from }) => [from ?? 'a', idIn(context), 'c'],
  group: ['g'],
  incarnation: [1],
  peerIncarnation: [1],
  bytes: [100],
  store: (_, { from, peer }) => [`s${from ?? peer ?? 'a'}`, 'other'],
  node: ['a', 'c'],
  voters: (context) => [[...PEERS, idIn(context)].sort().map(voter), [voter('a')]],
  // Codes are for alarms and the journal. No machine reads them.
  code: [undefined],
  former: [undefined],
  next: [undefined],
  changes: [['timing.retryMs']],
  district: ['d', 'other'],
  host: ['127.0.0.1'],
  port: [6000],
  term: (context) => around(numberIn(context, 'term')),
  ticket: (context) => around(numberIn(context, 'ticket')),
  owner: ['x'],
  reason: ['a reason'],
  text: ['a word'],
  problems: [[], ['no']],
  timing: [{ ...lan(), retryMs: 500 }],
  phi: [9],
};

export const voter = (node: string) => ({ node, store: `s${node}` });

/** The moves that are possible at a moment. */
export const movesOf = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
): ((moment: Moment) => readonly Move[]) => {
  const { values = {}, events = [], leaves = [], stallsMs = [] } = domain;
  // XState's own events come from the clock. A domain can list them in `events` if it needs them.
  const types = machine.events.filter(
    (type) => !type.startsWith('xstate.') && !type.includes('*') && !leaves.includes(type),
  );
  const valuesFor = (context: Context, type: string) => (field: string, sofar: Fields) => {
    const own = values[`${type} ${field}`] ?? values[field];
    const usual = own ?? valuesByOwner(name, type, field) ?? DEFAULT_VALUES[field];
    return typeof usual === 'function' ? usual(context, sofar) : usual;
  };
  const known = new WeakMap<object, readonly Move[]>();
  return ({ snapshot, timers, throws }) => {
    if (throws !== undefined) return [];
    const context = snapshot.context as Context;
    const made = known.get(context);
    const heard =
      made ??
      withoutDuplicates([
        ...types.flatMap((type) =>
          examplesOf(SCHEMAS[type] ?? NO_FIELDS, valuesFor(context, type)).map(
            ({ object, varies }): HearMove => ({
              type: 'hear',
              event: { type, ...object },
              ...(varies.length > 0 && { varies }),
            }),
          ),
        ),
        // Each of these stands in the domain for its own reason, so each counts as different.
        ...(typeof events === 'function' ? events(context) : events).map(
          (event, k): HearMove => ({ type: 'hear', event, varies: [`example ${k}`] }),
        ),
      ]);
    known.set(context, heard);
    const passes = stallsMs.map((ms): Move => ({ type: 'stall', ms }));
    return [...heard, ...(timers.length > 0 ? [{ type: 'wait' } as const, ...passes] : [])];
  };
};

/**
 * A reply goes to the machine that asked. The other value stands for a reply to another machine, or
 * to a request of long ago.
 */
const valuesByOwner = (name: string, type: string, field: string): Values | undefined => {
  if (type === 'clock.due' && field === 'id') return [`${name}:stranger`];
  return field === 'owner' ? [name, 'other'] : undefined;
};

/** Each event once, as the first example that produced it. */
const withoutDuplicates = (moves: readonly HearMove[]): Move[] => {
  const texts = new Map<string, HearMove>();
  for (const move of moves) {
    const text = JSON.stringify(move.event);
    if (!texts.has(text)) texts.set(text, move);
  }
  return [...texts.values()];
};
