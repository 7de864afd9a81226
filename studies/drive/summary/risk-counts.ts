/**
 * What happened at the signals of a run, and the traffic that was exposed to it. The measures are
 * defined in docs/reference/study-results.md. No exposure depends on the control, so a control
 * cannot lower a rate by changing more often or by permitting more turns.
 */

/** In left-hand traffic, the turns are right turns. */
export interface RiskCounts {
  /** Vehicles that crossed a stop line, once for each stop line. */
  crossings: number;
  leftTurns: number;
  /** Left turns that entered without an arrow, and have a waiting place inside the junction. */
  permittedTurns: number;
  strandedTurns: number;
  caughtChanges: number;
  signalCollisions: number;
  otherCollisions: number;
  /** The through traffic among `crossings` on approaches of 40 mph or more. */
  fastCrossings: number;
  dilemmaDrivers: number;
  ambers: number;
  /** The measured time, multiplied by the number of approaches. */
  approachHours: number;
  arrivals: number;
  arrivalsOnGreen: number;
  splitFailures: number;
  /** The pedestrians at the crossings that only the programs state. SUMO counts its own. */
  pedestrianCalls: number;
  /** The time that all pedestrians together have waited at signals. */
  pedestrianWaitS: number;
  longestPedestrianWaitS: number;
}

export const createRiskCounts = (): RiskCounts => ({
  crossings: 0,
  leftTurns: 0,
  permittedTurns: 0,
  strandedTurns: 0,
  caughtChanges: 0,
  signalCollisions: 0,
  otherCollisions: 0,
  fastCrossings: 0,
  dilemmaDrivers: 0,
  ambers: 0,
  approachHours: 0,
  arrivals: 0,
  arrivalsOnGreen: 0,
  splitFailures: 0,
  pedestrianCalls: 0,
  pedestrianWaitS: 0,
  longestPedestrianWaitS: 0,
});

interface PedestrianFigures {
  /** SUMO's pedestrians. */
  readonly people: number;
  readonly riskCounts?: RiskCounts;
}

export const countPedestrians = ({ people, riskCounts }: PedestrianFigures): number =>
  people + (riskCounts?.pedestrianCalls ?? 0);

/** Returns undefined if a run has no pedestrians, or has not measured their waits. */
export const summarisePedestrianWaits = (run: PedestrianFigures) => {
  const [count, counts] = [countPedestrians(run), run.riskCounts];
  if (!counts || count === 0) return undefined;
  return { meanS: counts.pedestrianWaitS / count, longestS: counts.longestPedestrianWaitS };
};
