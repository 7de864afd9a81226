/** Builds the XML of a network in which one traffic light controls the junctions A and B. */
import { buildProgram } from './network-sketch.ts';

export interface JoinedSketch {
  /** One entry per link index: the nodes `FROM AT TO`, and the direction, such as `W A B s`. */
  readonly links: readonly string[];
  /** Connections without a signal, in the same form. */
  readonly unsignalised?: readonly string[];
  /** Foes by link index: in `1>2`, link 1 yields to link 2; in `1-2`, neither yields. */
  readonly foes: readonly string[];
  readonly program: string;
  /** Further nodes, or other positions. */
  readonly nodes?: Readonly<Record<string, readonly [number, number]>>;
  /** Further attributes of the lane of an edge, such as `{ AB: 'allow="tram"' }`. */
  readonly lanes?: Readonly<Record<string, string>>;
  /** The distance of each lane from the centre line. Default: 1.6 m. */
  readonly offsetM?: number;
}

const NODES: NonNullable<JoinedSketch['nodes']> = {
  W: [-100, 0],
  A: [0, 0],
  B: [60, 0],
  E: [500, 0],
  N: [0, 100],
  S: [60, -100],
};
const JUNCTION_RADIUS_M = 7;

/**
 * A main street, and one side street at each junction. Each side street has a stage of its own, and
 * turns left into the street between the junctions.
 */
export const TWO_WAY: JoinedSketch = {
  links: ['W A B s', 'N A B l', 'B A W s', 'E B A s', 'S B A l', 'A B E s'],
  foes: ['1>0', '1>2', '4>3', '4>5'],
  program:
    '30 GrGGrG, 3 yryyry, 2 rrrrrr, 30 rGrrrG, 3 ryrrry, 2 rrrrrr, 30 rrGrGr, 3 rryryr, 2 rrrrrr',
};

/** A one-way street from A to B, with a crossing street at each junction. */
export const ONE_WAY: JoinedSketch = {
  links: ['W A B s', 'N A P s', 'A B E s', 'S B Q s'],
  nodes: { P: [0, -100], Q: [60, 100] },
  foes: ['1>0', '3>2'],
  program: '30 GrGr, 3 yryr, 2 rrrr, 30 rGrr, 3 ryrr, 2 rrrr, 30 rrrG, 3 rrry, 2 rrrr',
};

export const buildJoinedNetwork = (sketch: JoinedSketch): string => {
  const { links, unsignalised = [], foes, lanes = {}, offsetM = 1.6 } = sketch;
  const nodes = { ...NODES, ...sketch.nodes };
  const edges = new Map<string, string>();
  const addEdge = (from: string, to: string) => {
    const [[x0, y0], [x1, y1]] = [nodes[from] ?? [0, 0], nodes[to] ?? [0, 0]];
    const distanceM = Math.hypot(x1 - x0, y1 - y0);
    const [dx, dy] = [(x1 - x0) / distanceM, (y1 - y0) / distanceM];
    const shape = [JUNCTION_RADIUS_M, distanceM - JUNCTION_RADIUS_M]
      .map((atM) => `${x0 + atM * dx + offsetM * dy},${y0 + atM * dy - offsetM * dx}`)
      .join(' ');
    const [id, lengthM] = [from + to, distanceM - 2 * JUNCTION_RADIUS_M];
    const lane = `<lane id="${id}_0" speed="13.89" length="${lengthM}" shape="${shape}" ${lanes[id] ?? ''}/>`;
    edges.set(id, `<edge id="${id}" from="${from}" to="${to}">${lane}</edge>`);
    return id;
  };
  const movements = [...links, ...unsignalised].map((text, link) => {
    const [start = '', at = '', end = '', direction] = text.split(' ');
    const [from, to] = [addEdge(start, at), addEdge(at, end)];
    const signal = link < links.length ? `tl="light" linkIndex="${link}"` : '';
    const xml = `<connection from="${from}" to="${to}" fromLane="0" toLane="0" ${signal} dir="${direction}"/>`;
    return { link, from, at, xml };
  });
  const junctions = Object.entries(nodes).map(([id, [x, y]]) => {
    const local = movements.filter(({ at }) => at === id);
    const incoming = [...new Set(local.map(({ from }) => from))];
    const rows = incoming.flatMap((edge) => local.filter(({ from }) => from === edge));
    const requests = rows.map(({ link: a }, index) => {
      const toBits = (spell: (b: number) => string[]) =>
        rows
          .map(({ link: b }) => Number(spell(b).some((pair) => foes.includes(pair))))
          .reverse()
          .join('');
      const all = toBits((b) => [`${a}>${b}`, `${b}>${a}`, `${a}-${b}`, `${b}-${a}`]);
      return `<request index="${index}" response="${toBits((b) => [`${a}>${b}`])}" foes="${all}"/>`;
    });
    const incLanes = incoming.map((edge) => `${edge}_0`).join(' ');
    return `<junction id="${id}" type="priority" x="${x}" y="${y}" incLanes="${incLanes}">${requests.join('')}</junction>`;
  });
  const program = buildProgram('light', sketch.program);
  const body = [...edges.values(), program, ...junctions, ...movements.map(({ xml }) => xml)];
  return `<net>${body.join('\n')}</net>`;
};
