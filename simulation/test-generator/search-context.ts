/**
 * What the searches of one machine share: the moves to try, the step function and the step limit.
 * Rejects a machine that cannot start or that depends on the clock or on random numbers.
 */
import type { AnyStateMachine } from 'xstate';
import { createBusEvents } from './bus-events.ts';
import { createChartEvents } from './chart-events.ts';
import type { EventDomain } from './event-domain.ts';
import {
  hasEnded,
  MachineRun,
  type Move,
  messageOf,
  nextTimer,
  type RunState,
} from './machine-run.ts';
import { inferPayload } from './placeholder-payload.ts';
import { SearchGaps } from './search-gaps.ts';
import { assertSupportedXState } from './xstate-support.ts';

/** The default of `Alphabet.stepsMax`. */
const STEPS_MAX = 200_000;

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
}

export class SearchContext {
  readonly run: MachineRun;
  readonly gaps: SearchGaps;
  readonly stepsMax: number;
  /** The number of steps applied so far. */
  stepCount = 0;
  readonly #subject: Subject;
  readonly #listEvents: (runState: RunState) => readonly Move[];

  constructor(subject: Subject) {
    const { name, machine, domain, domainName } = subject;
    const { bus = false, fakeGlobals = false, masked = [] } = domain;
    assertSupportedXState(machine, name);
    this.#subject = subject;
    this.run = new MachineRun(machine, {
      format: bus ? 2 : 3,
      bus,
      masked,
      fakeGlobals: fakeGlobals || !bus,
    });
    this.gaps = new SearchGaps(this.run, domain, domainName);
    this.stepsMax = domain.stepsMax ?? STEPS_MAX;
    this.#listEvents = bus
      ? createBusEvents(name, machine, domain)
      : createChartEvents(machine, domain);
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
  listMoves(runState: RunState): readonly Move[] {
    if (hasEnded(runState)) return [];
    const events = this.#listEvents(runState);
    if (runState.timers.length === 0) return events;
    const { stallsMs = [] } = this.#subject.domain;
    return [...events, { type: 'wait' }, ...stallsMs.map((ms): Move => ({ type: 'stall', ms }))];
  }

  /** Also lets time pass until just before the next timer, so that an event can restart it. */
  listMovesWithStall(runState: RunState): readonly Move[] {
    const moves = this.listMoves(runState);
    const ms = (nextTimer(runState)?.atMs ?? 0) - runState.nowMs - 1;
    return moves.length > 0 && ms > 0 ? [...moves, { type: 'stall', ms }] : moves;
  }

  apply(before: RunState, when: Move): RunState {
    const after = this.run.apply(before, when);
    this.stepCount += 1;
    this.#assertDeterministic();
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
    this.stepCount += 1;
    this.#assertDeterministic();
    return result;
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
