/**
 * A test bench: the real stage controller, traffic estimator and lamp driver of one
 * intersection on one virtual clock. It is driven by timers, so an idle minute costs almost nothing.
 */
import { type AnyActor, type AnyStateMachine, createActor } from 'xstate';
import { createDriver, type Driver } from '../../cabinet/driver.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { fallbackMachine } from '../../machines/signals/fallback/fallback.ts';
import { type Events, phasesMachine } from '../../machines/signals/signal-control/phases.ts';
import {
  type Events as ArrivalsEvents,
  arrivalsMachine,
} from '../../machines/signals/vehicle-detection/arrivals.ts';
import type { FallbackCycle } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { Emitted, Fact } from '../../protocol/district/events/event.ts';
import type { ShowLampsRequest } from '../../protocol/district/events/requests.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { compileCopy } from '../../xstate-tools/compiler/compiled-copies.ts';
import { LampCommandChecker } from '../checks/lamp-command-checker.ts';
import { VirtualClock } from '../district/virtual-clock.ts';
import { formatTime, type LampChange } from './rules-oracle.ts';

type Unstamped<E> = E extends unknown ? Omit<E, 'at'> : never;
type NodeEvent = Unstamped<Events | ArrivalsEvents>;

/** In the order in which a node's bus delivers events. */
const [arrivals, fallback, phases] = [
  compileCopy(arrivalsMachine),
  compileCopy(fallbackMachine),
  compileCopy(phasesMachine),
];

const ROUNDING_MS = 50;
/** The number of late timers whose delays can add up in one lamp change. */
const LATE_TIMERS_MAX = 10;

interface NodeOptions {
  /** The plan in the node's store. */
  readonly plan?: Plan | null;
  readonly hasFallback?: boolean;
  /** The links to neighbours, whose forecasts the caller sends. */
  readonly links?: Link[];
  /** Replaces the stage controller, for example with a copy that has a planted fault. */
  readonly controller?: AnyStateMachine;
}

export class TestBench {
  readonly clock = new VirtualClock();
  readonly driver: Driver;
  readonly checker;
  readonly commands = new LampCommandChecker();
  readonly changes: LampChange[] = [];
  /** Refusals, alterations and reports of the driver, and exceptions of the machines. */
  readonly faults: string[] = [];
  /** The reason for every sequence that the driver refused, including the expected ones. */
  readonly refusals: string[] = [];
  /** The start and the control mode of every stage, as the controller reports them. */
  readonly stages: { readonly atMs: number; readonly stage: string; readonly mode: string }[] = [];
  /** The controller's reports of its stages and terminations. */
  readonly reports: { readonly atMs: number; readonly fact: Fact }[] = [];
  readonly #intersection: Intersection;
  readonly #lateMs: () => number;
  readonly #timers = new Map<string, ReturnType<VirtualClock['setTimeout']>>();
  /** The delay of the latest timer so far. */
  #lateMsMax = 0;
  #actors: AnyActor[] = [];
  /** The callbacks that wait while the node hangs. */
  #stalled: (() => void)[] | undefined;
  #isConnected = false;
  /** True from a hang until the node has taken up the driver's schedule. Refusals are expected. */
  #isOutdated = false;
  #incarnation = 0;
  #counter = 0;

  /** `lateMs` returns how late the next timer of the node or of the driver fires. */
  constructor(intersection: Intersection, lateMs: () => number = () => 0) {
    const { clock } = this;
    this.#intersection = intersection;
    this.#lateMs = () => {
      const ms = lateMs();
      this.#lateMsMax = Math.max(this.#lateMsMax, ms);
      return ms;
    };
    this.checker = createSafetyChecker([intersection]);
    this.driver = createDriver({
      intersection,
      clock: {
        now: clock.now,
        setTimeout: (fire, ms) => clock.setTimeout(fire, ms + this.#lateMs()),
        clearTimeout: clock.clearTimeout,
      },
      latch: memoryLatch(),
      show: (lamps, t, byOrder, byFallback) => {
        if (byFallback) this.commands.release();
        const altered = this.commands.check(
          lamps,
          t,
          ROUNDING_MS + LATE_TIMERS_MAX * this.#lateMsMax,
        );
        if (altered) this.#addFault(altered);
        this.checker.see({ t, intersection: intersection.id, lamps, byOrder });
        this.changes.push({ atMs: t, lamps });
        if (this.#isConnected) this.send({ type: 'lamps.shown', lamps });
      },
      report: (message) => this.#addFault(`driver report: ${message}`),
    });
  }

  advance(ms: number): void {
    this.clock.run(this.clock.now() + ms);
  }

  /** Queues an event for the running node, if there is one. */
  send(event: NodeEvent | Emitted): void {
    const actors = this.#actors;
    this.#setNodeTimeout(() => {
      if (actors !== this.#actors) return;
      const stamped = { ...event, at: this.clock.now() };
      for (const actor of actors) actor.send(stamped);
    }, 0);
  }

  #setNodeTimeout = (fire: () => void, delayMs: number) =>
    this.clock.setTimeout(() => (this.#stalled ? this.#stalled.push(fire) : fire()), delayMs);

  /** Suspends the node, whose connection to the driver stays open. */
  stallNode(): void {
    this.#stalled ??= [];
    this.#isOutdated = true;
  }

  resumeNode(): void {
    const waiting = this.#stalled ?? [];
    this.#stalled = undefined;
    for (const fire of waiting) fire();
  }

  stopNode(): void {
    this.driver.leave(this.#intersection.node ?? '', this.#incarnation);
    this.crashNode();
  }

  startNode(options: NodeOptions = {}): void {
    const { plan = null, hasFallback = false, links = [], controller = phases } = options;
    this.#incarnation += 1;
    const input = {
      id: 'n1',
      timing: lan(),
      intersection: this.#intersection,
      links,
      plan,
      isEnabled: hasFallback,
      fallbackCycle: hasFallback,
    };
    const clock = { setTimeout: this.#setNodeTimeout, clearTimeout: this.clock.clearTimeout };
    const machines: AnyStateMachine[] = [arrivals, ...(hasFallback ? [fallback] : []), controller];
    this.#actors = machines.map((machine) => {
      const actor = createActor(machine, { input, clock });
      actor.on('*', (event) => this.#handle(event as Emitted));
      actor.subscribe({ error: (error) => this.#addFault(`exception: ${String(error)}`) });
      return actor.start();
    });
    if (hasFallback) this.send({ type: 'description.checked', allowsGreen: true });
  }

  /** Returns the snapshot of the stage controller. */
  phases(): { value: unknown; context: unknown } | undefined {
    return this.#actors.at(-1)?.getSnapshot();
  }

  crashNode(): void {
    for (const actor of this.#actors) actor.stop();
    for (const timer of this.#timers.values()) this.clock.clearTimeout(timer);
    this.#actors = [];
    this.#stalled = undefined;
    this.#isOutdated = false;
    this.#isConnected = false;
    this.driver.handleDisconnect(this.#incarnation);
  }

  connect(): void {
    this.#isConnected = true;
    this.send({ type: 'lamps.shown', lamps: this.driver.lamps() });
    this.send({ type: 'lamps.ready', boundMs: 0 });
  }

  disconnect(): void {
    this.#isConnected = false;
    this.send({ type: 'lamps.lost', reason: 'connection closed' });
  }

  #handle(event: Emitted): void {
    if (event.type === 'phases.changed' || event.type === 'phases.terminated')
      this.reports.push({ atMs: this.clock.now(), fact: event });
    if (event.type === 'clock.wake') this.#setTimer(event.id, event.atMs);
    else if (event.type === 'lamps.show') this.#command(event);
    else if (event.type === 'fallback.requested') this.#setFallback(event.cycle);
    else if (event.type === 'lamps.scheduleRequested') this.#reportSchedule();
    else if (event.type === 'phases.changed') {
      this.stages.push({ atMs: this.clock.now(), stage: event.stage, mode: event.mode });
      this.send(event);
    } else if (/^(arrivals|lamps)\./.test(event.type)) this.send(event);
  }

  #setTimer(id: string, atMs: number): void {
    const { clock } = this;
    clock.clearTimeout(this.#timers.get(id));
    const delayMs = Math.max(0, atMs - clock.now()) + this.#lateMs();
    this.#timers.set(
      id,
      clock.setTimeout(() => this.send({ type: 'clock.due', id, atMs }), delayMs),
    );
  }

  #command({ flash, ...sequence }: ShowLampsRequest): void {
    if (!this.#isConnected) return;
    this.#counter += 1;
    const token = { incarnation: this.#incarnation, counter: this.#counter };
    const wasAllRed = this.#isAllRed();
    if (flash) this.commands.release();
    const { refused } = flash
      ? this.driver.flash('n1', { ...token, ...flash })
      : this.commands.offer(sequence.timelines, this.clock.now(), () =>
          this.driver.accept({ ...token, ...sequence }),
        );
    if (sequence.resumes) this.#isOutdated = false;
    if (refused === undefined) return;
    this.refusals.push(refused);
    // A start-up sequence can cross a start that was commanded before an outage. The node retries.
    const hasCrossed = this.phases()?.value === 'allRed' && wasAllRed && !this.#isAllRed();
    if (!hasCrossed && !this.#isOutdated) this.#addFault(`refused: ${refused}`);
    this.send({ type: 'lamps.refused', reason: refused });
  }

  #setFallback(cycle: FallbackCycle | undefined): void {
    if (!this.#isConnected) return;
    this.#counter += 1;
    const token = { incarnation: this.#incarnation, counter: this.#counter };
    const { refused } = this.driver.setFallback('n1', {
      ...token,
      ...(cycle && { cycle, continues: true }),
    });
    if (refused !== undefined) this.#addFault(`refused the fallback cycle: ${refused}`);
  }

  #reportSchedule(): void {
    const schedule = this.#isConnected ? this.driver.readSchedule() : undefined;
    this.send({ type: 'lamps.scheduleReported', ...(schedule && { schedule }) });
  }

  #isAllRed(): boolean {
    return Object.values(this.driver.lamps()).every((lamp) => lamp === 'red');
  }

  #addFault(text: string): void {
    this.faults.push(`${text} at ${formatTime(this.clock.now())}`);
  }
}
