/** Follows left turns through their junction, and counts those that are stranded or caught there. */
import type { ScenarioStep } from '../simulator/running-scenario.ts';
import type { RiskCounts } from '../summary/risk-counts.ts';
import type { SignalChange, SignalHistory } from './signal-history.ts';
import type { SignalLayout, Turn } from './signal-layout.ts';

interface Passage {
  readonly turn: Turn;
  readonly isPermitted: boolean;
  isStranded: boolean;
  isCaught: boolean;
}

export class TurnMeter {
  readonly #turns: SignalLayout['turns'];
  readonly #history: SignalHistory;
  #passages = new Map<string, Passage>();

  constructor({ turns }: SignalLayout, history: SignalHistory) {
    this.#turns = turns;
    this.#history = history;
  }

  observe({ vehicles }: ScenarioStep, changes: readonly SignalChange[], counts: RiskCounts): void {
    const passages = new Map<string, Passage>();
    const catchingLights = new Set<string>();
    for (const [id, { lane }] of vehicles) {
      const turn = this.#turns.get(lane);
      if (!turn) continue;
      const known = this.#passages.get(id);
      // A vehicle may change to the other lane of a double turn inside the junction.
      const isSame = known?.turn.signal.approach === turn.signal.approach;
      const passage = known && isSame ? known : this.#enter(turn, counts);
      passages.set(id, passage);
      if (!passage.isPermitted) continue;
      if (!passage.isStranded && lane === turn.waitingLane && this.#isStopped(turn)) {
        passage.isStranded = true;
        counts.strandedTurns += 1;
      }
      if (!passage.isCaught && this.#meetsGreen(turn, changes)) {
        passage.isCaught = true;
        catchingLights.add(turn.signal.light);
      }
    }
    counts.caughtChanges += catchingLights.size;
    this.#passages = passages;
  }

  #enter(turn: Turn, counts: RiskCounts): Passage {
    const isPermitted =
      turn.waitingLane !== undefined && this.#history.stateOf(turn.signal) !== 'G';
    counts.leftTurns += 1;
    if (isPermitted) counts.permittedTurns += 1;
    return { turn, isPermitted, isStranded: false, isCaught: false };
  }

  /** A red that allows the turn after a stop strands nobody. */
  #isStopped({ signal }: Turn): boolean {
    return this.#history.isRedSettled(signal) && this.#history.stateOf(signal) !== 's';
  }

  #meetsGreen({ signal: own, crossSignals }: Turn, changes: readonly SignalChange[]): boolean {
    return (
      this.#history.colourOf(own) !== 'green' &&
      changes.some(({ signal, to }) => to === 'green' && crossSignals.includes(signal))
    );
  }
}
