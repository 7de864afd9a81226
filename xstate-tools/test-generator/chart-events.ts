/**
 * Derives example events from a statechart: one for each event type, wildcard and route, and the
 * done, error and snapshot events of each child. The event domain adds payloads.
 */
import type { AnyStateMachine } from 'xstate';
import { listStateNodes } from './chart-elements.ts';
import type { Context, EventDomain, EventMove } from './event-domain.ts';
import { serialiseValue } from './large-values.ts';
import type { MachineEvent, RunState } from './machine-run.ts';
import { type ChooseValues, type Fields, generateExamples, type Vary } from './schema-examples.ts';

/**
 * The events that a child sends to its parent, by type prefix, with placeholder payloads. Children
 * are never run, so their real results are unknown.
 */
const CHILD_EVENTS: Readonly<Record<string, readonly Fields[]>> = {
  'xstate.done.actor.': [{ output: 'result' }, {}],
  'xstate.error.actor.': [{ error: new Error('failure') }, {}],
  'xstate.snapshot.': [{ snapshot: { status: 'active', context: {} } }, {}],
};

export const ROUTE_EVENT = 'xstate.route';

const childIdOf = (type: string): string | undefined => {
  const prefix = Object.keys(CHILD_EVENTS).find((candidate) => type.startsWith(candidate));
  return prefix === undefined ? undefined : type.slice(prefix.length);
};

/** Returns an event type that matches a descriptor. For a wildcard, it is one without a handler. */
const toEventType = (descriptor: string, descriptors: ReadonlySet<string>): string => {
  if (descriptor !== '*' && !descriptor.endsWith('.*')) return descriptor;
  let type = `${descriptor.slice(0, -1)}other`;
  while (descriptors.has(type)) type += '_';
  return type;
};

/**
 * Returns a function that lists the example events for a given state.
 *
 * @param varyFor Chooses the combinations of `values` for an event type.
 */
export const createChartEvents = (
  machine: AnyStateMachine,
  { values = {}, events = [], leaves = [] }: EventDomain,
  varyFor?: (type: string) => Vary,
): ((runState: RunState) => EventMove[]) => {
  const descriptors = new Set(
    listStateNodes(machine.root).flatMap((node) => [...node.transitions.keys()]),
  );
  const internal = [...descriptors].filter((descriptor) => descriptor.startsWith('xstate.'));
  const types = [...descriptors]
    .filter((descriptor) => !internal.includes(descriptor))
    .map((descriptor) => toEventType(descriptor, descriptors));
  const routes = listStateNodes(machine.root)
    .filter(({ config }) => config.route && config.id)
    .map(({ id }) => ({ type: ROUTE_EVENT, to: `#${id}` }));
  const isHandled = (type: string) =>
    internal.some((one) => (one.endsWith('.*') ? type.startsWith(one.slice(0, -1)) : one === type));

  /** Builds the events of one type from `values`, or an event without a payload. */
  const generate = (type: string, context: Context): EventMove[] => {
    const fields = Object.keys(values)
      .map((key) => (key.startsWith(`${type} `) ? key.slice(type.length + 1) : key))
      .filter((field) => !field.includes(' '));
    if (leaves.includes(type)) return [];
    if (fields.length === 0) return [{ type: 'receive', event: { type } }];
    const properties = Object.fromEntries(fields.map((field) => [field, {}]));
    const choose: ChooseValues = (field, partialEvent) => {
      const candidates = values[`${type} ${field}`] ?? values[field];
      return typeof candidates === 'function' ? candidates(context, partialEvent) : candidates;
    };
    return generateExamples({ properties }, choose, varyFor?.(type)).map(({ object, varies }) => ({
      type: 'receive',
      event: { type, ...object },
      varies,
    }));
  };

  const listChildEvents = (actorId: string): MachineEvent[] =>
    Object.entries(CHILD_EVENTS).flatMap(([prefix, payloads]) => {
      const type = prefix + actorId;
      return isHandled(type) ? payloads.map((payload) => ({ type, actorId, ...payload })) : [];
    });

  return ({ snapshot: { context, children } }) => {
    const examples = typeof events === 'function' ? events(context) : events;
    const placeholders = Object.keys(children)
      .flatMap(listChildEvents)
      .filter(({ type }) => examples.every((example) => example.type !== type));
    const generated = [
      ...types.flatMap((type) => generate(type, context)),
      ...[...routes, ...placeholders].map((event): EventMove => ({ type: 'receive', event })),
    ].filter(({ event }) => !leaves.includes(event.type));
    const given = examples
      .map((event, k): EventMove => ({ type: 'receive', event, varies: [`example ${k}`] }))
      .filter(({ event }) => {
        const childId = childIdOf(event.type);
        return childId === undefined || childId in children;
      });
    // Examples come first, so that paths prefer them to events that lack their payload.
    const byText = new Map<string, EventMove>();
    for (const move of [...given, ...generated]) {
      const text = serialiseValue(move.event);
      if (!byText.has(text)) byText.set(text, move);
    }
    return [...byText.values()];
  };
};
