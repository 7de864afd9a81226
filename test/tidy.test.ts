/**
 * Enforces structural rules on the source code: the allowed imports between directories, the APIs
 * that pure code must not use, and that every event has a sender and a receiver.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lampsEvents } from '../actors/district/io/lamps.ts';
import { storageEvents } from '../actors/io/storage.ts';
import { wireEvents } from '../actors/wire/wire.ts';
import { nodeMachines } from '../machines/node.ts';
import { otherMachines } from '../machines/other-machines.ts';
import { facts } from '../protocol/district/events/local-events.ts';
import { messages } from '../protocol/district/events/messages.ts';
import { findMachineFile } from '../xstate-tools/test-generator/command/machine-file.ts';
import {
  isTraffic,
  LAYERS,
  PORTABLE_XSTATE_TOOLS,
  SHARED_LAYERS,
  SIBLING_IMPORTS,
} from './layers.ts';
import { importsOf, ROOT, readFolder, readSource, type Source } from './source-text.ts';

/**
 * Events that the network actors (`wire`) of two nodes exchange directly. They never reach the
 * event bus.
 */
const WIRE_ONLY_EVENTS = ['wire.challenge', 'wire.proof'];
const REQUESTS = [
  'wire.send',
  'storage.write',
  'storage.reset',
  'clock.wake',
  'lamps.show',
  'lamps.leave',
  'replica.request',
  'lease.ask',
  'clock.ask',
];

const folders = readdirSync(ROOT);
const sources = Object.keys(LAYERS)
  .filter((folder) => folders.includes(folder))
  .flatMap(readFolder);
const tests = readFolder('test');
const all = [...sources, ...tests];
const within = (...names: string[]) => sources.filter(({ folder }) => names.includes(folder));

const portableTools = sources.filter(({ path }) => PORTABLE_XSTATE_TOOLS.test(path));

const imports = sources.flatMap((source) =>
  importsOf(source).map((one) => ({ ...one, folder: source.folder })),
);

/** Returns the files and packages that `entry` reaches through `loads`. */
const findLoaded = (entry: string, loads: typeof imports): Set<string> => {
  const targets = new Map<string, string[]>();
  for (const { from, to } of loads) targets.getOrInsert(from, []).push(to);
  const loaded = new Set([entry]);
  for (const file of loaded) for (const to of targets.get(file) ?? []) loaded.add(to);
  return loaded;
};

describe('the layers', () => {
  test('are found by the source scan, with their imports', () => {
    expect(sources.length).toBeGreaterThan(70);
    expect(imports.length).toBeGreaterThan(300);
  });

  test('import only from the layers below them', () => {
    const upwards = imports.filter(({ folder, to, isLocal }) => {
      if (!isLocal) return false;
      const { imports: allowed = [], ports = [] } = LAYERS[folder] ?? {};
      const [target = ''] = to.split('/');
      return ![folder, ...allowed].includes(target) && !ports.includes(to);
    });
    expect(upwards.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('import a district, signals or a cabinet only from the folders of those', () => {
    const own = imports.filter(
      ({ folder, from }) => SHARED_LAYERS.includes(folder) && !isTraffic(from),
    );
    expect(own.map(({ from }) => from)).toContain('machines/cluster/consensus/election.ts');
    expect(imports.filter(({ to }) => isTraffic(to)).length).toBeGreaterThan(1000);
    const crossing = own.filter(({ to }) => isTraffic(to));
    expect(crossing.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('give `greenwave/cluster` nothing about traffic, not even a type or a dynamic import', () => {
    const reached = [
      ...findLoaded(
        'library/cluster.ts',
        imports.filter(({ isLocal }) => isLocal),
      ),
    ];
    expect(reached).toContain('machines/cluster/consensus/election.ts');
    const isShared = (path: string) => SHARED_LAYERS.some((layer) => path.startsWith(`${layer}/`));
    expect(reached.filter((path) => isTraffic(path) || !isShared(path))).toEqual([
      'library/cluster.ts',
    ]);
  });

  test('import `machines/signals/` from no other folder of machines, except in node.ts', () => {
    const importers = imports.filter(
      ({ from, to }) => /^machines\/(?!signals\/)/.test(from) && to.startsWith('machines/signals/'),
    );
    expect(new Set(importers.map(({ from }) => from))).toEqual(new Set(['machines/node.ts']));
  });

  test("load nothing of the replicated actor with a district's node", () => {
    const loaded = findLoaded(
      'cli/commands/node.ts',
      imports.filter(({ isType }) => !isType),
    );
    expect(loaded).toContain('machines/cluster/consensus/election.ts');
    expect([...loaded].filter((file) => file.includes('/replicated-actor/'))).toEqual([]);
  });

  test('have exactly the declared imports between formats, and between gateways', () => {
    const found = imports.flatMap(({ folder, from, to }) => {
      if (!['formats', 'gateways'].includes(folder) || !to.startsWith(`${folder}/`)) return [];
      const name = from.split('/', 2).join('/');
      const allowed = SIBLING_IMPORTS[name]?.find((prefix) => to.startsWith(prefix));
      return to.startsWith(`${name}/`) ? [] : [`${name} imports ${allowed ?? to}`];
    });
    const declared = Object.entries(SIBLING_IMPORTS).flatMap(([name, prefixes]) =>
      prefixes.map((prefix) => `${name} imports ${prefix}`),
    );
    expect(new Set(found)).toEqual(new Set(declared));
  });

  test('keep the compiler and the search of the test generator free of the host', () => {
    const forbidden = portableTools
      .flatMap(importsOf)
      .filter(({ to, isLocal }) =>
        isLocal ? to.startsWith('runtime/') : !/^(xstate|typebox)(\/|$)/.test(to),
      );
    expect(portableTools.length).toBeGreaterThan(40);
    expect(forbidden.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('give a page nothing but the client with `greenwave/inspect`', () => {
    const isClient = (path: string) =>
      /^(library\/inspect-browser|xstate-tools\/inspector-client\/)/.test(path);
    const loaded = imports.filter(({ from, isType }) => isClient(from) && !isType);
    expect(loaded.length).toBeGreaterThan(5);
    expect(loaded.map(({ to }) => to).filter((to) => !isClient(to))).toEqual([]);
  });

  test('that run in a browser import only their listed packages and no Node.js modules', () => {
    const forbidden = imports.filter(
      ({ folder, to, isLocal }) => !isLocal && LAYERS[folder]?.packages?.test(to) === false,
    );
    expect(forbidden.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('of the web UI import only the listed packages and no Node.js modules', () => {
    // These folders hold servers, so they run in Node.js.
    const runsInNode = (path: string) => /^visualizer\/(server|inspector)\//.test(path);
    const packages =
      /^(preact(\/hooks)?|@preact\/signals|xstate|diff|elkjs\/.*|d3-(scale|selection|zoom))$/;
    // The page imports files with these parts of the runtime, which must not need Node.js.
    const isPortable = (path: string) =>
      /^(runtime\/(district\/files\/district-text|files\/(json-text|operator-error))|formats\/import\/imported-district)\.ts$/.test(
        path,
      );
    const inBrowser = imports.filter(
      ({ folder, from }) => folder === 'visualizer' && !runsInNode(from),
    );
    expect(inBrowser.length).toBeGreaterThan(100);
    const forbidden = inBrowser.filter(({ to, isLocal }) =>
      isLocal
        ? runsInNode(to) || (/^(runtime|formats\/import)\//.test(to) && !isPortable(to))
        : !packages.test(to),
    );
    const unportable = imports.filter(({ from, to }) => isPortable(from) && to.startsWith('node:'));
    expect([...forbidden, ...unportable].map(({ from, to }) => `${from} imports ${to}`)).toEqual(
      [],
    );
  });

  test('import TypeBox values only through the bundled module', () => {
    const direct = imports.filter(({ to, isType }) => /^typebox\b/.test(to) && !isType);
    expect([...new Set(direct.map(({ from }) => from))]).toEqual(['protocol/typebox.ts']);
  });

  test('import Commander only in cli/ and tools/', () => {
    const users = imports.filter(({ to }) => to === 'commander').map(({ folder }) => folder);
    expect([...new Set(users)].filter((folder) => folder !== 'tools')).toEqual(['cli']);
  });

  test('import local files with an explicit extension', () => {
    expect(imports.filter(({ to, isLocal }) => isLocal && !/\.(tsx?|json|css)$/.test(to))).toEqual(
      [],
    );
  });

  test.each([
    ['files', (path: string) => path],
    ['directories', dirname],
  ])('have no import cycles between %s, even through types or dynamic imports', (_, placeOf) => {
    const links = new Map<string, Set<string>>();
    for (const { from, to, isLocal } of imports) {
      const [here, there] = [placeOf(from), placeOf(to)];
      if (isLocal && here !== there) links.set(here, (links.get(here) ?? new Set()).add(there));
    }
    expect(links.size).toBeGreaterThan(30);
    expect(findCycle(links)).toEqual([]);
  });

  test('do not import one machine from another, except in the files that list them', () => {
    const composers = ['machines/node.ts', 'machines/member.ts', 'machines/other-machines.ts'];
    const files = new Set(
      within('machines')
        .filter(
          ({ code, path }) =>
            /export const (?!create)\w+(?<!State)Machine\b/.test(code) && !composers.includes(path),
        )
        .map(({ path }) => path),
    );
    expect(new Set([...files, 'machines/node.ts'])).toEqual(
      new Set(
        Object.keys({ ...nodeMachines, ...otherMachines }).map((name) => findMachineFile(name)),
      ),
    );
    const forbidden = imports.filter(
      ({ from, to, isType }) =>
        files.has(to) && !isType && from.startsWith('machines/') && !composers.includes(from),
    );
    // The header of peer.ts gives the reason for this exception.
    expect(forbidden.map(({ from, to }) => `${from} imports ${to}`)).toEqual([
      'machines/cluster/membership/detector-setup.ts imports machines/cluster/membership/peer.ts',
    ]);
  });
});

/** Returns one cycle of a directed graph, or an empty array if there is none. */
const findCycle = (links: ReadonlyMap<string, ReadonlySet<string>>): string[] => {
  const visited = new Set<string>();
  const search = (places: Iterable<string>, trail: readonly string[]): string[] => {
    for (const place of places) {
      if (trail.includes(place)) return [...trail.slice(trail.indexOf(place)), place];
      if (visited.has(place)) continue;
      visited.add(place);
      const cycle = search(links.get(place) ?? [], [...trail, place]);
      if (cycle.length > 0) return cycle;
    }
    return [];
  };
  return search(links.keys(), []);
};

describe('pure code', () => {
  const IMPURE = [
    'Date\\.',
    'new Date\\b',
    'Math\\.random',
    'performance\\.',
    'setTimeout\\b',
    'setInterval\\b',
    'console\\.',
    'process\\.',
    'globalThis\\.',
    'queueMicrotask\\b',
  ];

  test.each(IMPURE)('in protocol and machines does not use %s', (pattern) => {
    const found = within('protocol', 'machines').filter(({ bare }) =>
      new RegExp(`(?<![\\w.])${pattern}`).test(bare),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test.each([
    'sendTo',
    'sendParent',
    'forwardTo',
    'spawn',
    'spawnChild',
    'fromPromise',
    'async',
    'await',
  ])('in machines does not use %s', (pattern) => {
    const found = within('machines').filter(({ code }) =>
      new RegExp(`\\b${pattern}\\b`).test(code),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test.each(['invoke', 'fromCallback'])('in machines uses %s only in the supervisor', (pattern) => {
    const found = within('machines').filter(({ code }) =>
      new RegExp(`\\b${pattern}\\b`).test(code),
    );
    expect(found.map(({ path }) => path)).toEqual(['machines/supervisor.ts']);
  });

  test('in actors, simulation and XState tools reads the time only from the injected clock', () => {
    const found = [...within('actors', 'simulation'), ...portableTools].filter(
      ({ code, path }) =>
        /\bprocess\./.test(code) ||
        // The test generator replaces `Math.random` while a user's machine runs.
        (path !== 'xstate-tools/test-generator/fake-globals.ts' && /\bMath\.random/.test(code)) ||
        (path !== 'xstate-tools/compiler/console-warning.ts' && /\bconsole\./.test(code)) ||
        (path !== 'actors/bus/clock.ts' && /(?<![\w.])(performance\.|setTimeout\()/.test(code)) ||
        // That file converts given times.
        (path !== 'actors/district/time/local-time.ts' && /\bnew Date\b/.test(code)),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });
});

describe('every file', () => {
  const pathsOf = (found: readonly Source[]) => found.map(({ path }) => path);

  test('starts with a doc comment', () => {
    const undocumented = all.filter(({ text }) => !/^(#!.*\n)?\/\*\*/.test(text));
    expect(pathsOf(undocumented)).toEqual([]);
  });

  test('has named exports only, no type `any`, and no suppressed warnings', () => {
    expect(pathsOf(all.filter(({ code }) => /^export default\b/m.test(code)))).toEqual([]);
    expect(pathsOf(all.filter(({ bare }) => /(:|<|\bas|\|)\s*any\b/.test(bare)))).toEqual([]);
    const suppressed = /@ts-(ignore|expect-error|nocheck)|biome-ignore|eslint-disable/;
    // The build writes such a comment into generated declarations.
    const exempt = [
      'test/tidy.test.ts',
      'tools/build/bundles.ts',
      'test/programs/package.ci.test.ts',
    ];
    const rest = all.filter(({ path }) => !exempt.includes(path));
    expect(pathsOf(rest.filter(({ text }) => suppressed.test(text)))).toEqual([]);
  });

  test('has a kebab-case name that is not generic', () => {
    const misnamed = all.filter(({ path }) => {
      const name = basename(path).replace(/((\.ci)?\.test)?\.tsx?$/, '');
      return (
        !/^[a-z0-9]+(-[a-z0-9]+)*$/.test(name) ||
        ['index', 'utils', 'util', 'helpers', 'helper', 'common', 'types', 'misc'].includes(name)
      );
    });
    expect(pathsOf(misnamed)).toEqual([]);
  });

  test('has lines of at most 100 columns, except for long strings', () => {
    const isLong = (line: string) => line.trimEnd().lastIndexOf(' ') >= 100;
    const isString = (line: string) => /['"`/].{30,}['"`/]/.test(line);
    const long = all.flatMap(({ path, text }) =>
      text
        .split('\n')
        .flatMap((line, k) => (isLong(line) && !isString(line) ? [`${path}:${k + 1}`] : [])),
    );
    expect(long).toEqual([]);
  });
});

describe('every event', () => {
  const receiversByType = new Map<string, string[]>();
  const addReceiver = (receiver: string, types: readonly string[]) => {
    for (const type of types) {
      // Ignore XState's internal events, such as delayed transitions, which are not sent over the
      // event bus.
      if (!type.startsWith('xstate.'))
        receiversByType.set(type, [...(receiversByType.get(type) ?? []), receiver]);
    }
  };
  for (const [name, machine] of Object.entries(nodeMachines)) addReceiver(name, machine.events);
  addReceiver('wire', [...wireEvents, ...WIRE_ONLY_EVENTS]);
  addReceiver('lamps', lampsEvents);
  addReceiver('clock', ['clock.wake', 'clock.ask', 'clock.sampleRequested']);
  addReceiver('storage', storageEvents);
  const known = [...Object.keys(messages), ...Object.keys(facts), ...REQUESTS];
  const sentTypes = new Set(
    [
      ...within('machines', 'actors'),
      readSource('runtime/cluster-member/member-exchange.ts', 'runtime'),
      readSource('runtime/replicated-actor/rollout.ts', 'runtime'),
    ].flatMap(({ code }) =>
      [...code.matchAll(/type: '([a-z]+\.[a-zA-Z]+)'/g)].map(([, type]) => type),
    ),
  );

  test('is either handled by a machine or effect actor, or declared with `readBy`', () => {
    const declaredUnhandled = Object.entries({ ...messages, ...facts })
      .filter(([, declaration]) => 'readBy' in declaration)
      .map(([type]) => type);
    expect(known.filter((type) => !receiversByType.has(type))).toEqual(declaredUnhandled);
  });

  test('that is handled is declared, and is sent by a machine or effect actor', () => {
    expect([...receiversByType.keys()].filter((type) => !known.includes(type))).toEqual([]);
    expect(known.filter((type) => !sentTypes.has(type))).toEqual([]);
  });

  test('is handled only by machines other than the one that emits it', () => {
    const own = Object.entries(nodeMachines).flatMap(([name, { events }]) =>
      events.filter((type) => type.startsWith(`${name}.`) && Object.hasOwn(facts, type)),
    );
    expect(own).toEqual([]);
  });

  test('has a type that is prefixed with a known topic', () => {
    const topics = [
      ...Object.keys(nodeMachines),
      'wire',
      'storage',
      'clock',
      'lamps',
      'sensors',
      'search',
      'verifier',
      'mode',
      'node',
    ];
    for (const type of known) {
      expect(topics).toContain(type.split('.')[0]);
    }
  });
});
