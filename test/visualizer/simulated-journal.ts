/** Journals of simulated cities, for tests of the journal model and the views. */

import type { JournalLine } from '../../protocol/journal/journal.ts';
import { type City, createCity } from '../../simulation/district/city.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { type DistrictView, emptyView } from '../../visualizer/model/district-view.ts';
import type { Opening } from '../../visualizer/model/snapshot.ts';

export interface SimulatedJournal {
  readonly city: City;
  readonly lines: readonly JournalLine[];
  readonly opening: Opening;
}

/** Runs a city of so many nodes; `plot` schedules faults before it starts. */
export const simulateJournal = async (
  nodes: number,
  untilMs: number,
  plot: (city: City) => void = () => {},
): Promise<SimulatedJournal> => {
  const lines: JournalLine[] = [];
  const city = createCity({ seed: 3, district: nodes, journal: (line) => lines.push(line) });
  city.start();
  plot(city);
  await city.run(untilMs);
  const { name, intersections, links } = city.district;
  return { city, lines, opening: { name, streets: { intersections, links } } };
};

/** The view at an instant, computed from the first line on, without keyframes. */
export const viewAt = ({ opening, lines }: SimulatedJournal, untilMs: number): DistrictView => {
  const district = emptyView(opening.name, opening.streets);
  for (const line of lines) if (line.t <= untilMs) applyLine(district, line);
  return district;
};
