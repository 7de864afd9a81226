/** Formats the hazards that a district file does not accept. */
import { formatProblemPath, type Problem } from '../assert.ts';
import type { Hazard } from './hazards.ts';
import type { District } from './resolved-district.ts';

/** Turns problems with paths from the root of the file into lines that name their place. */
export type ListProblems = (problems: readonly Problem[]) => string[];

const listPaths: ListProblems = (problems) =>
  problems.map(({ path, message }) => `  ${formatProblemPath(path)}: ${message}`);

interface HazardPlace {
  readonly id: string;
  readonly district: Pick<District, 'intersections'>;
  /** Adds the positions in the file. Default: only paths are shown. */
  readonly list?: ListProblems | undefined;
}

/** Returns one line for each hazard of an intersection, with its place and its remedy. */
export const listHazards = (
  hazards: readonly Hazard[],
  { id, district, list = listPaths }: HazardPlace,
): string[] => {
  const index = district.intersections.findIndex((one) => one.id === id);
  const root = index < 0 ? [] : ['intersections', index];
  return list(hazards.map(({ path, message }) => ({ path: [...root, ...path], message })));
};

/** Returns the message that refuses an intersection, or undefined if there is no hazard. */
export const describeHazards = (
  hazards: readonly Hazard[],
  place: HazardPlace,
): string | undefined =>
  hazards.length === 0
    ? undefined
    : [
        `${place.id} may not switch real lamps until its file corrects or accepts the following:`,
        ...listHazards(hazards, place),
      ].join('\n');
