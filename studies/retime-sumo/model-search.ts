/**
 * Proposes timings by a randomised local search on the queue model.
 *
 * One estimate tests a change at many lights at once: lights that are not neighbours change
 * together, and each is judged by the delay on its own approaches and on the way to the next
 * lights. The changes are kept only if the delay of the whole network falls too. The effort is
 * counted in estimates, not in time, so that a search can be repeated exactly.
 */
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Random } from '../../simulation/district/random.ts';
import { computeMean } from '../comparison/statistics.ts';
import { alignOffsets, findLightPairs, type LightPair } from './band-offsets.ts';
import type { ExistingLight } from './existing-lights.ts';
import type { OverloadGuard } from './overload-guard.ts';
import { estimatePedestrianDelays } from './pedestrian-delay.ts';
import type { ModelDelay, QueueModel } from './queue-model.ts';
import {
  type CycleRange,
  cycleOf,
  type LightTiming,
  moveGreen,
  scaleToCycle,
  shiftOffset,
  type Timing,
} from './timing.ts';
import { estimateWebsterDelay, listWebsterTimings, measureLaneFlows } from './webster-timing.ts';

export interface ModelSearchOptions {
  readonly model: QueueModel;
  readonly guard: OverloadGuard;
  readonly lights: readonly ExistingLight[];
  readonly cycles: CycleRange;
  /** The number of pedestrians in the scenario. */
  readonly people: number;
  readonly random: Random;
  /** Called before each estimate. It may reject, which ends the search. */
  readonly checkpoint: () => Promise<void>;
}

interface Estimated {
  readonly timing: Timing;
  readonly delay: Pick<ModelDelay, 'totalS' | 'byLightS'>;
}

/** The ratio between the common cycles that are tried as starting points. */
const CYCLE_RATIO = 1.17;
const STARTS_REFINED = 4;
/** The number of changes that one step tries at each light. */
const TRIALS = 5;
/** The number of steps in which each light takes part during a full refinement. */
const SWEEPS = 8;
/** Leaving the cycle of the neighbours must save this fraction of a light's delay. */
const CYCLE_GAIN_MIN = 0.03;
const GREEN_STEPS_S = [1, 1, 2, 2, 3, 5, 8];

export class ModelSearch {
  /** The lights that may be retimed and that have traffic. */
  readonly movable: readonly number[];
  readonly #options: ModelSearchOptions;
  readonly #pairs: readonly LightPair[];
  readonly #neighbours: readonly (readonly number[])[];

  constructor(options: ModelSearchOptions) {
    const { model, lights } = options;
    this.#options = options;
    const used = new Set(model.network.movements.map(({ light }) => light));
    this.movable = lights.flatMap((light, k) =>
      used.has(k) && light.adjustable.length > 0 ? [k] : [],
    );
    this.#pairs = findLightPairs(model.network);
    this.#neighbours = lights.map((_, k) =>
      this.#pairs.flatMap(({ lights: [a, b] }) => (a === k ? [b] : b === k ? [a] : [])),
    );
  }

  /**
   * Refines several starting points: Webster's greens with offsets from the bandwidth search at each
   * common cycle, Webster's own cycle at each light, and the existing timing. Returns the best
   * result, and an alternative with longer cycles if there is room, because the model omits
   * disturbances from which short cycles do not recover.
   */
  async findStarts(): Promise<Timing[]> {
    const starts: Estimated[] = [];
    for (const timing of this.#listStarts()) starts.push(await this.#estimate(timing));
    const screened: Estimated[] = [];
    for (const start of sortByDelay(starts).slice(0, STARTS_REFINED))
      screened.push(await this.#refine(start, { sweeps: SWEEPS / 4 }));
    const [first, ...others] = sortByDelay(screened) as [Estimated, ...Estimated[]];
    const best = await this.#refine(first, { sweeps: SWEEPS / 2 });
    const longerS = computeMean(this.#listCyclesS(best.timing)) * CYCLE_RATIO;
    if (longerS > this.#options.cycles.maxS)
      return [best.timing, (await this.#refine(others[0] ?? best, { sweeps: SWEEPS / 2 })).timing];
    return [best.timing, await this.rescale(best.timing, CYCLE_RATIO)];
  }

  async refine(timing: Timing): Promise<Timing> {
    return (await this.#refine(await this.#estimate(timing), { sweeps: SWEEPS })).timing;
  }

  /** Multiplies all cycles by a factor, and refines the greens and offsets for them. */
  async rescale(timing: Timing, factor: number): Promise<Timing> {
    const cyclesS = this.#listCyclesS(timing);
    const scaled = this.#change(timing, (light, one) => {
      const cycleS = cycleOf(one);
      // A double cycle is rounded like its half, so that the two stay in step.
      const parts = cyclesS.includes(cycleS / 2) ? 2 : 1;
      return this.#scale(light, one, parts * Math.round((cycleS / parts) * factor));
    });
    const starts = [await this.#estimate(scaled), await this.#estimate(this.#align(scaled))];
    return (
      await this.#refine(sortByDelay(starts)[0] as Estimated, {
        sweeps: SWEEPS / 2,
        keepsCycles: true,
      })
    ).timing;
  }

  /** Changes the greens of some lights at random, to find what the model's errors hide. */
  perturb(timing: Timing): Timing {
    const changed = this.#drawGroup().slice(0, Math.ceil(this.movable.length / 4));
    return timing.map((one, k) => (changed.includes(k) ? this.#drawGreens(k, one) : one));
  }

  #listCyclesS(timing: Timing): number[] {
    return this.movable.map((k) => cycleOf(timing[k] as LightTiming));
  }

  #listStarts(): Timing[] {
    const { model, lights, cycles } = this.#options;
    const existing = lights.map((light) => light.existing);
    const tables = new Map(
      this.movable.map((k) => {
        const light = lights[k] as ExistingLight;
        const lanes = measureLaneFlows(model, k, light);
        const rows = listWebsterTimings(light, lanes, cycles.maxS)
          .filter((timing) => cycleOf(timing) >= cycles.minS)
          .map((timing) => ({ timing, delay: estimateWebsterDelay(lanes, timing.durationsS) }));
        return [k, rows];
      }),
    );
    const rowsOf = (light: number) => tables.get(light) ?? [];
    const starts = [
      this.#change(existing, (k, one) => this.#scale(k, one, Math.round(cycleOf(one)))),
      this.#change(existing, (k) => rowsOf(k).reduce((a, b) => (b.delay < a.delay ? b : a)).timing),
    ];
    for (let exactS = cycles.maxS; exactS >= cycles.minS; exactS /= CYCLE_RATIO) {
      // An even cycle has a half cycle.
      const cycleS = Math.min(cycles.maxS, 2 * Math.round(exactS / 2));
      const common = this.#change(
        existing,
        (k, one) => rowsOf(k).find(({ timing }) => cycleOf(timing) >= cycleS)?.timing ?? one,
      );
      starts.push(this.#align(common));
    }
    return [...new Map(starts.map((timing) => [JSON.stringify(timing), timing])).values()];
  }

  async #refine(
    start: Estimated,
    { sweeps, keepsCycles = false }: { sweeps: number; keepsCycles?: boolean },
  ): Promise<Estimated> {
    let best = start;
    for (let sweep = 0; sweep < sweeps; sweep += 1) {
      for (let waiting = this.movable; waiting.length > 0;) {
        const group = this.#drawGroup(waiting);
        best = await this.#step(
          best,
          group,
          (light, timing) =>
            (!keepsCycles && this.#drawCycle(light, timing)) ||
            this.#drawOffsetOrGreens(light, timing),
        );
        waiting = waiting.filter((light) => !group.includes(light));
      }
      for (let k = 0; k < TRIALS && this.#pairs.length > 0; k += 1) {
        const shifted = await this.#estimate(this.#shiftRegion(best.timing));
        if (shifted.delay.totalS < best.delay.totalS) best = shifted;
      }
    }
    return best;
  }

  /** Tries several changes at each light of a group, and combines the best one of each light. */
  async #step(
    base: Estimated,
    group: readonly number[],
    draw: (light: number, timing: Timing) => LightTiming,
  ): Promise<Estimated> {
    const trials: Estimated[] = [];
    for (let k = 0; k < TRIALS; k += 1) {
      const timing = base.timing.map((one, light) =>
        group.includes(light) ? draw(light, base.timing) : one,
      );
      trials.push(await this.#estimate(timing));
    }
    const combined = base.timing.map((one, light) => {
      if (!group.includes(light)) return one;
      const costOf = ({ timing, delay }: Estimated) =>
        (delay.byLightS[light] ?? 0) *
        (this.#isInStep(light, base.timing) && !this.#isInStep(light, timing)
          ? 1 + CYCLE_GAIN_MIN
          : 1);
      return trials.reduce((a, b) => (costOf(b) < costOf(a) ? b : a), base).timing[light] ?? one;
    });
    const isNew = group.length > 1 && combined.some((one, light) => one !== base.timing[light]);
    if (isNew) trials.push(await this.#estimate(combined));
    return sortByDelay([base, ...trials])[0] as Estimated;
  }

  /** True if a light has the cycle of a neighbour, or half or double that cycle. */
  #isInStep(light: number, timing: Timing): boolean {
    const cycleAt = (k: number) => cycleOf(timing[k] as LightTiming);
    return (this.#neighbours[light] ?? []).some((other) =>
      [0.5, 1, 2].includes(cycleAt(other) / cycleAt(light)),
    );
  }

  /** Draws lights of which no two are neighbours. */
  #drawGroup(from = this.movable): number[] {
    const group: number[] = [];
    for (const light of this.#options.random.shuffle(from))
      if (!this.#neighbours[light]?.some((other) => group.includes(other))) group.push(light);
    return group;
  }

  /** Sometimes returns another cycle: a slightly different one, or one in step with a neighbour. */
  #drawCycle(light: number, timing: Timing): LightTiming | undefined {
    const { random } = this.#options;
    const one = timing[light] as LightTiming;
    const cycleS = cycleOf(one);
    const neighbours = this.#neighbours[light] ?? [];
    const isInStep = this.#isInStep(light, timing);
    if (!random.chance(isInStep ? 0.12 : 0.35)) return undefined;
    if (neighbours.length === 0 || random.chance(isInStep ? 0.3 : 0.6))
      return this.#scale(light, one, Math.round(cycleS * (1 + this.#drawSigned(0.03, 0.25))));
    const otherS = cycleOf(timing[random.pick(neighbours)] as LightTiming);
    const targetS = random.pick([otherS, otherS / 2, otherS * 2].filter((s) => s !== cycleS));
    const scaled = this.#scale(light, one, Math.round(targetS));
    return cycleOf(scaled) === targetS ? shiftOffset(scaled, random.below(targetS)) : undefined;
  }

  #drawOffsetOrGreens(light: number, timing: Timing): LightTiming {
    const one = timing[light] as LightTiming;
    return this.#isInStep(light, timing) && this.#options.random.chance(0.4)
      ? shiftOffset(one, this.#drawShiftS(cycleOf(one)))
      : this.#drawGreens(light, one);
  }

  #drawGreens(light: number, timing: LightTiming): LightTiming {
    const { random, lights } = this.#options;
    const limits = lights[light] as ExistingLight;
    const isIsolated = this.#neighbours[light]?.length === 0;
    const byS = random.pick(GREEN_STEPS_S);
    const [to = 0, ...others] = random.shuffle(limits.adjustable);
    for (const from of others) {
      const moved = moveGreen(limits, timing, { from, to, byS });
      // The phases between the two move. Half of the time, the other phases move instead.
      if (moved)
        return isIsolated || random.chance(0.5)
          ? moved
          : shiftOffset(moved, from < to ? byS : -byS);
    }
    // No other phase has time to spare.
    const [other] = others;
    return (
      (other !== undefined && moveGreen(limits, timing, { from: to, to: other, byS })) || timing
    );
  }

  /** Shifts the offsets of connected lights together, which keeps the green waves among them. */
  #shiftRegion(timing: Timing): Timing {
    const { random } = this.#options;
    const [inside, outside] = random.shuffle(random.pick(this.#pairs).lights) as [number, number];
    const size = 2 + random.below(this.movable.length);
    const region = new Set([inside]);
    for (const light of region) {
      for (const other of this.#neighbours[light] ?? [])
        if (other !== outside && region.size < size) region.add(other);
    }
    const byS = this.#drawShiftS(cycleOf(timing[inside] as LightTiming));
    return this.#change(timing, (light, one) => (region.has(light) ? shiftOffset(one, byS) : one));
  }

  #drawShiftS(cycleS: number): number {
    const { random } = this.#options;
    return Math.round(this.#drawSigned(1, random.chance(0.35) ? cycleS / 2 : 6));
  }

  #drawSigned(min: number, max: number): number {
    const { random } = this.#options;
    return random.between(min, max) * random.pick([-1, 1]);
  }

  #scale(light: number, timing: LightTiming, cycleS: number): LightTiming {
    const { lights, cycles } = this.#options;
    const allowedS = Math.max(cycles.minS, Math.min(cycles.maxS, cycleS));
    return scaleToCycle(lights[light] as ExistingLight, timing, allowedS);
  }

  /** Applies a change to every movable light. */
  #change(timing: Timing, change: (light: number, timing: LightTiming) => LightTiming): Timing {
    return timing.map((one, light) => (this.movable.includes(light) ? change(light, one) : one));
  }

  #align(timing: Timing): Timing {
    const { lights } = this.#options;
    return alignOffsets(timing, { lights, movable: this.movable, pairs: this.#pairs });
  }

  async #estimate(timing: Timing): Promise<Estimated> {
    await this.#options.checkpoint();
    const { model, guard, lights, people } = this.#options;
    const { totalS, byLightS } = model.estimate(timing);
    const waitsS = estimatePedestrianDelays(lights, timing, people);
    const penaltiesS = guard.computePenaltiesS(timing);
    const delay = {
      totalS: totalS + sumOf(waitsS) + sumOf(penaltiesS),
      byLightS: byLightS.map((s, k) => s + (waitsS[k] ?? 0) + (penaltiesS[k] ?? 0)),
    };
    return { timing, delay };
  }
}

const sortByDelay = (estimates: readonly Estimated[]): Estimated[] =>
  estimates.toSorted((a, b) => a.delay.totalS - b.delay.totalS);
