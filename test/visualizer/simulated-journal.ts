/** Generates simulation journals for tests of the journal model and the views. */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createSimulation, type Simulation } from '../../simulation/district/simulation.ts';
import { applyNextLine } from '../../visualizer/model/apply-line.ts';
import type { DistrictView } from '../../visualizer/model/district-view.ts';
import { type JournalSnapshot, restoreView } from '../../visualizer/model/snapshot.ts';

export interface SimulatedJournal {
  readonly city: Simulation;
  readonly lines: readonly JournalLine[];
  readonly opening: JournalSnapshot;
}

/**
 * Simulates a district with the given number of nodes. `scheduleFaults` is called before time
 * advances.
 */
export const simulateJournal = async (
  nodes: number,
  untilMs: number,
  scheduleFaults: (city: Simulation) => void = () => {},
  { seedPeers = false } = {},
): Promise<SimulatedJournal> => {
  const lines: JournalLine[] = [];
  const city = createSimulation({
    seed: 3,
    district: nodes,
    seedPeers,
    journal: (line) => lines.push(line),
  });
  city.start();
  scheduleFaults(city);
  await city.run(untilMs);
  const { name, intersections, links } = city.district;
  return { city, lines, opening: { name, streets: { intersections, links } } };
};

/**
 * Computes the displayed state at a given time by applying all journal lines from the start,
 * without using state snapshots (keyframes).
 */
export const viewAt = ({ opening, lines }: SimulatedJournal, untilMs: number): DistrictView => {
  const district = restoreView(opening);
  for (const line of lines) if (line.t <= untilMs) applyNextLine(district, line);
  return district;
};
