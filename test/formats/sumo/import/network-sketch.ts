/** Builds the XML of a network with one traffic light from a short description. */

export interface NetworkSketch {
  /** One entry per link index: `FROM>TO DIRECTION [JUNCTION]`, such as `W>N l` or `W>E s A`. */
  readonly links: readonly string[];
  /** Foes by link index: in `1>2`, link 1 yields to link 2; in `1-2`, neither yields. */
  readonly foes?: readonly string[];
  /** The phases, such as `20 Gr, 3 yr`. */
  readonly program: string;
  readonly isLeftHand?: boolean;
  /** If true, the links into an arm end on one edge, each in a lane of its own. */
  readonly sharesExits?: boolean;
  /** Length of the approach from the west. */
  readonly westM?: number;
}

const ENDS: Readonly<Record<string, string>> = { N: '0,100', E: '100,0', S: '0,-100', W: '-100,0' };

export const buildProgram = (light: string, program: string): string => {
  const phases = program.split(', ').map((phase) => {
    const [seconds, state] = phase.split(' ');
    return `<phase duration="${seconds}" state="${state}"/>`;
  });
  return `<tlLogic id="${light}" type="static" programID="a" offset="0">${phases.join('')}</tlLogic>`;
};

export const buildNetwork = (sketch: NetworkSketch): string => {
  const { foes = [], isLeftHand = false, westM = 100 } = sketch;
  const edges = new Map<string, string>();
  const addEdge = (id: string, lengthM: number, shape: string, laneCount = 1) => {
    const lanes = Array.from(
      { length: laneCount },
      (_, k) => `<lane id="${id}_${k}" speed="13.89" length="${lengthM}" shape="${shape}"/>`,
    );
    edges.set(id, `<edge id="${id}">${lanes.join('')}</edge>`);
    return id;
  };
  const links = sketch.links.map((text, link) => {
    const [start = '', end = '', direction, junction = 'C'] = text.split(/[> ]/);
    const from = addEdge(
      `${start}-in-${junction}`,
      start === 'W' ? westM : 100,
      `${ENDS[start]} 0,0`,
    );
    // Each link has an exit lane of its own, so that only `foes` makes two links foes.
    const [exit, toLane] = sketch.sharesExits ? [`${end}-out`, link] : [`${end}-out-${link}`, 0];
    const to = addEdge(exit, 100, `0,0 ${ENDS[end]}`, toLane + 1);
    const xml = `<connection from="${from}" to="${to}" fromLane="0" toLane="${toLane}" tl="light" linkIndex="${link}" dir="${direction}"/>`;
    return { link, from, junction, xml };
  });
  const junctions = [...new Set(links.map(({ junction }) => junction))].map((id) => {
    const local = links.filter(({ junction }) => junction === id);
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
    const lanes = incoming.map((edge) => `${edge}_0`).join(' ');
    return `<junction id="${id}" type="traffic_light" x="0" y="0" incLanes="${lanes}">${requests.join('')}</junction>`;
  });
  const program = buildProgram('light', sketch.program);
  const body = [...edges.values(), program, ...junctions, ...links.map(({ xml }) => xml)];
  return `<net lefthand="${isLeftHand}">${body.join('\n')}</net>`;
};
