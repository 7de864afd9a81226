/** Short lists of cycles and intersections, for the text and the report of a retiming. */
import { cycleOf, type LightTiming } from './timing.ts';

/** The number of intersections or cycles that a line of the text lists. */
const NAMES_MAX = 4;

export const listCycles = (timings: readonly LightTiming[]): string => {
  const cyclesS = [...new Set(timings.map(cycleOf))].sort((a, b) => a - b);
  return cyclesS.length > NAMES_MAX ? `${cyclesS[0]} to ${cyclesS.at(-1)}` : cyclesS.join(', ');
};

export const groupByMessage = (notes: readonly { location: string; message: string }[]): string[] =>
  [...new Set(notes.map(({ message }) => message))].map((message) => {
    const names = notes.filter((note) => note.message === message).map((note) => note.location);
    return `${names.length > NAMES_MAX ? `${names.length} intersections` : names.join(', ')}: ${message}`;
  });
