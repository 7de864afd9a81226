/**
 * NEMA ring-and-barrier timing, in steps of 0.1 s. Each ring serves its called phases in sequence,
 * and all rings cross a barrier together. Minimum green, pedestrian clearance, yellow and red
 * clearance are always timed in full, whatever the demand says.
 *
 * Without a call beyond the barrier, a ring returns to an earlier phase of its group while the
 * other ring stays green. Like a real controller without backup prevention, this can produce a
 * yellow trap. There is no gap reduction, added initial or conditional service.
 */
import * as codes from '../../../formats/event-log/event-codes.ts';
import { listDistinct, type PhaseTiming, toTenths } from './database.ts';

/** What detectors, system commands, coordination and preemption request in one step. */
export interface Demand {
  /** True if the phase has a serviceable vehicle or pedestrian call. */
  isCalled(phase: PhaseTiming): boolean;
  /** True if the phase has a serviceable pedestrian call. */
  isPedCalled(phase: PhaseTiming): boolean;
  mayEnterUncalled(phase: PhaseTiming): boolean;
  isExtended(phase: PhaseTiming): boolean;
  isHeld(phase: PhaseTiming, greenTenths: number): boolean;
  isForcedOff(phase: PhaseTiming, greenTenths: number): boolean;
  readonly isMaxInhibited: boolean;
  /** True if walk intervals end at once. */
  readonly isWalkCut: boolean;
  /** True if all greens end, even without a conflicting call. */
  readonly isStopping: boolean;
}

type Termination = typeof codes.GAP_OUT | typeof codes.MAX_OUT | typeof codes.FORCE_OFF;

export interface Ring {
  readonly number: number;
  readonly sequence: readonly PhaseTiming[];
  /** The phase that is on. Undefined while the ring rests in red. */
  phase: PhaseTiming | undefined;
  /** The phase that is committed to be next. */
  next: PhaseTiming | undefined;
  interval: 'green' | 'yellow' | 'redClear';
  pedInterval: 'walk' | 'pedClear' | 'dontWalk';
  /** Elapsed times. */
  intervalTenths: number;
  pedTenths: number;
  gapTenths: number;
  maxTenths: number;
  /** Why the green ended. Set during yellow and red clearance. */
  termination: Termination | undefined;
}

type Log = (code: number, parameter: number) => void;

export class Rings {
  readonly rings: readonly Ring[];
  readonly #phases: readonly PhaseTiming[];
  readonly #barriers: readonly number[];
  readonly #log: Log;
  #barrier: number;

  constructor(phases: readonly PhaseTiming[], log: Log) {
    this.#phases = phases;
    this.#log = log;
    this.#barriers = listDistinct(phases, 'barrier');
    this.#barrier = this.#barriers[0] ?? 1;
    this.rings = listDistinct(phases, 'ring').map((number) => ({
      number,
      sequence: phases.filter(({ ring }) => ring === number),
      phase: undefined,
      next: undefined,
      interval: 'redClear',
      pedInterval: 'dontWalk',
      intervalTenths: 0,
      pedTenths: 0,
      gapTenths: 0,
      maxTenths: 0,
      termination: undefined,
    }));
  }

  /** Returns the ring in which a phase is on. */
  ringOf(phase: number): Ring | undefined {
    return this.rings.find((ring) => ring.phase?.number === phase);
  }

  /** Switches all phases off at once, as a transfer to cabinet flash does. */
  abort(): void {
    for (const ring of this.rings) {
      if (ring.phase) this.#log(codes.PHASE_OFF, ring.phase.number);
      ring.phase = undefined;
      ring.next = undefined;
      ring.pedInterval = 'dontWalk';
      ring.termination = undefined;
    }
  }

  step(demand: Demand): void {
    for (const ring of this.rings) this.#time(ring, demand);
    const isCrossing = this.rings.some(({ phase }) => phase && phase.barrier !== this.#barrier);
    if (isCrossing) return;
    for (const ring of this.rings)
      if (!ring.phase && ring.next) this.#start(ring, ring.next, demand);
    const farBarrier = this.#findCalledBarrier(demand);
    const mustCross = farBarrier !== undefined || demand.isStopping;
    const endings = this.rings.map((ring) => this.#advance(ring, demand, mustCross));
    if (!mustCross || endings.includes('busy')) return;
    this.#barrier = farBarrier ?? this.#barrier;
    this.rings.forEach((ring, k) => {
      const ending = endings[k];
      if (typeof ending === 'number') this.#terminate(ring, ending);
      const group = this.#groupOf(ring);
      ring.next = group.find(demand.isCalled) ?? group.find(demand.mayEnterUncalled);
    });
  }

  #groupOf({ sequence }: Ring): PhaseTiming[] {
    return sequence.filter(({ barrier }) => barrier === this.#barrier);
  }

  /** Returns the next concurrency group, other than the current one, that has a call. */
  #findCalledBarrier(demand: Demand): number | undefined {
    const at = this.#barriers.indexOf(this.#barrier);
    return [...this.#barriers.slice(at + 1), ...this.#barriers.slice(0, at)].find((barrier) =>
      this.#phases.some((phase) => phase.barrier === barrier && demand.isCalled(phase)),
    );
  }

  /** Moves a ring within its group. Returns whether, and why, it is ready to cross the barrier. */
  #advance(ring: Ring, demand: Demand, mustCross: boolean): Termination | 'idle' | 'busy' {
    const { phase } = ring;
    const group = this.#groupOf(ring);
    if (!phase) {
      const called = group.find(demand.isCalled);
      if (called) this.#start(ring, called, demand);
      return called ? 'busy' : 'idle';
    }
    if (ring.interval !== 'green') return 'busy';
    const at = group.indexOf(phase);
    const earlier = mustCross ? [] : group.slice(0, at);
    const next = [...group.slice(at + 1), ...earlier].find(demand.isCalled);
    if (!next && !mustCross) {
      if (phase.recall !== 'maximum') ring.maxTenths = 0;
      // A pedestrian recall does not recycle the walk until a conflicting phase has been served.
      const mayRecycle = ring.pedInterval === 'dontWalk' && !phase.hasPedRecall;
      if (mayRecycle && demand.isPedCalled(phase)) this.#startWalk(ring, phase);
      return 'busy';
    }
    const termination = findTermination(ring, phase, demand);
    if (termination === undefined) return 'busy';
    if (!next) return termination;
    this.#terminate(ring, termination);
    ring.next = next;
    return 'busy';
  }

  #time(ring: Ring, demand: Demand): void {
    const { phase } = ring;
    if (!phase) return;
    ring.intervalTenths += 1;
    if (ring.interval === 'green') {
      ring.maxTenths += 1;
      ring.gapTenths = demand.isExtended(phase) ? 0 : ring.gapTenths + 1;
      this.#timePedestrians(ring, phase, demand);
    }
    if (ring.interval === 'yellow' && ring.intervalTenths >= toTenths(phase.yellowS)) {
      ring.interval = 'redClear';
      ring.intervalTenths = 0;
      this.#log(codes.YELLOW_END, phase.number);
      this.#log(codes.RED, phase.number);
    }
    if (ring.interval === 'redClear' && ring.intervalTenths >= toTenths(phase.redClearS)) {
      ring.phase = undefined;
      ring.termination = undefined;
      this.#log(codes.RED_CLEARANCE_END, phase.number);
      this.#log(codes.PHASE_OFF, phase.number);
    }
  }

  #timePedestrians(ring: Ring, phase: PhaseTiming, { isWalkCut, isCalled }: Demand): void {
    const isConflicting = (other: PhaseTiming) =>
      other !== phase && (other.ring === phase.ring || other.barrier !== phase.barrier);
    const isResting = phase.restsInWalk && !this.#phases.filter(isConflicting).some(isCalled);
    ring.pedTenths += 1;
    if (
      ring.pedInterval === 'walk' &&
      (isWalkCut || (!isResting && ring.pedTenths >= toTenths(phase.walkS)))
    ) {
      ring.pedInterval = 'pedClear';
      ring.pedTenths = 0;
      this.#log(codes.PEDESTRIAN_CLEARANCE, phase.number);
    }
    if (ring.pedInterval === 'pedClear' && ring.pedTenths >= toTenths(phase.pedClearS)) {
      ring.pedInterval = 'dontWalk';
      this.#log(codes.DONT_WALK, phase.number);
    }
  }

  #start(ring: Ring, phase: PhaseTiming, demand: Demand): void {
    const hasPedCall = demand.isPedCalled(phase);
    ring.phase = phase;
    ring.next = undefined;
    ring.interval = 'green';
    ring.intervalTenths = 0;
    ring.gapTenths = 0;
    ring.maxTenths = 0;
    this.#log(codes.PHASE_ON, phase.number);
    this.#log(codes.GREEN, phase.number);
    if (hasPedCall) this.#startWalk(ring, phase);
  }

  #startWalk(ring: Ring, phase: PhaseTiming): void {
    ring.pedInterval = 'walk';
    ring.pedTenths = 0;
    this.#log(codes.WALK, phase.number);
  }

  #terminate(ring: Ring, termination: Termination): void {
    if (!ring.phase) return;
    ring.interval = 'yellow';
    ring.intervalTenths = 0;
    ring.termination = termination;
    for (const code of [termination, codes.GREEN_END, codes.YELLOW]) {
      this.#log(code, ring.phase.number);
    }
  }
}

/** Returns why a green with a conflicting call may end now. A hold overrides a force-off. */
const findTermination = (
  { intervalTenths, pedInterval, gapTenths, maxTenths }: Ring,
  phase: PhaseTiming,
  demand: Demand,
): Termination | undefined => {
  if (intervalTenths < toTenths(phase.minGreenS) || pedInterval !== 'dontWalk') return undefined;
  if (demand.isHeld(phase, intervalTenths)) return undefined;
  if (demand.isForcedOff(phase, intervalTenths)) return codes.FORCE_OFF;
  if (gapTenths >= Math.max(1, toTenths(phase.passageS))) return codes.GAP_OUT;
  const isMaxed = maxTenths >= toTenths(phase.maxGreenS) && !demand.isMaxInhibited;
  return isMaxed ? codes.MAX_OUT : undefined;
};
