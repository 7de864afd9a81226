/**
 * Generates paths through a machine that models another system. The API follows `createTestModel`
 * of `xstate/graph`, which rejects delayed transitions and invoked actors. Here the pending timers
 * are part of the state, so they fire in order and each step knows the remaining delay.
 */
import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  EventFromLogic,
  EventObject,
  InputFrom,
  SnapshotFrom,
} from 'xstate';
import { warnDeveloper } from '../compiler/console-warning.ts';
import { createChartEvents, ROUTE_EVENT } from './chart-events.ts';
import {
  hasEnded,
  type MachineEvent,
  MachineRun,
  nextTimer,
  type RunState,
} from './machine-run.ts';
import { computeWaits, type ModelStep } from './path-timing.ts';
import {
  type AnyStep,
  createTestPath,
  type InternalEvent,
  listActiveNodes,
  type TestPath,
} from './test-path.ts';
import { assertSupportedXState } from './xstate-support.ts';

const STEPS_MAX = 10_000;

/** The traversal options, named as in `xstate/graph`. */
export interface TestModelOptions<Snapshot, Event, Input> {
  readonly input?: Input;
  /** Example events. An event type without an example is sent without a payload. */
  readonly events?:
    | readonly (Event | InternalEvent)[]
    | ((state: Snapshot) => readonly (Event | InternalEvent)[]);
  /** Returns false for an event that must not be sent in a state. Timers always fire. */
  readonly filterEvents?: (state: Snapshot, event: Event) => boolean;
  /**
   * Also sends the events that a state does not handle, so that a system which reacts to one fails.
   * By default, a state gets only the events for which it has a transition.
   */
  readonly sendIgnoredEvents?: boolean;
  /** Returns true for a state in which paths end. */
  readonly stopWhen?: (state: Snapshot) => boolean;
  /** Keeps only the paths that lead to such a state, and ends them there. */
  readonly toState?: (state: Snapshot) => boolean;
  /** Contexts with the same key count as one. By default, the whole context is compared. */
  readonly serializeState?: (state: Snapshot) => string;
  /** The number of steps after which the traversal throws. Defaults to 10,000. */
  readonly limit?: number;
}

/** The path generators of a model. None returns a path that is the beginning of another. */
export interface TestModel<Snapshot, Event extends EventObject, Input> {
  /** Returns shortest paths that together try each timer and handled event of every state. */
  getShortestPaths(options?: TestModelOptions<Snapshot, Event, Input>): TestPath<Snapshot, Event>[];
  /** Returns all paths, each up to the first state that it visits twice. */
  getSimplePaths(options?: TestModelOptions<Snapshot, Event, Input>): TestPath<Snapshot, Event>[];
  /** Returns the one path of these events. `{ type: 'xstate.after' }` fires the next timer. */
  getPathsFromEvents(
    events: readonly (Event | InternalEvent)[],
    options?: { readonly input?: Input },
  ): TestPath<Snapshot, Event>[];
}

type Options = TestModelOptions<AnyMachineSnapshot, MachineEvent, unknown>;

const OPTION_NAMES = Object.keys({
  input: true,
  events: true,
  filterEvents: true,
  sendIgnoredEvents: true,
  stopWhen: true,
  toState: true,
  serializeState: true,
  limit: true,
} satisfies Record<keyof Options, true>);

/** `xstate/graph` has further options, and test runners do not check types. */
const warnOfIgnoredOptions = (options: object = {}): void => {
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || OPTION_NAMES.includes(name)) continue;
    warnDeveloper(
      `createTestModel ignores the option ${name}; it supports ${OPTION_NAMES.join(', ')}`,
    );
  }
};

/** The end of a path, linked to its predecessor. */
interface Visit extends ModelStep {
  readonly runState: RunState;
  readonly step: AnyStep;
  readonly key: string;
  readonly previous?: Visit;
}

const NEXT_TIMER = { type: 'xstate.after' };

const listVisits = (last: Visit): Visit[] => {
  const visits: Visit[] = [];
  for (let visit: Visit | undefined = last; visit; visit = visit.previous) visits.push(visit);
  return visits.reverse();
};

/** A clock cannot stop between two timers that are due together, so no event or end comes there. */
const isBetweenTiedTimers = ({ runState, timer, previous }: Visit): boolean => {
  const next = timer && nextTimer(runState);
  return next?.atMs === runState.nowMs && previous?.runState.timers.includes(next) === true;
};

class Traversal {
  readonly #machine: AnyStateMachine;
  readonly #options: Options;
  readonly #run: MachineRun;

  constructor(machine: AnyStateMachine, options: Options) {
    this.#machine = machine;
    this.#options = options;
    this.#run = new MachineRun(machine, { format: 3 }, { isInstrumented: false });
  }

  /** Searches breadth-first, and continues each path for as long as `isNew` accepts its end. */
  findPaths(isNew: (visit: Visit) => boolean) {
    const { stopWhen, toState, limit = STEPS_MAX } = this.#options;
    const visits = [this.#start()];
    const ends: Visit[] = [];
    const listNext = (visit: Visit) => {
      if (isBetweenTiedTimers(visit)) return [NEXT_TIMER];
      return isNew(visit) ? this.#listEvents(visit.runState) : [];
    };
    for (const visit of visits) {
      const { runState, step } = visit;
      const isEnd = hasEnded(runState) || stopWhen?.(step.state) || toState?.(step.state);
      const events = isEnd ? [] : listNext(visit);
      if (events.length === 0) ends.push(visit);
      visits.push(...events.map((event) => this.#follow(visit, event)));
      if (visits.length - 1 > limit)
        throw new Error(
          `the model has more than ${limit} steps; bound it with stopWhen or serializeState, or raise limit`,
        );
    }
    return ends.filter(({ step }) => toState?.(step.state) ?? true).map((end) => this.#toPath(end));
  }

  followEvents(events: readonly MachineEvent[]) {
    return this.#toPath(events.reduce((visit, event) => this.#follow(visit, event), this.#start()));
  }

  #toPath(last: Visit) {
    const [first = last.step, ...rest] = listVisits(last).map(({ step }) => step);
    return createTestPath(first, rest, (marginMs) => {
      const visits = listVisits(this.#firePendingTimers(last));
      const waitsMs = computeWaits(visits, marginMs);
      return visits.map(({ step }, k) => ({ step, waitMs: waitsMs[k] ?? 0 }));
    });
  }

  /** A path ends with the event that restarts a timer, because the model has seen that state. */
  #firePendingTimers(last: Visit): Visit {
    const { stopWhen, limit = STEPS_MAX } = this.#options;
    const isWaiting = (visit: Visit) =>
      !hasEnded(visit.runState) &&
      !stopWhen?.(visit.step.state) &&
      (isBetweenTiedTimers(visit) ||
        visit.runState.timers.some((timer) => last.runState.timers.includes(timer)));
    let end = last;
    for (let count = 0; count < limit && isWaiting(end); count += 1)
      end = this.#follow(end, NEXT_TIMER);
    return end;
  }

  #start(): Visit {
    const { input } = this.#options;
    const event = { type: 'xstate.init', input };
    return this.#toVisit(this.#run.start(input), { event });
  }

  #listEvents(runState: RunState): MachineEvent[] {
    const { snapshot, timers } = runState;
    const { events = [], filterEvents = () => true, sendIgnoredEvents } = this.#options;
    const examples = typeof events === 'function' ? events(snapshot) : events;
    const domain = { starts: {}, events: examples, leaves: examples.map(({ type }) => type) };
    const descriptors = listActiveNodes(snapshot).flatMap((node) => [...node.transitions.keys()]);
    const isHandled = ({ type }: MachineEvent) =>
      descriptors.some((one) =>
        one.endsWith('*') ? type.startsWith(one.slice(0, -1)) : one === type,
      );
    const all = createChartEvents(this.#machine, domain)(runState).map(({ event }) => event);
    const sent = all
      // One placeholder is enough for the result of a child.
      .filter(
        (event, k) =>
          examples.includes(event) || event.type === ROUTE_EVENT || event.type !== all[k - 1]?.type,
      )
      .filter(
        (event) =>
          (sendIgnoredEvents || isHandled(event)) && !event.type.startsWith(NEXT_TIMER.type),
      )
      .filter((event) => filterEvents(snapshot, event));
    return timers.length > 0 ? [...sent, NEXT_TIMER] : sent;
  }

  #follow(previous: Visit, event: MachineEvent): Visit {
    const { runState: before } = previous;
    const fail = (problem: string) =>
      new Error(`${problem}, after the path that ${this.#toPath(previous).description}`);
    const isDelay = event.type.startsWith(NEXT_TIMER.type);
    const timer = isDelay ? nextTimer(before) : undefined;
    if (isDelay && !(timer && [NEXT_TIMER.type, timer.event.type].includes(event.type)))
      throw fail(`${event.type} cannot fire: the next timer is ${timer?.event.type ?? 'none'}`);
    const after = this.#run.apply(before, timer ? { type: 'wait' } : { type: 'receive', event });
    if (after.throws !== undefined)
      throw fail(`the model throws "${after.throws}" on ${event.type}`);
    const cause = timer ? { event: timer.event, delayMs: after.nowMs - before.nowMs } : { event };
    return { ...this.#toVisit(after, cause), timer, previous };
  }

  #toVisit(runState: RunState, cause: Omit<AnyStep, 'state'>): Visit {
    const { snapshot: state } = runState;
    const context = this.#options.serializeState?.(state) ?? runState.context;
    return {
      runState,
      step: { ...cause, state },
      key: this.#run.serialise({ ...runState, context }),
    };
  }
}

/**
 * Creates a model whose paths drive and check a real system. Guards and `assign` run; custom
 * actions and children do not.
 *
 * @param machine - A machine that describes how the system should behave.
 * @param options - The default options of the path generators.
 * @returns The path generators.
 * @throws If the machine was created with an unsupported version of XState.
 * @example
 * ```ts
 * for (const path of createTestModel(doorMachine).getShortestPaths()) {
 *   test(path.description, () => {
 *     const door = new Door();
 *     return path.test({
 *       events: { push: () => door.push() },
 *       states: { '*': (state) => expect(door.isOpen).toBe(state.matches('open')) },
 *       advanceTime: (ms) => vi.advanceTimersByTime(ms),
 *       timerMarginMs: 1,
 *     });
 *   });
 * }
 * ```
 */
export function createTestModel<Machine extends AnyStateMachine>(
  machine: Machine,
  options?: TestModelOptions<SnapshotFrom<Machine>, EventFromLogic<Machine>, InputFrom<Machine>>,
): TestModel<SnapshotFrom<Machine>, EventFromLogic<Machine>, InputFrom<Machine>>;
export function createTestModel(machine: AnyStateMachine, defaults: object = {}): object {
  assertSupportedXState(machine, machine.id);
  warnOfIgnoredOptions(defaults);
  const traverse = (options?: Options) => {
    warnOfIgnoredOptions(options);
    return new Traversal(machine, { ...defaults, ...options });
  };
  return {
    getShortestPaths: (options?: Options) => {
      const seen = new Set<string>();
      return traverse(options).findPaths(({ key }) => !seen.has(key) && Boolean(seen.add(key)));
    },
    getSimplePaths: (options?: Options) =>
      traverse(options).findPaths(
        ({ key, previous }) => !previous || listVisits(previous).every((one) => one.key !== key),
      ),
    getPathsFromEvents: (events: readonly MachineEvent[], options?: Options) => [
      traverse(options).followEvents(events),
    ],
  };
}
