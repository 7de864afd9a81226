/**
 * Bisects a set of intersections so that the links across the cut have little coupling.
 *
 * Straight cuts tend to follow rivers, railways and parks, so the algorithm first tries many lines
 * in several directions and keeps the best few. It then refines each cut by moving intersections
 * across one at a time, highest gain first, and accepts moves that temporarily worsen the cut
 * (Fiduccia and Mattheyses, 1982).
 */

/**
 * An intersection in the coupling graph. `coupled` maps each neighbour's index to the edge weight.
 */
export interface Place {
  readonly position: readonly [x: number, y: number];
  readonly coupled: ReadonlyMap<number, number>;
}

/** Minimum and maximum number of vertices in the first half. */
interface Range {
  readonly least: number;
  readonly most: number;
}

const DIRECTIONS = 12;
const LINES_REFINED = 3;
/** A refinement pass ends after this many consecutive moves without improvement. */
const PATIENCE = 60;
const PASSES_MAX = 10;

/** Returns the two halves, each in the order of `members`. The result is deterministic. */
export const bisect = (
  places: readonly Place[],
  members: readonly number[],
  range: Range,
): readonly [number[], number[]] => {
  const lines = Array.from({ length: DIRECTIONS }, (_, k) =>
    bestLine(places, members, { ...range, angle: (Math.PI * k) / DIRECTIONS }),
  );
  const [best] = lines
    .sort((a, b) => a.cut - b.cut)
    .slice(0, LINES_REFINED)
    .map((line) => refined(places, members, { ...range, line }))
    .sort((a, b) => a.cut - b.cut);
  return [
    members.filter((place) => best?.first.has(place)),
    members.filter((place) => !best?.first.has(place)),
  ];
};

/** A bisection: the vertices of the first half, and the total coupling across the cut. */
interface Cut {
  readonly first: ReadonlySet<number>;
  readonly cut: number;
}

/** Finds the best straight cut perpendicular to a direction. */
const bestLine = (
  places: readonly Place[],
  members: readonly number[],
  { least, most, angle }: Range & { readonly angle: number },
): Cut => {
  const along = (place: number): number => {
    const [x, y] = places[place]?.position ?? [0, 0];
    return x * Math.cos(angle) + y * Math.sin(angle);
  };
  const inOrder = members
    .map((place) => ({ place, at: along(place) }))
    .sort((a, b) => a.at - b.at || a.place - b.place)
    .map(({ place }) => place);
  const within = new Set(members);
  const passed = new Set<number>();
  let cut = 0;
  let best = { count: least, cut: Number.POSITIVE_INFINITY };
  for (const place of inOrder.slice(0, most)) {
    for (const [near, coupling] of places[place]?.coupled ?? []) {
      if (within.has(near)) cut += passed.has(near) ? -coupling : coupling;
    }
    passed.add(place);
    if (passed.size >= least && cut < best.cut) best = { count: passed.size, cut };
  }
  return { first: new Set(inOrder.slice(0, best.count)), cut: best.cut };
};

const refined = (
  places: readonly Place[],
  members: readonly number[],
  { least, most, line }: Range & { readonly line: Cut },
): Cut => {
  const within = new Set(members);
  const first = new Set(line.first);
  /** Returns the reduction in cut weight if a vertex moves to the other half. */
  const gainOf = (place: number): number => {
    let gain = 0;
    for (const [near, coupling] of places[place]?.coupled ?? []) {
      if (within.has(near)) gain += first.has(near) === first.has(place) ? -coupling : coupling;
    }
    return gain;
  };
  const change = (place: number) => {
    if (!first.delete(place)) first.add(place);
  };
  let { cut } = line;
  for (let pass = 0; pass < PASSES_MAX; pass += 1) {
    const moved: number[] = [];
    const gains = new Map(members.map((place) => [place, gainOf(place)] as const));
    // Only vertices with an edge across the cut can gain. Interior vertices become candidates when
    // a neighbour moves.
    const open = new Set(members.filter((place) => isAtCut(places, place, { within, first })));
    let now = cut;
    let best = { cut, moves: 0 };
    while (open.size > 0 && moved.length - best.moves < PATIENCE) {
      const place = mostGaining(open, gains, {
        // Allow the size limits to be exceeded by one vertex between moves.
        canLeave: first.size > least - 1,
        canEnter: first.size < most + 1,
        first,
      });
      if (place === undefined) break;
      now -= gains.get(place) ?? 0;
      change(place);
      moved.push(place);
      open.delete(place);
      gains.delete(place);
      for (const near of places[place]?.coupled.keys() ?? []) {
        if (!gains.has(near)) continue;
        gains.set(near, gainOf(near));
        open.add(near);
      }
      const isAllowed = first.size >= least && first.size <= most;
      if (isAllowed && now < best.cut - 1e-9) best = { cut: now, moves: moved.length };
    }
    for (const place of moved.slice(best.moves)) change(place);
    if (best.moves === 0) break;
    cut = best.cut;
  }
  return { first, cut };
};

interface Halves {
  readonly within: ReadonlySet<number>;
  readonly first: ReadonlySet<number>;
}

const isAtCut = (places: readonly Place[], place: number, { within, first }: Halves): boolean => {
  for (const near of places[place]?.coupled.keys() ?? []) {
    if (within.has(near) && first.has(near) !== first.has(place)) return true;
  }
  return false;
};

interface Room {
  readonly canLeave: boolean;
  readonly canEnter: boolean;
  readonly first: ReadonlySet<number>;
}

const mostGaining = (
  open: ReadonlySet<number>,
  gains: ReadonlyMap<number, number>,
  { canLeave, canEnter, first }: Room,
): number | undefined => {
  let best: number | undefined;
  let most = Number.NEGATIVE_INFINITY;
  for (const place of open) {
    const gain = gains.get(place) ?? 0;
    if (!(first.has(place) ? canLeave : canEnter)) continue;
    if (gain > most || (gain === most && place < (best ?? 0))) [best, most] = [place, gain];
  }
  return best;
};
