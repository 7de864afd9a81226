/**
 * What the searches of one machine share: the moves to try, the step function and the step limit.
 * Rejects a machine that cannot start or that depends on the clock or on random numbers.
 */
import type { AnyStateMachine } from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import { createBusEvents } from './bus-events.ts';
import { createChartEvents } from './chart-events.ts';
import { addClusterEvents } from './cluster-events.ts';
import type { EventDomain } from './event-domain.ts';
import { countNewlySummarised } from './large-values.ts';
import { hasEnded, MachineRun, type Move, nextTimer, type RunState } from './machine-run.ts';
import { inferPayload } from './placeholder-payload.ts';
import {
  countCombinations,
  listFurtherVariations,
  listVariations,
  type Vary,
} from './schema-examples.ts';
import { SearchGaps } from './search-gaps.ts';
import { assertSupportedXState } from './xstate-support.ts';

/**
 * The default of `Alphabet.stepsMax`. Steps take longer in a large statechart, so a user's machine
 * gets a fraction of it: half from 20 transitions, a third from 30, and a fifth from 50.
 */
const STEPS_MAX = 200_000;
const TRANSITIONS_PER_FRACTION = 10;
const FRACTION_MAX = 5;
/**
 * A step counts once towards the limit for this many characters of its state. This bounds time and
 * memory if the context is large or keeps growing, and unlike a time limit it is repeatable.
 */
const STATE_CHARS_PER_STEP = 500;
export const STEPS_PER_REPORT = 200;

/** A state from which a search begins: an initial state, or the end of an opening. */
export interface SearchRoot {
  /** The name of the machine's input. */
  readonly start: string;
  readonly given: readonly Move[];
  readonly runState: RunState;
}

/**
 * An explored transition: a state, the input applied to it (an event, a timer or a stall), and the
 * resulting state.
 */
export interface ExploredStep {
  readonly start: string;
  /** The sequence of inputs that leads from the initial state to `before`. */
  readonly given: readonly Move[];
  readonly before: RunState;
  readonly when: Move;
  readonly after: RunState;
  /** True if the step always becomes a test case, as the last event of an opening does. */
  readonly isRequired?: true;
}

export interface Subject {
  readonly name: string;
  readonly machine: AnyStateMachine;
  readonly domain: EventDomain;
  /** How messages refer to the event domain, for example `alphabets.barrierMachine`. */
  readonly domainName: string;
  /** Called repeatedly with the number of steps so far. */
  readonly onProgress?: ((stepCount: number) => void) | undefined;
}

type ListEvents = (runState: RunState) => readonly Move[];

/** Adds an event type to `incomplete` if `vary` leaves out some of its combinations. */
const recordIncomplete =
  (vary: Vary, incomplete: Set<string>) =>
  (type: string): Vary =>
  (candidates) => {
    const variations = vary(candidates);
    if (variations.length + 1 < countCombinations(candidates)) incomplete.add(type);
    return variations;
  };

export class SearchContext {
  readonly run: MachineRun;
  readonly gaps: SearchGaps;
  readonly stepsMax: number;
  /** The number of steps applied so far. */
  stepCount = 0;
  /** The event types of which `listMoves` has left out combinations of `values`. */
  readonly partlyCombined = new Set<string>();
  /** The same for `listMovesWithCombinations`. */
  readonly overCombinationLimit = new Set<string>();
  #lastKey: { readonly runState: RunState; readonly key: string } | undefined;
  readonly #subject: Subject;
  readonly #listEvents: ListEvents;
  readonly #listCombinedEvents: ListEvents;

  constructor(subject: Subject, { summarises }: { readonly summarises: boolean }) {
    const { name, machine, domain, domainName } = subject;
    const { bus = false, fakeGlobals = false, masked = [] } = domain;
    assertSupportedXState(machine, name);
    this.#subject = subject;
    this.run = new MachineRun(machine, {
      format: bus ? 2 : 4,
      bus,
      masked,
      summarises: summarises && !bus,
      fakeGlobals: fakeGlobals || !bus,
    });
    this.gaps = new SearchGaps(this.run, domain, domainName);
    const size = Math.floor(this.run.machine.transitions.length / TRANSITIONS_PER_FRACTION);
    const fraction = bus ? 1 : Math.min(Math.max(size, 1), FRACTION_MAX);
    this.stepsMax = domain.stepsMax ?? Math.floor(STEPS_MAX / fraction);
    const extended = addClusterEvents(machine, domain);
    this.#listEvents = bus
      ? createBusEvents(name, machine, domain)
      : createChartEvents(machine, extended, recordIncomplete(listVariations, this.partlyCombined));
    const varyFurther = recordIncomplete(listFurtherVariations, this.overCombinationLimit);
    this.#listCombinedEvents = createChartEvents(machine, extended, varyFurther);
  }

  start(start: string): RunState {
    const { name, domain, domainName } = this.#subject;
    const input = domain.starts[start];
    let first: RunState;
    try {
      first = this.run.start(input);
    } catch (cause) {
      const message =
        input === undefined && cause instanceof TypeError
          ? `needs an input; give it in ${domainName}.starts`
          : `cannot start as "${start}"`;
      throw new Error(`machine ${name} ${message} (${messageOf(cause)})`, { cause });
    }
    this.#assertDeterministic();
    return first;
  }

  /** Lists the example events and, if a timer is pending, its expiry and the stalls. */
  listMoves(runState: RunState, listEvents = this.#listEvents): readonly Move[] {
    if (hasEnded(runState)) return [];
    const events = listEvents(runState);
    if (runState.timers.length === 0) return events;
    const { stallsMs = [] } = this.#subject.domain;
    return [...events, { type: 'wait' }, ...stallsMs.map((ms): Move => ({ type: 'stall', ms }))];
  }

  /** Also varies several fields of an event at once. */
  listMovesWithCombinations(runState: RunState): readonly Move[] {
    return this.listMoves(runState, this.#listCombinedEvents);
  }

  /** Also lets time pass until just before the next timer, so that an event can restart it. */
  listMovesWithStall(runState: RunState): readonly Move[] {
    const moves = this.listMoves(runState);
    const ms = (nextTimer(runState)?.atMs ?? 0) - runState.nowMs - 1;
    return moves.length > 0 && ms > 0 ? [...moves, { type: 'stall', ms }] : moves;
  }

  apply(before: RunState, when: Move): RunState {
    const after = this.run.apply(before, when);
    this.#countStep();
    this.gaps.observe(before, when, after);
    return after;
  }

  /** Applies a move. An event type without examples gets placeholders, unless the step then throws. */
  applyWithPayload(before: RunState, move: Move): Pick<ExploredStep, 'when' | 'after'> {
    const attempt = (when: Move) => ({ when, after: this.run.apply(before, when) });
    const event =
      move.type === 'receive' &&
      !this.gaps.hasExamples(move.event.type) &&
      inferPayload(move.event, (probe) => attempt({ ...move, event: probe }));
    const filled = event && attempt({ type: 'receive', event });
    const result = filled && filled.after.throws === undefined ? filled : attempt(move);
    this.#countStep();
    return result;
  }

  /** Returns `run.serialise` of a state. Consecutive calls for one state compute it once. */
  keyOf(runState: RunState): string {
    if (this.#lastKey?.runState !== runState)
      this.#lastKey = { runState, key: this.run.serialise(runState) };
    return this.#lastKey.key;
  }

  /** Returns how many times a step counts towards `stepsMax`. */
  weigh(before: RunState, after: RunState): number {
    const hidden = this.run.hasSummarised ? countNewlySummarised(before.context, after.context) : 0;
    return Math.ceil((this.keyOf(after).length + hidden) / STATE_CHARS_PER_STEP);
  }

  #countStep(): void {
    this.stepCount += 1;
    if (this.stepCount % STEPS_PER_REPORT === 0) this.#subject.onProgress?.(this.stepCount);
    this.#assertDeterministic();
  }

  #assertDeterministic(): void {
    const { name, domain, domainName } = this.#subject;
    const call = this.run.globals?.lastCall;
    if (call === undefined || domain.fakeGlobals) return;
    throw new Error(
      `machine ${name} is not deterministic: it calls ${call}; ` +
        `pass the value in an event, or set ${domainName}.fakeGlobals to true`,
    );
  }
}
