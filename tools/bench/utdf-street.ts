/** Generates the UTDF file of a street with any number of eight-phase signals, all at offset 0. */

/** Signal k is node k. The far ends of its cross street are nodes 1000 + k and 2000 + k. */
export const generateUtdfStreet = (count: number): string => {
  const ids = Array.from({ length: count }, (_, k) => k + 1);
  const table = (
    title: string,
    columns: string,
    rowsOf: (id: number) => Record<string, unknown>,
  ) => [
    `[${title}]`,
    `RECORDNAME,INTID,${columns}`,
    ...ids.flatMap((id) =>
      Object.entries(rowsOf(id)).map(([record, cells]) => `${record},${id},${cells}`),
    ),
  ];
  return [
    '[Network]\nRECORDNAME,DATA\nUTDFVERSION,8\nMetric,0\n[Nodes]\nINTID,TYPE,X,Y',
    ...ids.map((id) => `${id},0,${positionFt(id)},0`),
    ...table('Links', 'NB,SB,EB,WB', describeLinks),
    ...table('Lanes', 'NBL,NBT,NBR,SBL,SBT,SBR,EBL,EBT,EBR,WBL,WBT,WBR', describeLanes),
    ...table('Timeplans', 'DATA', () => SETTINGS),
    ...table('Phases', 'D1,D2,D3,D4,D5,D6,D7,D8', () => PHASES),
    '',
  ].join('\n');
};

const positionFt = (id: number) => 1300 * id + 90 * ((id * id) % 7);
const neighboursOf = (id: number) => [1000 + id, 2000 + id, id - 1 || 3000, id + 1];

const describeLinks = (id: number) => ({
  'Up ID': neighboursOf(id),
  Lanes: '2,2,3,3',
  Name: `Avenue ${id},Avenue ${id},Main Street,Main Street`,
  Distance: [800, 800, positionFt(id) - positionFt(id - 1), positionFt(id + 1) - positionFt(id)],
  Speed: '30,30,35,35',
});

const describeLanes = (id: number) => {
  const [south, north, west, east] = neighboursOf(id);
  const crossVph = 100 + 40 * (id % 5);
  const everywhere = (value: number) => Array.from({ length: 12 }, () => value);
  return {
    'Dest Node': [west, north, east, east, south, west, north, east, south, south, west, north],
    Lanes: '1,1,0,1,1,0,1,2,0,1,2,0',
    Shared: '0,2,,0,2,,0,2,,0,2,',
    Phase1: '3,8,,7,4,,5,2,,1,6,',
    PermPhase1: '8,,,4,,,2,,,6,,',
    'Allow RTOR': everywhere(1),
    IdealFlow: everywhere(1900),
    Volume: [60, crossVph, 50, 70, crossVph, 60, 80, 900, 40, 60, 600, 60],
    PHF: everywhere(0.92),
    HeavyVehicles: everywhere(2),
  };
};

const SETTINGS = {
  'Control Type': 3,
  'Cycle Length': 120,
  'Lock Timings': 0,
  'Referenced To': 0,
  'Reference Phase': 206,
  Offset: 0,
};

const PHASES = {
  BRP: '111,112,211,212,121,122,221,222',
  MinGreen: '5,10,5,8,5,10,5,8',
  MaxGreen: '16,44.5,11,29.5,16,44.5,11,29.5',
  VehExt: '2,2,2,2,2,2,2,2',
  Yellow: '3,4,3,3.5,3,4,3,3.5',
  AllRed: '1,1.5,1,2,1,1.5,1,2',
  Recall: '0,3,0,0,0,3,0,0',
  Walk: ',7,,7,,7,,7',
  DontWalk: ',11,,15,,11,,15',
  MinSplit: '9,20,9,20,9,20,9,20',
  Start: '100,0,50,65,100,0,50,65',
  End: '0,50,65,100,0,50,65,100',
  LocalStart: '100,0,50,65,100,0,50,65',
};
