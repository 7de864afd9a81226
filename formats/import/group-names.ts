/** Naming rules for signal groups, shared by the SUMO and Synchro importers. */

/** The eight compass points, clockwise from north. */
export const COMPASS = ['N', 'NE', 'E', 'SE', 'S', 'SW', 'W', 'NW'] as const;

/** Makes names unique by appending a number to each name that occurs more than once. */
export const numberDuplicates = (names: readonly string[]): string[] =>
  names.map((name, k) => {
    const earlier = names.slice(0, k).filter((other) => other === name).length;
    return names.indexOf(name, k + 1) < 0 && earlier === 0 ? name : `${name}${earlier + 1}`;
  });
