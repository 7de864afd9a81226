/**
 * The force-off points and permissive periods of a coordination pattern. Coordinated phases stay
 * green until their force-off point, so the controller reaches its offset by dwelling in them.
 */
import { listDistinct, type Pattern, type PhaseTiming, toTenths } from './database.ts';

export class Coordinator {
  readonly pattern: Pattern;
  readonly #cycleTenths: number;
  /** In system time, modulo the cycle. */
  readonly #forceOffs = new Map<number, number>();
  /** The first force-off point of a coordinated phase, which opens all permissive periods. */
  readonly #yieldPoint: number;

  constructor(pattern: Pattern, phases: readonly PhaseTiming[]) {
    this.pattern = pattern;
    this.#cycleTenths = toTenths(pattern.cycleS);
    const splits = layOutSplits(pattern, phases);
    const coordinated = splits.filter(({ phase }) => this.isCoordinated(phase));
    const shift = toTenths(pattern.offsetS) - Math.min(...coordinated.map(({ start }) => start));
    for (const { phase, forceOff } of splits) this.#forceOffs.set(phase.number, forceOff + shift);
    this.#yieldPoint = Math.min(...coordinated.map(({ forceOff }) => forceOff)) + shift;
  }

  isCoordinated({ number }: PhaseTiming): boolean {
    return this.pattern.coordinatedPhases.includes(number);
  }

  /** True if the minimum green of a phase still fits before its force-off point. */
  isPermitted(phase: PhaseTiming, now: number): boolean {
    if (this.isCoordinated(phase)) return true;
    const forceOff = this.#forceOffs.get(phase.number) ?? 0;
    const left = this.wrap(forceOff - now);
    return left >= toTenths(phase.minGreenS) && left <= this.wrap(forceOff - this.#yieldPoint);
  }

  /** False if the minimum green of a phase cannot fit after the force-off of the one before it. */
  canServe(phase: PhaseTiming): boolean {
    const fits = (this.pattern.splitsS[phase.number] ?? 0) >= phase.minGreenS;
    return this.isCoordinated(phase) || (fits && this.isPermitted(phase, this.#yieldPoint));
  }

  /** True if the force-off point has passed since the green started. */
  isForcedOff(phase: PhaseTiming, greenTenths: number, now: number): boolean {
    return greenTenths >= this.wrap(now - (this.#forceOffs.get(phase.number) ?? 0));
  }

  wrap(tenths: number): number {
    return ((tenths % this.#cycleTenths) + this.#cycleTenths) % this.#cycleTenths;
  }
}

const layOutSplits = ({ splitsS }: Pattern, phases: readonly PhaseTiming[]) => {
  let barrierStart = 0;
  return listDistinct(phases, 'barrier').flatMap((barrier) => {
    const ringEnds = new Map<number, number>();
    const splits = phases
      .filter((phase) => phase.barrier === barrier)
      .map((phase) => {
        const start = ringEnds.get(phase.ring) ?? barrierStart;
        const end = start + toTenths(splitsS[phase.number] ?? 0);
        ringEnds.set(phase.ring, end);
        return { phase, start, forceOff: end - toTenths(phase.yellowS + phase.redClearS) };
      });
    barrierStart = Math.max(...ringEnds.values());
    return splits;
  });
};
