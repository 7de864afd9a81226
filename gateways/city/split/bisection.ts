/**
 * Bisects a set of intersections so that the links across the cut have a low total coupling index
 * (benefit from coordination).
 * Straight cuts tend to follow rivers, railways and parks, so the algorithm first tries many lines
 * in several directions and keeps the best few. It then refines each cut by moving intersections
 * across one at a time, highest gain first, and accepts moves that temporarily worsen the cut
 * (Fiduccia and Mattheyses, 1982).
 */

/**
 * An intersection as a vertex of the graph to partition. `coupled` maps each neighbour's index to
 * the edge weight.
 */
export interface Vertex {
  readonly position: readonly [x: number, y: number];
  readonly coupled: ReadonlyMap<number, number>;
}

/** Minimum and maximum number of vertices in the first half. */
interface SizeRange {
  readonly least: number;
  readonly most: number;
}

const DIRECTIONS = 12;
const LINES_REFINED = 3;
/** A refinement pass ends after this many consecutive moves without improvement. */
const STALLED_MOVES_MAX = 60;
const PASSES_MAX = 10;

/**
 * Splits the intersections in `members` into two halves, each of which keeps the input order. The
 * result is deterministic.
 */
export const bisect = (
  vertices: readonly Vertex[],
  members: readonly number[],
  range: SizeRange,
): readonly [number[], number[]] => {
  const lines = Array.from({ length: DIRECTIONS }, (_, k) =>
    findBestLine(vertices, members, { ...range, angle: (Math.PI * k) / DIRECTIONS }),
  );
  const [best] = lines
    .sort((a, b) => a.cut - b.cut)
    .slice(0, LINES_REFINED)
    .map((line) => refineCut(vertices, members, { ...range, line }))
    .sort((a, b) => a.cut - b.cut);
  return [
    members.filter((vertex) => best?.first.has(vertex)),
    members.filter((vertex) => !best?.first.has(vertex)),
  ];
};

/**
 * The result of a graph bisection: the vertices of the first half, and the total weight of the cut
 * edges.
 */
interface Cut {
  readonly first: ReadonlySet<number>;
  readonly cut: number;
}

/** Finds the best straight cut perpendicular to a direction. */
const findBestLine = (
  vertices: readonly Vertex[],
  members: readonly number[],
  { least, most, angle }: SizeRange & { readonly angle: number },
): Cut => {
  const project = (vertex: number): number => {
    const [x, y] = vertices[vertex]?.position ?? [0, 0];
    return x * Math.cos(angle) + y * Math.sin(angle);
  };
  const sorted = members
    .map((vertex) => ({ place: vertex, at: project(vertex) }))
    .sort((a, b) => a.at - b.at || a.place - b.place)
    .map(({ place: vertex }) => vertex);
  const within = new Set(members);
  const passed = new Set<number>();
  let cut = 0;
  let best = { count: least, cut: Number.POSITIVE_INFINITY };
  for (const vertex of sorted.slice(0, most)) {
    for (const [neighbour, coupling] of vertices[vertex]?.coupled ?? []) {
      if (within.has(neighbour)) cut += passed.has(neighbour) ? -coupling : coupling;
    }
    passed.add(vertex);
    if (passed.size >= least && cut < best.cut) best = { count: passed.size, cut };
  }
  return { first: new Set(sorted.slice(0, best.count)), cut: best.cut };
};

const refineCut = (
  vertices: readonly Vertex[],
  members: readonly number[],
  { least, most, line }: SizeRange & { readonly line: Cut },
): Cut => {
  const within = new Set(members);
  const first = new Set(line.first);
  /** Returns the reduction in cut weight if a vertex moves to the other half. */
  const computeGain = (vertex: number): number => {
    let gain = 0;
    for (const [neighbour, coupling] of vertices[vertex]?.coupled ?? []) {
      if (within.has(neighbour))
        gain += first.has(neighbour) === first.has(vertex) ? -coupling : coupling;
    }
    return gain;
  };
  const flip = (vertex: number) => {
    if (!first.delete(vertex)) first.add(vertex);
  };
  let { cut } = line;
  for (let pass = 0; pass < PASSES_MAX; pass += 1) {
    const moved: number[] = [];
    const gains = new Map(members.map((vertex) => [vertex, computeGain(vertex)] as const));
    // Only moving a vertex with an edge across the cut can reduce the cut weight. Interior vertices
    // become candidates when a neighbour moves.
    const candidates = new Set(
      members.filter((vertex) => isOnBoundary(vertices, vertex, { within, first })),
    );
    let currentCut = cut;
    let best = { cut, moves: 0 };
    while (candidates.size > 0 && moved.length - best.moves < STALLED_MOVES_MAX) {
      const vertex = findBestMove(candidates, gains, {
        // During refinement, a half may temporarily violate its size limits by one vertex.
        canLeave: first.size > least - 1,
        canEnter: first.size < most + 1,
        first,
      });
      if (vertex === undefined) break;
      currentCut -= gains.get(vertex) ?? 0;
      flip(vertex);
      moved.push(vertex);
      candidates.delete(vertex);
      gains.delete(vertex);
      for (const neighbour of vertices[vertex]?.coupled.keys() ?? []) {
        if (!gains.has(neighbour)) continue;
        gains.set(neighbour, computeGain(neighbour));
        candidates.add(neighbour);
      }
      const isAllowed = first.size >= least && first.size <= most;
      if (isAllowed && currentCut < best.cut - 1e-9)
        best = { cut: currentCut, moves: moved.length };
    }
    for (const vertex of moved.slice(best.moves)) flip(vertex);
    if (best.moves === 0) break;
    cut = best.cut;
  }
  return { first, cut };
};

interface Halves {
  readonly within: ReadonlySet<number>;
  readonly first: ReadonlySet<number>;
}

const isOnBoundary = (
  vertices: readonly Vertex[],
  vertex: number,
  { within, first }: Halves,
): boolean => {
  for (const neighbour of vertices[vertex]?.coupled.keys() ?? []) {
    if (within.has(neighbour) && first.has(neighbour) !== first.has(vertex)) return true;
  }
  return false;
};

interface MoveConstraints {
  readonly canLeave: boolean;
  readonly canEnter: boolean;
  readonly first: ReadonlySet<number>;
}

const findBestMove = (
  candidates: ReadonlySet<number>,
  gains: ReadonlyMap<number, number>,
  { canLeave, canEnter, first }: MoveConstraints,
): number | undefined => {
  let best: number | undefined;
  let bestGain = Number.NEGATIVE_INFINITY;
  for (const vertex of candidates) {
    const gain = gains.get(vertex) ?? 0;
    if (!(first.has(vertex) ? canLeave : canEnter)) continue;
    if (gain > bestGain || (gain === bestGain && vertex < (best ?? 0)))
      [best, bestGain] = [vertex, gain];
  }
  return best;
};
