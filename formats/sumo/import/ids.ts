/** Converts SUMO's ids to ids that a district file allows. */

const ID_CHARACTERS_MAX = 200;

export const sanitiseId = (id: string): string =>
  id
    .trim()
    .replaceAll(/[\s/\\\p{Cc}]+/gu, '_')
    .replace(/^(__proto__|\.\.?)$/, '_') || '_';

/** Returns unique ids without forbidden characters. SUMO's ids are kept wherever possible. */
export const toUniqueIds = (ids: readonly string[]): string[] => {
  const taken = new Set<string>();
  return ids.map((id) => {
    const truncated = sanitiseId(id).slice(0, ID_CHARACTERS_MAX);
    let candidate = truncated;
    for (let k = 2; taken.has(candidate); k++) {
      candidate = `${truncated.slice(0, ID_CHARACTERS_MAX - `${k}`.length - 1)}~${k}`;
    }
    taken.add(candidate);
    return candidate;
  });
};
