/** Runs one path of a model against a system under test. */
import type { AnyMachineSnapshot, AnyStateNode, EventObject } from 'xstate';
import { listStateNodes, pathOf, toStatePaths } from './chart-elements.ts';
import { ROUTE_EVENT } from './chart-events.ts';
import { toPlainValue } from './plain-value.ts';
import { formatStates } from './table-text.ts';
import { formatOutcomeValue } from './value-text.ts';

/** An event that XState creates: the start, a delayed transition or the result of a child. */
export interface InternalEvent {
  readonly type: `xstate.${string}`;
  readonly [field: string]: unknown;
}

/** One step of a path. */
export interface TestStep<Snapshot, Event> {
  readonly event: Event;
  /** The snapshot of the model after the event. */
  readonly state: Snapshot;
  /** The time that passes before a timer sends the event. Absent for other events. */
  readonly delayMs?: number;
}

type WithType<Event extends EventObject, Type> = Event extends unknown
  ? Type extends Event['type']
    ? Event
    : never
  : never;

/** Connects a model to the system under test. Each function may return a promise. */
export interface TestParams<Snapshot, Event extends EventObject> {
  /** For each event type, an executor that makes the event happen in the system. */
  readonly events?: {
    readonly [Type in Event['type'] | InternalEvent['type']]?: (
      step: TestStep<Snapshot, Type extends Event['type'] ? WithType<Event, Type> : InternalEvent>,
    ) => unknown;
  };
  /**
   * Assertions by state path (`a.b`) or id (`#id`, `#id.child`). After each step, those of all
   * active states run, or `*` if there is none.
   */
  readonly states?: Readonly<Record<string, (state: Snapshot) => unknown>>;
  /** Lets time pass in the system: without `timerMarginMs`, until a timer of the model fires. */
  readonly advanceTime?: (delayMs: number) => unknown;
  /**
   * Also finds timers that fire early, or that an event should have restarted. The state is asserted
   * this long before each timer is due, time passes before events, and the timers that are pending
   * after the last step fire too. `advanceTime` must then let exactly the given time pass. With a
   * fake clock, use 1.
   */
  readonly timerMarginMs?: number;
}

/** A sequence of events through a model. */
export interface TestPath<Snapshot, Event extends EventObject> {
  /** A title for the test. */
  readonly description: string;
  /** The steps, beginning with `xstate.init`. */
  readonly steps: readonly TestStep<Snapshot, Event | InternalEvent>[];
  /** The snapshot in which the path ends. */
  readonly state: Snapshot;
  /** The number of steps after the start. */
  readonly weight: number;
  /**
   * Executes each step in the system, and asserts the state after it.
   *
   * @throws The error of an executor or assertion, with the steps that led to it. Also throws if an
   * executor is missing or a key of `states` matches no state of the model.
   */
  test(params: TestParams<Snapshot, Event>): Promise<void>;
}

export type AnyStep = TestStep<AnyMachineSnapshot, EventObject>;

/** A step, and the time that passes before it. */
export interface TimedStep {
  readonly step: AnyStep;
  readonly waitMs: number;
}

interface AnyParams extends Omit<TestParams<AnyMachineSnapshot, EventObject>, 'events'> {
  readonly events?: Readonly<Record<string, (step: AnyStep) => unknown>>;
}

/** Lists the active state nodes of a snapshot, including the root. */
export const listActiveNodes = ({ machine, value }: AnyMachineSnapshot) => {
  const leaves = toStatePaths(value);
  return listStateNodes(machine.root).filter(
    (node) => !node.parent || leaves.some((leaf) => `${leaf}.`.startsWith(`${pathOf(node)}.`)),
  );
};

/** Lists the ids of a state: its own, and its path from the id of each ancestor. */
const listIds = ({ id, key, parent }: AnyStateNode): string[] => [
  `#${id}`,
  ...(parent ? listIds(parent).map((ancestor) => `${ancestor}.${key}`) : []),
];

const listKeys = (nodes: ReturnType<typeof listStateNodes>): string[] =>
  nodes.flatMap((node) => [pathOf(node), ...listIds(node)]);

const formatEvent = ({ event, delayMs }: AnyStep): string =>
  delayMs === undefined ? formatOutcomeValue(toPlainValue(event)) : `after ${delayMs} ms`;

const formatState = ({ state }: AnyStep): string => formatStates(toStatePaths(state.value));

const isInternal = ({ type }: EventObject): boolean =>
  type.startsWith('xstate.') && type !== ROUTE_EVENT;

const findExecutor = ({ event, delayMs }: AnyStep, { events = {} }: AnyParams) => {
  const isCallable = delayMs === undefined || isInternal(event);
  return isCallable && Object.hasOwn(events, event.type) ? events[event.type] : undefined;
};

const advance = (ms: number, { advanceTime }: AnyParams): unknown => {
  if (!advanceTime) throw new Error('the path has a delay; pass advanceTime to path.test()');
  return advanceTime(ms);
};

const execute = (step: AnyStep, params: AnyParams): unknown => {
  const { event, delayMs } = step;
  const executor = findExecutor(step, params);
  if (executor) return executor(step);
  if (delayMs !== undefined) return advance(delayMs, params);
  if (isInternal(event)) return undefined;
  throw new Error(`the event ${event.type} has no executor; add one to events`);
};

const assertState = async ({ state }: AnyStep, { states = {} }: AnyParams): Promise<void> => {
  const known = ['*', ...listKeys(listStateNodes(state.machine.root))];
  const unknown = Object.keys(states).filter((key) => !known.includes(key));
  if (unknown.length > 0) throw new Error(`the model has no state ${unknown.join(', ')}`);
  const active = listKeys(listActiveNodes(state));
  const keys = Object.keys(states).filter((key) => active.includes(key));
  for (const key of keys.length > 0 ? keys : ['*']) await states[key]?.(state);
};

/** Receives a line for each step before it runs. */
type Trace = (line: string) => void;

const runSteps = async (steps: readonly TimedStep[], params: AnyParams, trace: Trace) => {
  const { timerMarginMs = Number.POSITIVE_INFINITY } = params;
  const isClockDriven = (step: AnyStep) =>
    step.delayMs !== undefined && !findExecutor(step, params);
  for (const [k, { step, waitMs }] of steps.entries()) {
    const [previous, next] = [steps[k - 1], steps[k + 1]];
    const delayMs = step.delayMs === undefined ? undefined : Math.min(waitMs, timerMarginMs);
    const holdMs = waitMs - (delayMs ?? 0);
    if (previous && holdMs > 0) {
      trace(`${holdMs} ms pass → still ${formatState(previous.step)}`);
      await advance(holdMs, params);
      await assertState(previous.step, params);
    }
    const rest = delayMs === undefined ? step : { ...step, delayMs };
    trace(`${formatEvent(rest)} → ${formatState(rest)}`);
    await execute(rest, params);
    // A clock cannot stop between two timers that are due together.
    const isTransient = isClockDriven(step) && next?.waitMs === 0 && isClockDriven(next.step);
    if (!isTransient) await assertState(step, params);
  }
};

/** @param schedule Returns the steps for a `timerMarginMs`. */
export const createTestPath = (
  first: AnyStep,
  rest: readonly AnyStep[],
  schedule: (marginMs: number) => readonly TimedStep[],
) => {
  const steps = [first, ...rest];
  const last = rest.at(-1) ?? first;
  return {
    description: `reaches ${formatState(last)}: ${rest.map(formatEvent).join(' → ') || 'at the start'}`,
    steps,
    state: last.state,
    weight: rest.length,
    test: async (params: AnyParams): Promise<void> => {
      const { timerMarginMs: marginMs } = params;
      if (marginMs !== undefined && !(Number.isFinite(marginMs) && marginMs > 0))
        throw new Error(
          `timerMarginMs must be a positive number, such as 1, not ${formatOutcomeValue(toPlainValue(marginMs))}`,
        );
      let trace = '';
      const addLine = (line: string) => {
        trace += `\n  ${line}`;
      };
      try {
        const timed =
          marginMs === undefined
            ? steps.map((step) => ({ step, waitMs: step.delayMs ?? 0 }))
            : schedule(marginMs);
        await runSteps(timed, params, addLine);
      } catch (error) {
        // The original error is kept, because test runners show its expected and actual values.
        if (error instanceof Error)
          Reflect.set(
            error,
            'message',
            `${error.message}\nFailed in the last of these steps:${trace}`,
          );
        throw error;
      }
    },
  };
};
