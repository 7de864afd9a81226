/**
 * The controller unit: turns inputs and system commands into demand for the rings, derives the
 * overlaps, and logs events. Flash overrides preemption, which overrides manual control, which
 * overrides system commands and coordination.
 */
import * as codes from '../../../formats/event-log/event-codes.ts';
import { Coordinator } from './coordinator.ts';
import { type ControllerDatabase, type PhaseTiming, toTenths } from './database.ts';
import { type Demand, Rings } from './rings.ts';
import { SystemControl } from './system-control.ts';

export type Colour = 'red' | 'yellow' | 'green';

/** Values of `systemPatternControl` and `coordPatternStatus`. */
export const FREE_PATTERN = 254;
const FLASH_PATTERN = 255;
/** Values of `unitFlashStatus`. */
export const FLASH_STATUS = { notFlash: 2, automatic: 3, localManual: 4 };
const RED_AFTER_FLASH_TENTHS = 60;
const PREEMPT_DWELL_MIN_TENTHS = 50;

const OVERLAP_CODES = { green: 61, yellow: 63, redClear: 64, off: 65 };
/** The Indiana codes for the start and end of each system command. */
const COMMAND_CODES = [
  ['hold', 41, 42],
  ['omit', 46, 47],
  ['pedOmit', 48, 49],
] as const;

export class Unit {
  readonly database: ControllerDatabase;
  readonly rings: Rings;
  readonly system: SystemControl;
  /** The physical inputs of the cabinet. */
  readonly inputs = {
    vehicles: new Set<number>(),
    failedDetectors: new Set<number>(),
    buttons: new Set<number>(),
    preempts: new Set<number>(),
    isFlash: false,
    isManual: false,
  };
  nowTenths = 0;
  flashStatus = FLASH_STATUS.notFlash;
  calledPattern = 0;
  coordinator: Coordinator | undefined;
  preempt: { readonly number: number; dwellSince: number | undefined } | undefined;
  readonly #log: (code: number, parameter: number) => void;
  readonly #pedCalls = new Set<number>();
  readonly #overlaps: (keyof typeof OVERLAP_CODES)[];
  /** The conditions whose start has been logged, keyed by event code and parameter. */
  readonly #logged = new Set<number>();
  /** The time for which each vehicle detector has been active. */
  #activeTenths: number[] = [];
  #redUntil = 0;

  constructor(database: ControllerDatabase, log: (code: number, parameter: number) => void) {
    this.database = database;
    this.system = new SystemControl(database);
    this.#overlaps = database.overlaps.map(() => 'off');
    this.#log = log;
    this.rings = new Rings(database.phases, (code, phase) => {
      if (code === codes.WALK) this.#pedCalls.delete(phase);
      if (code === codes.GREEN_END) this.system.put('forceOff', phase, false);
      log(code, phase);
    });
  }

  step(): void {
    this.nowTenths += 1;
    this.system.step();
    this.#activeTenths = this.database.vehicleDetectors.map((_, k) =>
      this.isDetectorActive(k + 1) ? (this.#activeTenths[k] ?? 0) + 1 : 0,
    );
    this.#registerPedCalls();
    this.#selectPattern();
    this.#updateFlash();
    const isFlashing = this.flashStatus !== FLASH_STATUS.notFlash;
    if (!isFlashing && this.nowTenths >= this.#redUntil) this.rings.step(this.#createDemand());
    this.#updatePreempt();
    this.#updateOverlaps();
    this.#logConditions();
  }

  phaseColour(phase: number): Colour {
    const interval = this.rings.ringOf(phase)?.interval;
    return interval === 'green' || interval === 'yellow' ? interval : 'red';
  }

  /** Walk is green, pedestrian clearance is yellow, and don't walk is red. */
  pedestrianColour(phase: number): Colour {
    const interval = this.rings.ringOf(phase)?.pedInterval ?? 'dontWalk';
    return ({ walk: 'green', pedClear: 'yellow', dontWalk: 'red' } as const)[interval];
  }

  overlapColour(overlap: number): Colour {
    const state = this.#overlaps[overlap - 1];
    return state === 'green' || state === 'yellow' ? state : 'red';
  }

  isDetectorActive(detector: number): boolean {
    return this.inputs.vehicles.has(detector) || this.system.has('vehicleActuation', detector);
  }

  isButtonActive(button: number): boolean {
    return this.inputs.buttons.has(button) || this.system.has('pedActuation', button);
  }

  isPreemptCalled(preempt: number): boolean {
    return this.inputs.preempts.has(preempt) || this.system.has('preempt', preempt);
  }

  hasVehicleCall(phase: PhaseTiming): boolean {
    if (this.phaseColour(phase.number) === 'green') return false;
    return (
      phase.recall !== 'none' ||
      this.coordinator?.isCoordinated(phase) === true ||
      this.system.has('vehicleCall', phase.number) ||
      this.#isOccupied(phase)
    );
  }

  hasPedCall({ number, walkS, hasPedRecall }: PhaseTiming): boolean {
    const isRecalled = hasPedRecall && this.phaseColour(number) !== 'green';
    return walkS > 0 && (isRecalled || this.#pedCalls.has(number));
  }

  /** A failed detector places a constant call. */
  #isOccupied({ number }: PhaseTiming): boolean {
    return this.database.vehicleDetectors.some((phase, k) => {
      if (phase !== number) return false;
      const { isCountOnly, delayS = 0 } = this.database.detectorSettings?.[k + 1] ?? {};
      const isDelayed =
        (this.#activeTenths[k] ?? 0) < toTenths(delayS) && this.phaseColour(number) !== 'green';
      const isActuated = this.isDetectorActive(k + 1) && !isDelayed;
      return !isCountOnly && (isActuated || this.inputs.failedDetectors.has(k + 1));
    });
  }

  #registerPedCalls(): void {
    const { phases, pedestrianDetectors } = this.database;
    for (const { number, walkS } of phases) {
      const isPressed =
        this.system.has('pedCall', number) ||
        pedestrianDetectors.some((phase, k) => phase === number && this.isButtonActive(k + 1));
      const isServed = walkS === 0 || this.pedestrianColour(number) === 'green';
      if (!isPressed || isServed || this.#pedCalls.has(number)) continue;
      this.#pedCalls.add(number);
      this.#log(codes.PEDESTRIAN_CALL, number);
    }
  }

  /** An unknown pattern, or one that could never serve a phase, results in free operation. */
  #selectPattern(): void {
    const { patterns, localPattern, phases } = this.database;
    const called = this.system.pattern || localPattern;
    if (called === this.calledPattern) return;
    this.calledPattern = called;
    const pattern = patterns.find(({ number }) => number === called);
    const coordinator = pattern && new Coordinator(pattern, phases);
    const before = this.coordinator;
    this.coordinator = phases.every((one) => coordinator?.canServe(one)) ? coordinator : undefined;
    if (before || this.coordinator) {
      this.#log(codes.PATTERN_CHANGE, this.coordinator?.pattern.number ?? FREE_PATTERN);
    }
  }

  #updateFlash(): void {
    const isAllRed = this.rings.rings.every(({ phase, next }) => !phase && !next);
    const isAutomatic = this.system.pattern === FLASH_PATTERN && isAllRed && !this.preempt;
    const commanded = isAutomatic ? FLASH_STATUS.automatic : FLASH_STATUS.notFlash;
    const status = this.inputs.isFlash ? FLASH_STATUS.localManual : commanded;
    if (status === this.flashStatus) return;
    this.flashStatus = status;
    this.rings.abort();
    this.#redUntil = this.nowTenths + RED_AFTER_FLASH_TENTHS;
    this.#log(codes.FLASH_CHANGE, status);
  }

  #updatePreempt(): void {
    const { preempt, nowTenths } = this;
    const called = this.database.preempts.findIndex((_, k) => this.isPreemptCalled(k + 1)) + 1;
    if (!preempt) {
      if (called === 0 || this.inputs.isFlash) return;
      this.preempt = { number: called, dwellSince: undefined };
      this.#log(codes.PREEMPT_ENTRY, called);
      return;
    }
    const dwell = this.database.preempts[preempt.number - 1] ?? [];
    if (preempt.dwellSince === undefined && dwell.every((p) => this.phaseColour(p) === 'green')) {
      preempt.dwellSince = nowTenths;
      this.#log(codes.PREEMPT_DWELL, preempt.number);
    }
    const hasDwelt = nowTenths - (preempt.dwellSince ?? nowTenths) >= PREEMPT_DWELL_MIN_TENTHS;
    const isOverridden = this.inputs.isFlash || (called > 0 && called < preempt.number);
    if (!isOverridden && (called === preempt.number || !hasDwelt)) return;
    this.preempt = undefined;
    this.#log(codes.PREEMPT_EXIT, preempt.number);
    this.#updatePreempt();
  }

  #createDemand(): Demand {
    if (this.preempt) return demandOnly(this.database.preempts[this.preempt.number - 1] ?? []);
    if (this.system.pattern === FLASH_PATTERN) return { ...demandOnly([]), isStopping: true };
    const { system, coordinator, nowTenths } = this;
    const isServiceable = (phase: PhaseTiming) =>
      !system.has('omit', phase.number) && (coordinator?.isPermitted(phase, nowTenths) ?? true);
    const isPedCalled = (phase: PhaseTiming) =>
      this.hasPedCall(phase) && !system.has('pedOmit', phase.number);
    const isPastForceOff = (phase: PhaseTiming, greenTenths: number) =>
      coordinator?.isForcedOff(phase, greenTenths, nowTenths) ?? false;
    return {
      isCalled: (phase) =>
        (this.hasVehicleCall(phase) || isPedCalled(phase)) && isServiceable(phase),
      isPedCalled,
      mayEnterUncalled: (phase) => phase.isDualEntry && isServiceable(phase),
      isExtended: (phase) => phase.recall === 'maximum' || this.#isOccupied(phase),
      isHeld: (phase, greenTenths) =>
        this.inputs.isManual ||
        system.has('hold', phase.number) ||
        (coordinator?.isCoordinated(phase) === true && !isPastForceOff(phase, greenTenths)),
      isForcedOff: (phase, greenTenths) =>
        system.has('forceOff', phase.number) || isPastForceOff(phase, greenTenths),
      isMaxInhibited: coordinator?.pattern.isMaxInhibited ?? false,
      isWalkCut: false,
      isStopping: false,
    };
  }

  /** The `normal` overlap type: green also between two included phases. */
  #updateOverlaps(): void {
    const { rings } = this.rings;
    this.database.overlaps.forEach((included, k) => {
      const intervals = included.map((phase) => this.rings.ringOf(phase)?.interval);
      const isNext = rings.some(({ next }) => next && included.includes(next.number));
      const timed = (['green', 'yellow', 'redClear'] as const).find((i) => intervals.includes(i));
      const state = this.#overlaps[k] === 'green' && isNext ? 'green' : (timed ?? 'off');
      if (state !== this.#overlaps[k]) this.#log(OVERLAP_CODES[state], k + 1);
      this.#overlaps[k] = state;
    });
  }

  #logConditions(): void {
    const { phases, vehicleDetectors, pedestrianDetectors, preempts } = this.database;
    for (let n = 1; n <= vehicleDetectors.length; n += 1) {
      this.#logEdge(this.isDetectorActive(n), codes.DETECTOR_ON, codes.DETECTOR_OFF, n);
    }
    for (let n = 1; n <= pedestrianDetectors.length; n += 1) {
      const isActive = this.isButtonActive(n);
      this.#logEdge(isActive, codes.PEDESTRIAN_DETECTOR_ON, codes.PEDESTRIAN_DETECTOR_OFF, n);
    }
    for (let n = 1; n <= preempts.length; n += 1) {
      this.#logEdge(this.isPreemptCalled(n), codes.PREEMPT_CALL, codes.PREEMPT_END, n);
    }
    for (const phase of phases) {
      const { number } = phase;
      this.#logEdge(this.hasVehicleCall(phase), codes.PHASE_CALL, codes.PHASE_CALL_END, number);
      for (const [name, on, off] of COMMAND_CODES) {
        this.#logEdge(this.system.has(name, number), on, off, number);
      }
    }
  }

  #logEdge(isOn: boolean, onCode: number, offCode: number, parameter: number): void {
    const key = onCode * 256 + parameter;
    if (isOn === this.#logged.has(key)) return;
    if (isOn) this.#logged.add(key);
    else this.#logged.delete(key);
    this.#log(isOn ? onCode : offCode, parameter);
  }
}

/** Serves and holds some phases, and ends all others as early as their timing allows. */
const demandOnly = (phases: readonly number[]): Demand => {
  const isWanted = ({ number }: PhaseTiming) => phases.includes(number);
  return {
    isCalled: isWanted,
    isPedCalled: () => false,
    mayEnterUncalled: () => false,
    isExtended: () => false,
    isHeld: isWanted,
    isForcedOff: () => true,
    isMaxInhibited: false,
    isWalkCut: true,
    isStopping: false,
  };
};
