/** Tests what `--trust-geometry` changes, and networks that are built to fool its proof. */
import { describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../formats/sumo/import/import-network.ts';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { checkDistrict } from '../../../../protocol/district/check-district.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import { intergreenS } from '../../../../protocol/district/signal-rules.ts';
import { DRIVE_DEFAULTS } from '../../../../studies/drive/drive-options.ts';
import { importScenarioDistrict } from '../../../../studies/drive/scenario-district.ts';
import { listExistingLights } from '../../../../studies/retime-sumo/existing-lights.ts';
import { importText } from '../read-fixture.ts';
import { buildJoinedNetwork, type JoinedSketch, ONE_WAY, TWO_WAY } from './joined-sketch.ts';
import { buildNetwork } from './network-sketch.ts';

/** Imports a network. Signal groups are named by a link index, because their ids vary. */
const importLight = async (xml: string, options: Partial<ImportOptions> = {}) => {
  const { district, warnings } = await importText(xml, options);
  expect(checkDistrict(district)).toHaveProperty('district');
  const light = district.intersections[0] as Intersection;
  const groupOf = (link: number) =>
    light.groups.find(({ movements }) => movements?.some((one) => one.link === link)) as Group;
  const idOf = (link: number) => groupOf(link).id;
  return {
    light,
    idOf,
    changes: warnings.map(({ message }) => message).filter((text) => text.startsWith('--trust')),
    conflicts: (...links: number[]) =>
      light.conflicts.some((pair) => links.every((link) => pair.includes(idOf(link)))),
    intergreenS: (from: number, to: number) => intergreenS(light, groupOf(from), groupOf(to)),
  };
};

const importTrusted = (xml: string) => importLight(xml, { trustsGeometry: true });

const withParam = (xml: string, key: string, value: string) =>
  xml.replace('</tlLogic>', `<param key="greenwave.${key}" value="${value}"/>$&`);

/** Appends links. `states` has their signals in each phase of the program, separated by spaces. */
const withLinks = (sketch: JoinedSketch, links: string[], states: string): JoinedSketch => ({
  ...sketch,
  links: [...sketch.links, ...links],
  program: sketch.program
    .split(', ')
    .map((phase, k) => phase + (states.split(' ')[k] ?? states))
    .join(', '),
});

const withSignal = (sketch: JoinedSketch, link: number, states: string): JoinedSketch => ({
  ...sketch,
  program: sketch.program
    .split(', ')
    .map((phase, k) => phase.replace(new RegExp(`( .{${link}}).`), `$1${states[k] ?? states}`))
    .join(', '),
});

/** The network of `TWO_WAY`, but every approach has a stage of its own, so no stage feeds both ends. */
const BRIDGE: JoinedSketch = {
  ...TWO_WAY,
  program:
    '30 GrrrrG, 3 yrrrry, 2 rrrrrr, 30 rGrrrG, 3 ryrrry, 2 rrrrrr, ' +
    '30 rrGGrr, 3 rryyrr, 2 rrrrrr, 30 rrGrGr, 3 rryryr, 2 rrrrrr',
};

/** The street of `TWO_WAY` as two edges, which together are long enough to be changed. */
const VIA_M = {
  ...TWO_WAY,
  links: ['W A M s', 'N A M l', 'M A W s', 'E B M s', 'S B M l', 'M B E s'],
  unsignalised: ['A M B s', 'B M A s'],
  nodes: { M: [40, 0], B: [80, 0], S: [80, -100] },
} as const satisfies JoinedSketch;

describe('a two-way street', () => {
  const xml = buildJoinedNetwork(TWO_WAY);

  test('loses its assumed conflicts, and nothing else changes but the stages for adaptive control', async () => {
    const [original, trusted] = [await importLight(xml), await importTrusted(xml)];
    const toIds = (pairs: number[][]) => pairs.map((pair) => pair.map(original.idOf));
    const inJunctions = [
      [0, 1],
      [1, 2],
      [3, 4],
      [4, 5],
    ];
    expect(original.light.conflicts).toHaveLength(7);
    expect(original.intergreenS(0, 4)).toBe(40);
    expect(trusted.light).toEqual({
      ...original.light,
      conflicts: toIds(inJunctions),
      intergreensS: {},
      adaptiveStages: expect.arrayContaining([
        expect.objectContaining({ green: expect.arrayContaining([1, 4].map(original.idOf)) }),
      ]),
    });
  });

  test('has a message for each change', async () => {
    const { changes, idOf } = await importTrusted(xml);
    expect(changes).toEqual([
      expect.stringContaining('have an engineer check'),
      expect.stringContaining(`${idOf(0)} no longer conflicts with ${idOf(4)},`),
      expect.stringContaining(`${idOf(1)} no longer conflicts with ${idOf(3)}, ${idOf(4)},`),
      expect.stringContaining('adaptiveStages'),
    ]);
  });

  test.each([
    [44, false],
    [45, true],
  ])('needs room for a queue: %i m', async (lengthM, isChanged) => {
    const network = xml.replace(/(<lane id="BA_0"[^>]*length=")[\d.]+/, `$1${lengthM}`);
    const { light, conflicts } = await importTrusted(network);
    expect(conflicts(0, 4)).toBe(!isChanged);
    if (!isChanged) expect(light).toEqual((await importLight(network)).light);
  });

  test('may consist of several edges', async () => {
    const { conflicts } = await importTrusted(buildJoinedNetwork(VIA_M));
    expect(conflicts(1, 4)).toBe(false);
  });

  test.each([
    ['0', '0 0 0 0 40 0', 40],
    ['4', '5 0 0 0 0 0', 17],
  ])('keeps a conflict whose intergreen from link %s is stated', async (link, times, seconds) => {
    const trusted = await importTrusted(withParam(xml, `intergreens:${link}`, times));
    expect([trusted.conflicts(0, 4), trusted.conflicts(1, 4)]).toEqual([true, false]);
    expect(trusted.intergreenS(0, 4)).toBe(seconds);
  });

  test('keeps a conflict if the program lets the street empty between the two greens', async () => {
    const program = TWO_WAY.program.replace('ryrrry, 2', 'ryrrry, 9');
    const trusted = await importTrusted(buildJoinedNetwork({ ...TWO_WAY, program }));
    expect([trusted.intergreenS(1, 4), trusted.conflicts(0, 4)]).toEqual([12, false]);
  });

  test('keeps every conflict and intergreen of a crossing, and gives it priority', async () => {
    const crossing = {
      ...withLinks(TWO_WAY, ['U B V s'], 'r r r r r r G r r'),
      foes: [...TWO_WAY.foes, '3>6', '5>6'],
      nodes: { U: [70, -20], V: [70, 20] },
      lanes: { UB: 'allow="pedestrian"', BV: 'allow="pedestrian"' },
    } as const;
    const network = buildJoinedNetwork(crossing);
    const [original, trusted] = [await importLight(network), await importTrusted(network)];
    const listRules = ({ conflicts, intergreenS }: typeof original) =>
      [0, 1, 2, 3, 4, 5].map((link) => [
        conflicts(link, 6),
        intergreenS(link, 6),
        intergreenS(6, link),
      ]);
    expect([original.intergreenS(0, 6), trusted.conflicts(0, 4)]).toEqual([40, false]);
    expect(listRules(trusted)).toEqual(listRules(original));
    expect(trusted.light.pedestrianPriority).toBe(true);
    expect(trusted.light.groups.at(-1)).toEqual({
      ...original.light.groups.at(-1),
      restInWalk: false,
    });
    expect(trusted.changes.join()).toMatch(`do not rest in walk: ${original.idOf(6)}`);
  });

  test('keeps everything if the program states a crossing that the network lacks', async () => {
    const network = withParam(xml, 'crossing:6:north', '7 10');
    const [original, trusted] = [await importLight(network), await importTrusted(network)];
    expect(original.light.control).toBeUndefined();
    expect(trusted.light).toEqual(original.light);
  });

  test.each(['tram', 'bicycle'])('proves nothing for the signal of a %s lane', async (vehicle) => {
    const lanes = { SB: `allow="${vehicle}"` };
    const trusted = await importTrusted(buildJoinedNetwork({ ...TWO_WAY, lanes }));
    expect([trusted.intergreenS(0, 4), trusted.conflicts(1, 3)]).toEqual([40, false]);
  });

  test('proves nothing for a link index that controls both junctions', async () => {
    const shared = buildJoinedNetwork(withLinks(TWO_WAY, ['N A W r'], 'r')).replace(
      'linkIndex="6"',
      'linkIndex="4"',
    );
    expect((await importTrusted(shared)).intergreenS(0, 4)).toBe(40);
  });

  test.each([
    ['a signal that is always green', withSignal(withSignal(TWO_WAY, 5, 'G'), 4, 'rrrrrrgyr')],
    [
      'a signal whose priority the network does not give',
      { ...TWO_WAY, foes: ['1>0', '1>2', '4>3', '4-5'] },
    ],
  ])('keeps the time for traffic that only %s separates from a side street', async (_, sketch) => {
    const trusted = await importTrusted(buildJoinedNetwork(sketch));
    expect([trusted.intergreenS(0, 4), trusted.conflicts(1, 3)]).toEqual([40, false]);
  });

  test('keeps the conflicts of a signal that has no others, so that it still turns red', async () => {
    const gate = {
      links: ['W A B s', 'B A W s', 'E B A s', 'S B A l', 'A B E s'],
      foes: ['3>2', '3>4'],
      program: '30 GGGrG, 3 yGyry, 2 rGrrr, 30 rGrGr, 3 rGryr, 2 rGrrr',
    };
    expect((await importTrusted(buildJoinedNetwork(gate))).conflicts(0, 3)).toBe(true);
  });
});

describe('a one-way street', () => {
  const build = (distanceM: number, edit = (xml: string) => xml) => {
    const nodes = {
      ...ONE_WAY.nodes,
      B: [distanceM, 0],
      S: [distanceM, -100],
      Q: [distanceM, 100],
    } as const;
    return edit(buildJoinedNetwork({ ...ONE_WAY, nodes }));
  };

  // 3 s of amber, then the street, 20 m for each junction and a car of 6 m.
  test.each([
    ['60 m at 7 m/s', build(60), 17],
    ['200 m at 7 m/s', build(200), 37],
    ['60 m at a limit of 2 m/s', build(60, (xml) => xml.replaceAll('13.89', '2')), 40],
  ])('keeps its conflicts, with the time to clear %s', async (_, xml, seconds) => {
    const [original, trusted] = [await importLight(xml), await importTrusted(xml)];
    expect(trusted.light.conflicts).toEqual(original.light.conflicts);
    expect([original.intergreenS(0, 3), trusted.intergreenS(0, 3)]).toEqual([40, seconds]);
    const message = `${original.idOf(0)} to ${original.idOf(3)} is ${seconds} s instead of the inferred 40 s`;
    expect(trusted.changes.join().includes(message)).toBe(seconds < 40);
  });

  test('has the same intergreens as in a retiming', async () => {
    const [retimed] = listExistingLights(await readSumoNetwork([build(60)]));
    expect((await importTrusted(build(60))).light.intergreensS).toEqual(
      retimed?.rules.intergreensS,
    );
  });

  test('keeps a clearance that has no stage within it', async () => {
    const program = '30 GrGr, 3 yryr, 37 rrrr, 30 rrrG, 3 rrry, 9 rGrr, 3 ryrr, 2 rrrr';
    const cleared = { ...ONE_WAY, program };
    expect((await importTrusted(buildJoinedNetwork(cleared))).intergreenS(0, 3)).toBe(40);
  });
});

const ROAD_WORKS: JoinedSketch = {
  links: ['W A B s', 'B A W s', 'E B A s', 'A B E s'],
  foes: [],
  program: '30 GGrG, 3 yGrG, 26 rGrG, 30 rGGG, 3 rGyG, 26 rGrG',
};

/** Adds a side street at B that enters the bridge while the west has green. */
const withSecondEntry = (states: string, rest: Partial<JoinedSketch> = {}): JoinedSketch => ({
  ...withLinks(BRIDGE, ['Q B A r'], states),
  foes: [...BRIDGE.foes, '6>3', '6>4'],
  nodes: { Q: [60, 100] },
  ...rest,
});
const WITH_THE_WEST = 'G y r r r r r r r r r r';

/** Adds a second road between the junctions, through M, to the two-way street. */
const withSecondRoad = (rest: Partial<JoinedSketch> = {}): JoinedSketch => ({
  ...withLinks(
    TWO_WAY,
    ['N A M l', 'S B M l', 'M B E r', 'M A W r'],
    'rrrr rrrr rrrr GrGr yryr rrrr rGrG ryry rrrr',
  ),
  unsignalised: ['A M B s', 'B M A s'],
  foes: [...TWO_WAY.foes, '8>5', '9>2'],
  nodes: { M: [30, 30] },
  ...rest,
});

/** Each of these may have a place where only the program's timing keeps two movements apart. */
const SKETCHES: Readonly<Record<string, JoinedSketch>> = {
  'road works': ROAD_WORKS,
  'road works whose exit signals also allow a U-turn': withLinks(
    ROAD_WORKS,
    ['A B A t', 'B A B t'],
    'GG GG GG GG yy rr',
  ),
  'a bridge with side streets': BRIDGE,
  'a bridge with a U-turn at its end': {
    ...withLinks(BRIDGE, ['A B A t'], WITH_THE_WEST),
    foes: [...BRIDGE.foes, '6>3', '6>4'],
  },
  'a bridge that a side street may enter by yielding': withSecondEntry('g y r r r r r r r r r r'),
  'a bridge that a side street may enter on red': withSecondEntry('s s r r r r r r r r r r'),
  'a bridge with a signal that is off': withSecondEntry('O O r r r r r r r r r r'),
  'a bridge with a driveway that is always green': withSecondEntry('G'),
  'a bridge with a contraflow for cyclists': withSecondEntry(WITH_THE_WEST, {
    lanes: { QB: 'allow="bicycle"' },
  }),
  'a bridge with a contraflow for mopeds': withSecondEntry(WITH_THE_WEST, {
    lanes: { QB: 'allow="moped"' },
  }),
  'a bridge with a side street that is closed': withSecondEntry(WITH_THE_WEST, {
    lanes: { QB: 'disallow="all"' },
  }),
  'a bridge whose greens overlap for 2 s': {
    ...BRIDGE,
    program: BRIDGE.program.replace('3 ryrrry, 2 rrrrrr', '2 rGrGrG, 3 ryrGry'),
  },
  'a bridge whose green starts during the opposite amber': {
    ...BRIDGE,
    program: BRIDGE.program.replace('3 ryrrry, 2 rrrrrr', '6 ryrGry'),
  },
  'two edges that are drawn on top of each other': { ...TWO_WAY, offsetM: 0 },
  'a two-way street beside a bridge': withSecondRoad(),
  'a two-way street beside a single track': withSecondRoad({
    lanes: Object.fromEntries(['AM', 'MB', 'BM', 'MA'].map((edge) => [edge, 'allow="tram"'])),
  }),
  'a two-way street from which a single track branches off': {
    ...VIA_M,
    unsignalised: [...VIA_M.unsignalised, 'A M T l', 'B M T r'],
    nodes: { ...VIA_M.nodes, T: [40, 50] },
  },
  'a two-way street whose side streets share a bridge elsewhere': {
    ...withLinks(TWO_WAY, ['N A X r', 'S B Y r'], 'rr rr rr Gr yr rr rG ry rr'),
    unsignalised: ['A X Y s', 'B Y X s'],
    nodes: { X: [0, -40], Y: [60, -40], S: [90, -100] },
  },
  'a two-way street whose side streets cross elsewhere': {
    ...withLinks(TWO_WAY, ['N A X s', 'S B X l'], 'rr rr rr Gr yr rr rG ry rr'),
    nodes: { X: [30, -40] },
  },
  'junctions with no room for a car between them': {
    ...TWO_WAY,
    nodes: { B: [16, 0], S: [16, -100] },
  },
  'a one-way street with no room for a car': {
    ...ONE_WAY,
    nodes: { ...ONE_WAY.nodes, B: [16, 0], S: [16, -100], Q: [16, 100] },
  },
  'a street with an exit that has no signal': { ...TWO_WAY, unsignalised: ['A B S r'] },
  'a one-way street whose opposite lane bypasses the first junction': {
    ...withLinks(ONE_WAY, ['S B X l'], 'r r r r r r G y r'),
    nodes: { ...ONE_WAY.nodes, X: [5, 2] },
  },
  'a bridge that only separate approaches lead to': {
    links: ['W A X s', 'N A X l', 'E B Y s', 'S B Y l'],
    unsignalised: ['A X Y s', 'X Y Q l', 'B Y X s', 'Y X P l'],
    nodes: { B: [120, 0], S: [120, -100], X: [30, 0], Y: [90, 0], P: [30, -99], Q: [90, 99] },
    foes: ['1>0', '3>2'],
    program: '30 Grrr, 3 yrrr, 30 rGrr, 3 ryrr, 30 rrGr, 3 rryr, 30 rrrG, 3 rrry',
  },
};

const twoWay = buildJoinedNetwork(TWO_WAY);

const DECEPTIONS: readonly (readonly [string, string])[] = [
  ...Object.entries(SKETCHES).map(([name, one]) => [name, buildJoinedNetwork(one)] as const),
  ['an edge that SUMO knows to be shared', twoWay.replace('<edge id="AB"', '$& bidi="BA"')],
  [
    'a street with a track of its own',
    twoWay.replace(
      /<lane id="AB_0".*?\/>/,
      '$&<lane id="AB_1" speed="9" length="46" allow="tram"/>',
    ),
  ],
  [
    'a bridge with an entry that is closed',
    buildJoinedNetwork(withSecondEntry(WITH_THE_WEST)).replace(
      'linkIndex="6"',
      '$& disallow="all"',
    ),
  ],
  [
    'a bridge that only an unused program feeds from both ends',
    buildJoinedNetwork(BRIDGE).replace(
      '<tlLogic',
      `${/<tlLogic.*<\/tlLogic>/.exec(twoWay)?.[0].replace('"a"', '"night"')}$&`,
    ),
  ],
  [
    'a bridge whose actuated greens may overlap for only 1 s',
    buildJoinedNetwork({
      ...BRIDGE,
      program: BRIDGE.program.replace('3 ryrrry, 2 rrrrrr', '11 rGrGrG, 3 ryrGry'),
    })
      .replace('type="static"', 'type="actuated"')
      .replace('duration="11"', '$& minDur="1" maxDur="3"'),
  ],
  [
    'a street with a level crossing',
    buildJoinedNetwork(VIA_M).replace('from="AM" to="MB"', '$& tl="barrier" linkIndex="0"'),
  ],
  [
    'junctions whose roads the network does not show',
    buildNetwork({
      links: ['W>E s A', 'N>S s A', 'E>W s B'],
      foes: ['0-1'],
      program: '30 Grr, 3 yrr, 2 rrr, 30 rGr, 3 ryr, 2 rrr, 30 rrG, 3 rry, 2 rrr',
    }).replaceAll(/<edge id=".-in-(.)"/g, '$& from="x" to="$1"'),
  ],
];

describe('without a proof', () => {
  test.each(DECEPTIONS)('neither the import nor a retiming changes %s', async (_, xml) => {
    const [original, trusted] = [await importLight(xml), await importTrusted(xml)];
    const timesS = Object.values(original.light.intergreensS ?? {}).flatMap(Object.values);
    expect(Math.max(...timesS)).toBeGreaterThan(25);
    expect(trusted.light).toEqual(original.light);
    expect(trusted.changes).toEqual([]);
    const [retimed] = listExistingLights(await readSumoNetwork([xml]));
    expect(retimed?.rules.intergreensS).toEqual(retimed?.imported.description.intergreensS);
  });

  test('the bridge becomes a two-way street if an ordinary side street enters it', async () => {
    const { conflicts } = await importTrusted(buildJoinedNetwork(withSecondEntry(WITH_THE_WEST)));
    expect(conflicts(0, 3)).toBe(false);
  });

  test('a single lane that is drawn as one junction keeps its clearance', async () => {
    const xml = buildNetwork({
      links: ['W>E s', 'E>W s', 'N>S s'],
      foes: ['0-1'],
      program: '30 GrG, 3 yrG, 26 rrG, 3 rry, 30 rGr, 3 ryr, 26 rrr',
    }).replaceAll(/<edge id=".-in-(.)"/g, '$& from="x" to="$1"');
    const [retimed] = listExistingLights(await readSumoNetwork([xml]));
    expect(retimed?.rules.intergreensS?.['W-s']).toEqual({ 'E-s': 32 });
    expect((await importTrusted(xml)).intergreenS(0, 1)).toBe(32);
  });
});

describe('a run', () => {
  const listWarnings = async (sketch: JoinedSketch, settings: object, options = {}) => {
    const roads = await readSumoNetwork([buildJoinedNetwork(sketch)]);
    const { redClearanceS: redClearance, minGreenS: minGreen } = DRIVE_DEFAULTS;
    const texts: string[] = [];
    importScenarioDistrict(
      { roads, network: 'test', beginS: 0 },
      { control: 'adaptive', redClearance, minGreen, forecasts: true, ...settings },
      (warnings) => texts.push(...warnings.map(({ place, message }) => `${place}: ${message}`)),
      options,
    );
    return texts.join('\n');
  };

  test.each([
    ['a two-way street', TWO_WAY, {}, true],
    ['a one-way street', ONE_WAY, {}, true],
    ['a bridge', BRIDGE, {}, false],
    ['fixed-time control', TWO_WAY, { control: 'fixed' }, false],
    ['a run that has it', TWO_WAY, { trustsGeometry: true }, false],
  ])('suggests the option only if it would help: %s', async (_, sketch, settings, suggests) => {
    const hint = /^light: .* restrict adaptive control; --trust-geometry/;
    expect(hint.test(await listWarnings(sketch, settings))).toBe(suggests);
  });

  test('says so if the option changes nothing', async () => {
    const texts = [BRIDGE, TWO_WAY].map((one) => listWarnings(one, { trustsGeometry: true }));
    const says = (await Promise.all(texts)).map((text) => text.includes('changes nothing'));
    expect(says).toEqual([true, false]);
  });

  test('refuses the option with a district file', async () => {
    await expect(
      listWarnings(TWO_WAY, {}, { districtFile: 'town.json', trustGeometry: true }),
    ).rejects.toThrow('--trust-geometry cannot be used with --district');
  });
});
