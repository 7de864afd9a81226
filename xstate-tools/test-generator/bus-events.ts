/**
 * Generates example events for a machine on a node's event bus. For every event type that the
 * machine accepts, examples are built from the schema of the message or local event. Field values
 * are relative to the machine's current context, such as its own term, the next term and the
 * previous term.
 */
import type { AnyStateMachine } from 'xstate';
import { lan } from '../../protocol/cluster/timing.ts';
import { facts } from '../../protocol/district/events/local-events.ts';
import { messages } from '../../protocol/district/events/messages.ts';
import {
  type Context,
  type EventDomain,
  type EventMove,
  type Values,
  voter,
} from './event-domain.ts';
import type { Move, RunState } from './machine-run.ts';
import { type Fields, generateExamples, type Schema } from './schema-examples.ts';

const SCHEMAS: Readonly<Record<string, Schema>> = Object.fromEntries([
  ...Object.entries(messages).map(([type, { payload }]) => [type, withHeader(payload as Schema)]),
  ...Object.entries(facts).map(([type, schema]) => [type, schema as Schema]),
]);

/**
 * Fallback schema for event types that the protocol does not define. Example events of these types
 * have only a `type` field.
 */
const NO_FIELDS: Schema = { type: 'object', properties: {} };

/**
 * Adds the header fields to a payload schema, because machines receive header and payload as one
 * flat event.
 */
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

const ownIdOf = ({ id }: Context): string => String(id ?? 'b');
const PEERS = ['a', 'c'];
const numberOf = (context: Context, key: string): number => {
  const value = context[key];
  return typeof value === 'number' ? value : 1;
};
/** Returns boundary values for a number `n`: `n`, `n + 1` and, if `n` is positive, `n - 1`. */
const withNeighbours = (value: number): number[] =>
  value > 0 ? [value, value + 1, value - 1] : [value, value + 1];

/** Default candidate values for common field names. */
const DEFAULT_VALUES: Readonly<Record<string, Values>> = {
  from: (context) => [...PEERS, ownIdOf(context)],
  peer: (context) => [...PEERS, ownIdOf(context)],
  leader: (context, { from }) => [from ?? 'a', ownIdOf(context), 'c'],
  group: ['g'],
  incarnation: [1],
  peerIncarnation: [1],
  bytes: [100],
  store: (_, { from, peer }) => [`s${from ?? peer ?? 'a'}`, 'other'],
  node: ['a', 'c'],
  voters: (context) => [[...PEERS, ownIdOf(context)].sort().map(voter), [voter('a')]],
  // Omit the `code` field, because no machine reads it. Only alarms and the journal use it.
  code: [undefined],
  former: [undefined],
  next: [undefined],
  changes: [['timing.retryMs']],
  district: ['d', 'other'],
  host: ['127.0.0.1'],
  port: [6000],
  term: (context) => withNeighbours(numberOf(context, 'term')),
  ticket: (context) => withNeighbours(numberOf(context, 'ticket')),
  owner: ['x'],
  reason: ['a reason'],
  text: ['a word'],
  problems: [[], ['no']],
  timing: [{ ...lan(), retryMs: 500 }],
  phi: [9],
};

/** Returns a function that lists the example events for a given state. */
export const createBusEvents = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
): ((runState: RunState) => readonly Move[]) => {
  const { values = {}, events = [], leaves = [] } = domain;
  // Skip the internal events that XState generates for timers. To test such an event explicitly,
  // list it in the machine's `events` option.
  const types = machine.events.filter(
    (type) => !type.startsWith('xstate.') && !type.includes('*') && !leaves.includes(type),
  );
  const valuesFor = (context: Context, type: string) => (field: string, partialEvent: Fields) => {
    const override = values[`${type} ${field}`] ?? values[field];
    const candidates = override ?? replyAddressValues(name, type, field) ?? DEFAULT_VALUES[field];
    return typeof candidates === 'function' ? candidates(context, partialEvent) : candidates;
  };
  const cache = new WeakMap<object, readonly Move[]>();
  return ({ snapshot }) => {
    const context = snapshot.context as Context;
    const cached = cache.get(context);
    const eventMoves =
      cached ??
      withoutDuplicates([
        ...types.flatMap((type) =>
          generateExamples(SCHEMAS[type] ?? NO_FIELDS, valuesFor(context, type)).map(
            ({ object, varies }): EventMove => ({
              type: 'receive',
              event: { type, ...object },
              ...(varies.length > 0 && { varies }),
            }),
          ),
        ),
        // Give each hand-written example event its own label, so that each is treated as a distinct
        // test case.
        ...(typeof events === 'function' ? events(context) : events).map(
          (event, k): EventMove => ({ type: 'receive', event, varies: [`example ${k}`] }),
        ),
      ]);
    cache.set(context, eventMoves);
    return eventMoves;
  };
};

/**
 * Returns candidate values for the fields that correlate a reply with its request. One candidate
 * deliberately matches no request, to simulate a reply that is outdated or addressed to another
 * machine.
 */
const replyAddressValues = (name: string, type: string, field: string): Values | undefined => {
  if (type === 'clock.due' && field === 'id') return [`${name}:stranger`];
  return field === 'owner' ? [name, 'other'] : undefined;
};

/** Removes duplicate events and keeps the first occurrence of each. */
const withoutDuplicates = (moves: readonly EventMove[]): Move[] => {
  const byJson = new Map<string, EventMove>();
  for (const move of moves) {
    const text = JSON.stringify(move.event);
    if (!byJson.has(text)) byJson.set(text, move);
  }
  return [...byJson.values()];
};
