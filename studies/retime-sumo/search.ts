/**
 * Searches for a better timing with few SUMO runs. In each round, the queue model is calibrated on
 * the runs so far and proposes two candidates, and SUMO decides whether one of them takes the lead.
 * Candidates are compared on the same seed, and on further seeds if the result is close.
 *
 * Rejected alternative: the search of `machines/signals/timing-search`, on the flows of one run. On
 * cologne1, cologne3 and ingolstadt7, it lowered the delay by 0, 7 and 17 %, and 30 runs of this search
 * by 10, 17 and 31 % (SUMO 1.15, seeds 1 to 5, the same minimum greens).
 */

import { SumoError } from '../../formats/sumo/io/error.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import { createRandom } from '../../simulation/district/random.ts';
import type { Period } from '../comparison/short-period.ts';
import { computeMean } from '../comparison/statistics.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { calibrate, measureMovementDelays, type Observation } from './calibration.ts';
import type { ExistingLight } from './existing-lights.ts';
import type { MeasuredTrip } from './measured-trips.ts';
import { ModelSearch } from './model-search.ts';
import { OverloadGuard } from './overload-guard.ts';
import { measureDemand, runPlain, runWithTrips } from './plain-run.ts';
import { QueueModel } from './queue-model.ts';
import { buildQueueNetwork } from './queue-network.ts';
import { formatRetimedPrograms } from './retimed-programs.ts';
import { BudgetExhausted, type RunBudget } from './run-budget.ts';
import type { CycleRange, LightTiming, Timing } from './timing.ts';
import { scoreRun } from './verdict.ts';

export interface SearchOptions {
  readonly scenario: SumoScenario;
  readonly lights: readonly ExistingLight[];
  readonly cycles: CycleRange;
  /** The lights whose existing programs break a user's limit, and so must change at any cost. */
  readonly forced: readonly number[];
  /** Every candidate runs on the first seed. The others decide close results. */
  readonly seeds: readonly [number, ...number[]];
  readonly teleportS: number;
  readonly budget: RunBudget;
  readonly demand: Period;
  /** The end of the warm-up. */
  readonly measuredFromS: number | undefined;
  /** The run of the existing programs on the first seed. */
  readonly existingRun: { readonly results: RunFigures; readonly trips: readonly MeasuredTrip[] };
  /** Called with the mean delay on the first seed whenever a candidate takes the lead. */
  readonly onLeader: (meanDelayS: number) => void;
}

export interface SearchResult {
  /** The best timing that overloads nothing, unless the existing timing is clearly better. */
  readonly best: Timing | undefined;
  /** True if a candidate with less delay than the existing timing overloaded a movement. */
  readonly hasRejectedGain: boolean;
  readonly guard: OverloadGuard;
}

interface Proposal {
  readonly timing: Timing;
  /** The actuated lights that keep their program. Their timing only stands in for it in the model. */
  readonly actuated: readonly number[];
}

interface Candidate extends Proposal, Observation {
  readonly meanDelayS: number;
  readonly isOverloaded: boolean;
  /** The delay of every movement, including those that the calibration ignores. */
  readonly measuredS: Observation['delaysS'];
  /** The scores on the search seeds, in their order. */
  readonly scores: number[];
}

/** A challenger whose score differs by less than these fractions is run on further seeds. */
const CLEAR_GAIN = 0.04;
const CLEAR_LOSS = 0.015;
/** Later gains are small, and may only fit the first seed, so they always need further seeds. */
const EARLY_CANDIDATES = 6;
/** The search has converged after this many rounds without a new leader. */
const IDLE_ROUNDS_MAX = 18;
/** The demand is measured separately if more than this fraction of the vehicles never departed. */
const BACKLOG_MAX = 0.02;
const CALIBRATION_RUNS = 3;
/** Time for the last vehicles to arrive, in a scenario without an end. */
const RUN_OUT_S = 300;

/** Returns undefined if the budget ended before the search began. */
export const searchTiming = async (options: SearchOptions): Promise<SearchResult | undefined> => {
  let search: Search | undefined;
  try {
    await options.budget.checkpoint();
    search = new Search(options, await buildModel(options));
    await search.run();
  } catch (error) {
    if (!(error instanceof BudgetExhausted)) throw error;
  }
  return search;
};

const buildModel = async (options: SearchOptions): Promise<QueueModel> => {
  const { scenario, lights, existingRun, budget, seeds, teleportS } = options;
  const { vehicles, waitingOutside } = existingRun.results;
  let { trips } = existingRun;
  // SUMO reports no route for a vehicle that never departed.
  if (Math.max(waitingOutside, vehicles - trips.length) > BACKLOG_MAX * vehicles) {
    const demand = await budget
      .run((signal) => measureDemand(scenario, { seed: seeds[0], teleportS, signal }))
      .catch((error) => {
        // The mesoscopic model rejects some scenarios.
        if (error instanceof SumoError) return [];
        throw error;
      });
    if (demand.length > trips.length) trips = demand;
  }
  const network = buildQueueNetwork(
    scenario.roads,
    lights.map(({ id }) => id),
    trips.map((trip) => ({
      ...trip,
      vehicleClass: scenario.fleet?.classOf(trip.type) ?? 'passenger',
    })),
  );
  const lastS = trips.reduce((s, trip) => Math.max(s, trip.exitsS.at(-1) ?? trip.departS), 0);
  const beginS = Math.max(scenario.beginS, trips[0]?.departS ?? 0);
  return new QueueModel(network, lights, { beginS, endS: scenario.endS ?? lastS + RUN_OUT_S });
};

class Search implements SearchResult {
  readonly guard: OverloadGuard;
  readonly #options: SearchOptions;
  readonly #model: QueueModel;
  readonly #random = createRandom(1, 'retime');
  readonly #proposer: ModelSearch;
  readonly #existing: Candidate;
  readonly #tried: Candidate[] = [];
  #leader: Candidate | undefined;

  constructor(options: SearchOptions, model: QueueModel) {
    const { lights, cycles, budget, existingRun } = options;
    const { checkpoint } = budget;
    this.#options = options;
    this.#model = model;
    this.guard = new OverloadGuard(model, lights, options.demand, existingRun.trips);
    this.#proposer = new ModelSearch({
      guard: this.guard,
      model,
      lights,
      cycles,
      people: existingRun.results.people,
      random: this.#random,
      checkpoint,
    });
    const actuated = lights.flatMap(({ program }, k) => (program.type === 'static' ? [] : [k]));
    this.#existing = this.#observe(
      { timing: lights.map(({ existing }) => existing), actuated },
      existingRun,
    );
  }

  get best(): Timing | undefined {
    const leader = this.#leader;
    if (!leader) return undefined;
    const isPromising = !leader.isOverloaded && compareScores(leader, this.#existing) < CLEAR_LOSS;
    return isPromising || this.#options.forced.length > 0 ? this.#resolve(leader) : undefined;
  }

  get hasRejectedGain(): boolean {
    return this.#tried.some((one) => one.isOverloaded && compareScores(one, this.#existing) < 0);
  }

  async run(): Promise<void> {
    if (this.#proposer.movable.length === 0) return;
    for (let round = 0, idle = 0; idle < IDLE_ROUNDS_MAX; round += 1) {
      const leader = this.#leader;
      this.#model.drawSample(this.#random.next);
      const recent = [this.#existing, ...this.#tried].slice(-CALIBRATION_RUNS);
      const observations = [...new Set([...recent, leader ?? this.#existing])];
      await calibrate(this.#model, observations, this.#options.budget.checkpoint);
      await this.#race(leader ? await this.#propose(leader, round) : await this.#proposeStarts());
      idle = this.#leader === leader ? idle + 1 : 0;
    }
  }

  async #proposeStarts(): Promise<Proposal[]> {
    const starts = await this.#proposer.findStarts();
    const proposals = starts.map((timing): Proposal => ({ timing, actuated: [] }));
    const { actuated } = this.#existing;
    const kinds = new Set(this.#proposer.movable.map((light) => actuated.includes(light)));
    // Fixed times often lose against actuated control, so one candidate changes only the others.
    return kinds.size > 1
      ? proposals.slice(0, 1).flatMap((one) => [one, { ...one, actuated }])
      : proposals;
  }

  /** Returns a refinement of the leader, and a larger change whose kind depends on the round. */
  async #propose(leader: Candidate, round: number): Promise<Proposal[]> {
    const proposer = this.#proposer;
    const { timing, actuated } = leader;
    const refined = { timing: await proposer.refine(timing), actuated };
    const factor = 1 + this.#random.between(0.06, 0.2);
    const changes = [
      () => proposer.rescale(timing, factor),
      () => proposer.rescale(timing, 1 / factor),
      async () => (await proposer.findStarts())[0] ?? timing,
      async () => proposer.perturb(timing),
      async () => proposer.perturb(timing),
    ];
    const mixed = this.#selectActuated(leader);
    if (round % 2 === 1 && !this.#wasTried(mixed)) return [mixed, refined];
    const change = changes[(round - 1) % changes.length] as (typeof changes)[number];
    return [refined, { timing: await change(), actuated }];
  }

  /** Proposes fixed times for those actuated lights that had less delay with them in some run. */
  #selectActuated({ timing }: Candidate): Proposal {
    const { movements } = this.#model.network;
    const delayAt = (light: number, { measuredS }: Candidate) =>
      sumOf(movements.map((m) => (m.light === light ? m.vehicles * (measuredS[m.index] ?? 0) : 0)));
    const findBest = (light: number) =>
      [this.#existing, ...this.#tried].reduce((a, b) =>
        delayAt(light, b) < delayAt(light, a) ? b : a,
      );
    const { actuated } = this.#existing;
    return {
      timing: timing.map((one, k) => {
        const best = actuated.includes(k) ? findBest(k) : undefined;
        return best && !best.actuated.includes(k) ? (best.timing[k] ?? one) : one;
      }),
      actuated: actuated.filter((k) => findBest(k).actuated.includes(k)),
    };
  }

  async #race(proposals: readonly Proposal[]): Promise<void> {
    const { scenario, seeds, budget } = this.#options;
    const fresh = [...new Map(proposals.map((one) => [this.#format(one), one])).values()].filter(
      (proposal) => !this.#wasTried(proposal),
    );
    const runs = await budget.runBatch(
      fresh.map((proposal) => async (signal: AbortSignal) => {
        const run = await runWithTrips(scenario, this.#configure(proposal, seeds[0], signal));
        return { proposal, run };
      }),
    );
    const candidates = runs.map(({ proposal, run }) => this.#observe(proposal, run));
    this.#tried.push(...candidates);
    const [challenger] = candidates.toSorted(
      (a, b) => Number(a.isOverloaded) - Number(b.isOverloaded) || compareScores(a, b),
    );
    if (!challenger) return;
    const leader = this.#leader;
    // An overloaded leader cannot be the result, so no runs are spent on comparing with it.
    if (leader?.isOverloaded === false) {
      if (challenger.isOverloaded) return;
      const change = compareScores(challenger, leader);
      const isClearGain = change < -CLEAR_GAIN && this.#tried.length <= EARLY_CANDIDATES;
      if (!isClearGain && change < CLEAR_LOSS) await this.#runOtherSeeds(challenger, leader);
      if (compareScores(challenger, leader) >= 0) return;
    }
    this.#leader = challenger;
    this.#options.onLeader(challenger.meanDelayS);
  }

  async #runOtherSeeds(...candidates: readonly Candidate[]): Promise<void> {
    const { scenario, seeds, budget, existingRun } = this.#options;
    const missing = seeds.flatMap((seed, k) =>
      candidates.filter(({ scores }) => scores.length <= k).map((one) => ({ one, seed })),
    );
    const results = await budget.runBatch(
      missing.map(
        ({ one, seed }) =>
          (signal: AbortSignal) =>
            runPlain(scenario, this.#configure(one, seed, signal)),
      ),
    );
    for (const [k, run] of results.entries())
      missing[k]?.one.scores.push(scoreRun(run, existingRun.results));
  }

  #observe(proposal: Proposal, { results, trips }: SearchOptions['existingRun']): Candidate {
    const { network, period } = this.#model;
    const measuredS = measureMovementDelays(network, trips, period.endS);
    // The model cannot reproduce the delay at an actuated light.
    const delaysS = network.movements.map(({ light, index }) => {
      const { adjustable, program } = this.#options.lights[light] as ExistingLight;
      const isActuated = adjustable.length === 0 && program.type !== 'static';
      return isActuated || proposal.actuated.includes(light) ? undefined : measuredS[index];
    });
    const scores = [scoreRun(results, this.#options.existingRun.results)];
    const isOverloaded = this.guard.checkRun(this.#resolve(proposal), trips);
    return {
      ...proposal,
      isOverloaded,
      measuredS,
      delaysS,
      scores,
      meanDelayS: results.meanDelayS,
    };
  }

  #configure(proposal: Proposal, seed: number, signal: AbortSignal) {
    const { teleportS, measuredFromS } = this.#options;
    return { seed, signal, teleportS, measuredFromS, programs: this.#format(proposal) };
  }

  #wasTried(proposal: Proposal): boolean {
    const programs = this.#format(proposal);
    return [this.#existing, ...this.#tried].some((other) => this.#format(other) === programs);
  }

  #format(proposal: Proposal): string {
    const { scenario, lights } = this.#options;
    return formatRetimedPrograms(scenario.roads, lights, this.#resolve(proposal));
  }

  #resolve({ timing, actuated }: Proposal): Timing {
    const { lights, forced } = this.#options;
    return lights.map(({ existing }, k) =>
      actuated.includes(k) && !forced.includes(k) ? existing : (timing[k] as LightTiming),
    );
  }
}

/** Returns the relative difference between two candidates, on the seeds that both have run on. */
const compareScores = (a: Candidate, b: Candidate): number => {
  const count = Math.min(a.scores.length, b.scores.length);
  const [first, second] = [a, b].map(({ scores }) => computeMean(scores.slice(0, count)));
  return second ? (first ?? 0) / second - 1 : (first ?? 0);
};
