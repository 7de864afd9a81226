/**
 * Rules for the source text: which folders may import which, what pure code must not use, and that
 * every event has a sender and a receiver.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lampsEvents } from '../actors/lamps.ts';
import { storageEvents } from '../actors/storage.ts';
import { wireEvents } from '../actors/wire/wire.ts';
import { concerns } from '../machines/node.ts';
import { facts, messages } from '../protocol/cluster/event.ts';
import { LAYERS } from './layers.ts';
import { importsOf, ROOT, readFolder, type Source } from './source-text.ts';

/**
 * Facts that no machine and no effect receives, and who reads each in the journal or on the bus.
 */
const FOR_THE_JOURNAL: Record<string, string> = {
  'wire.refused': 'an operator: who was not heard, and why',
  'wire.said': 'the page: an arrow begins here',
  'wire.repeated': 'the page: a message that came twice',
  'membership.refused': 'an operator: whose contract or version differs',
  'membership.duplicate': 'the program, which ends: another node has this name',
  'membership.outlived': 'the program, which begins a later life',
  'merge.yielded': 'the program, which begins anew in another group',
  'enrolment.enrolled': 'an operator: the district has agreed on this intersection',
  'sensors.failed': 'an operator: a sensor is to be seen to',
  'sensors.restored': 'an operator: it is believed again',
  'detector.cleared': 'the page: a suspicion was wrong',
  'replica.refused': 'an operator: what was proposed, and why not',
  'lease.answered': 'whoever called `read` of the node',
  'phases.changed': 'an operator, the page and bench: the stage and its reason',
  'phases.doubted': 'an operator: adaptive control is not relied on for a while',
  'holder.changed': 'whoever reads the journal of a shared intersection: whose green it is',
  'phases.tell': 'an operator’s command, which watches the bus of its observer',
  'node.alarms': 'greenwave status: what is wrong at each node',
  'node.forecast': 'an operator’s command or a gateway, which asked for it',
  'node.acknowledge': 'the list of alarms of each node',
};
/** Events that the wire actors of two nodes exchange: they never reach the bus. */
const OF_WIRES = ['wire.challenge', 'wire.proof'];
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

/** Whether a file is the package entry point of an integration, such as `greenwave/sumo`. */
const isEntryPoint = (path: string): boolean =>
  /^(integrations\/[^/]+|simulation\/stepper)\/index\.ts$/.test(path);

const imports = sources.flatMap((source) =>
  importsOf(source).map((one) => ({ ...one, folder: source.folder })),
);

describe('the layers', () => {
  test('every source file was found and has a folder with a rule', () => {
    expect(sources.length).toBeGreaterThan(70);
    expect(imports.length).toBeGreaterThan(300);
  });

  test('are imported downwards only', () => {
    const upwards = imports.filter(({ folder, to, isLocal }) => {
      if (!isLocal) return false;
      const { imports: allowed = [], ports = [] } = LAYERS[folder] ?? {};
      const [target = ''] = to.split('/');
      return ![folder, ...allowed].includes(target) && !ports.includes(to);
    });
    expect(upwards.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('that run in a browser import no Node module, and only their listed packages', () => {
    const forbidden = imports.filter(
      ({ folder, to, isLocal }) => !isLocal && LAYERS[folder]?.packages?.test(to) === false,
    );
    expect(forbidden.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('of the web UI import no Node module, and only the listed packages', () => {
    // `server/` and `diagrams/` run in Node.js: one serves the UI, the other writes SVG files.
    const runsInNode = (path: string) => /^visualizer\/(server|diagrams)\//.test(path);
    const packages = /^(preact(\/hooks)?|@preact\/signals|xstate|elkjs\/.*)$/;
    const inBrowser = imports.filter(
      ({ folder, from }) => folder === 'visualizer' && !runsInNode(from),
    );
    expect(inBrowser.length).toBeGreaterThan(100);
    const forbidden = inBrowser.filter(({ to, isLocal }) =>
      isLocal ? runsInNode(to) || to.startsWith('runtime/') : !packages.test(to),
    );
    expect(forbidden.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('import TypeBox values through the one module that the build bundles', () => {
    const direct = imports.filter(({ to, isType }) => /^typebox\b/.test(to) && !isType);
    expect([...new Set(direct.map(({ from }) => from))]).toEqual(['protocol/typebox.ts']);
  });

  test('import Commander in cli alone', () => {
    const users = imports.filter(({ to }) => to === 'commander').map(({ folder }) => folder);
    expect([...new Set(users)].filter((folder) => folder !== 'tools')).toEqual(['cli']);
  });

  test('import files by a relative path that ends in .ts, and never in a circle', () => {
    expect(imports.filter(({ to, isLocal }) => isLocal && !/\.(tsx?|json|css)$/.test(to))).toEqual(
      [],
    );
    expect(ring()).toEqual([]);
  });

  test('do not import the entry points of integrations, which are for users of the package', () => {
    const found = imports.filter(({ to }) => isEntryPoint(to));
    expect(found.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('have no two folders that import each other, not even in a circle or for a type', () => {
    const links = new Map<string, Set<string>>();
    for (const { from, to, isLocal } of imports) {
      // No source file imports an entry point, so an entry point cannot be part of a cycle.
      if (isEntryPoint(from)) continue;
      const [here, there] = [dirname(from), dirname(to)];
      if (isLocal && here !== there) links.set(here, (links.get(here) ?? new Set()).add(there));
    }
    const reached = (start: string): Set<string> => {
      const found = new Set<string>();
      const open = [start];
      for (let folder = open.pop(); folder !== undefined; folder = open.pop()) {
        const next = [...(links.get(folder) ?? [])].filter((one) => !found.has(one));
        for (const one of next) found.add(one);
        open.push(...next);
      }
      return found;
    };
    expect(links.size).toBeGreaterThan(30);
    expect([...links.keys()].filter((folder) => reached(folder).has(folder))).toEqual([]);
  });

  test('machines do not import each other; only machines/node.ts imports them', () => {
    const files = new Set(
      within('machines')
        .filter(
          ({ code, path }) => /export const \w+Machine\b/.test(code) && !path.endsWith('/node.ts'),
        )
        .map(({ path }) => path),
    );
    expect(files.size).toBe(Object.keys(concerns).length);
    const meddling = imports.filter(
      ({ from, to, isType }) =>
        files.has(to) && !isType && from.startsWith('machines/') && from !== 'machines/node.ts',
    );
    expect(meddling.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });
});

/**
 * The files of a circle of imports, if there is one. Type imports do not count, because they are
 * erased.
 */
const ring = (): string[] => {
  const state = new Map<string, 'open' | 'done'>();
  const visit = (path: string, trail: readonly string[]): string[] => {
    if (state.get(path) === 'done') return [];
    if (state.get(path) === 'open') return [...trail, path];
    state.set(path, 'open');
    for (const { to, isLocal, isType } of imports.filter(({ from }) => from === path)) {
      const found = isLocal && !isType ? visit(to, [...trail, path]) : [];
      if (found.length > 0) return found;
    }
    state.set(path, 'done');
    return [];
  };
  for (const { path } of sources) {
    const found = visit(path, []);
    if (found.length > 0) return found;
  }
  return [];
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

  test.each(IMPURE)('in protocol and machines does not use %s', (word) => {
    const found = within('protocol', 'machines').filter(({ bare }) =>
      new RegExp(`(?<![\\w.])${word}`).test(bare),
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
  ])('in machines does not use %s', (word) => {
    const found = within('machines').filter(({ code }) => new RegExp(`\\b${word}\\b`).test(code));
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  test.each(['invoke', 'fromCallback'])('in machines uses %s in the supervisor only', (word) => {
    const found = within('machines').filter(({ code }) => new RegExp(`\\b${word}\\b`).test(code));
    expect(found.map(({ path }) => path)).toEqual(['machines/node.ts']);
  });

  test('in actors and simulation reads the time only from the clock that it is given', () => {
    const found = within('actors', 'simulation').filter(
      ({ code, path }) =>
        /\b(Math\.random|process\.)/.test(code) ||
        // `compiled` warns about an untested version of XState.
        (path !== 'simulation/stepper/compiled-machine.ts' && /\bconsole\./.test(code)) ||
        (path !== 'actors/bus/clock.ts' &&
          /(?<![\w.])(performance\.|setTimeout\(|new Date\b)/.test(code)),
    );
    expect(found.map(({ path }) => path)).toEqual([]);
  });
});

describe('every file', () => {
  const pathsOf = (found: readonly Source[]) => found.map(({ path }) => path);

  test('opens with a doc comment', () => {
    const silent = all.filter(({ text }) => !/^(#!.*\n)?\/\*\*/.test(text));
    expect(pathsOf(silent)).toEqual([]);
  });

  test('has named exports only, no type `any`, and no suppressed warnings', () => {
    expect(pathsOf(all.filter(({ code }) => /^export default\b/m.test(code)))).toEqual([]);
    expect(pathsOf(all.filter(({ bare }) => /(:|<|\bas|\|)\s*any\b/.test(bare)))).toEqual([]);
    const suppressed = /@ts-(ignore|expect-error|nocheck)|biome-ignore|eslint-disable/;
    const rest = all.filter(({ path }) => path !== 'test/tidy.test.ts');
    expect(pathsOf(rest.filter(({ text }) => suppressed.test(text)))).toEqual([]);
  });

  test('is named by a noun in kebab case, not by its kind', () => {
    const misnamed = all.filter(({ path }) => {
      if (isEntryPoint(path)) return false;
      const name = basename(path).replace(/(\.test)?\.tsx?$/, '');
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
  const heardBy = new Map<string, string[]>();
  const hears = (who: string, types: readonly string[]) => {
    for (const type of types) {
      // A machine's own delays are not events of the bus.
      if (!type.startsWith('xstate.')) heardBy.set(type, [...(heardBy.get(type) ?? []), who]);
    }
  };
  for (const [name, machine] of Object.entries(concerns)) hears(name, machine.events);
  hears('wire', [...wireEvents, ...OF_WIRES]);
  hears('lamps', lampsEvents);
  hears('clock', ['clock.wake', 'clock.ask']);
  hears('storage', storageEvents);
  const known = [...Object.keys(messages), ...Object.keys(facts), ...REQUESTS];
  const said = new Set(
    within('machines', 'actors').flatMap(({ code }) =>
      [...code.matchAll(/type: '([a-z]+\.[a-zA-Z]+)'/g)].map(([, type]) => type),
    ),
  );

  test('that is sent is declared, and received by a machine or effect, or meant for the journal', () => {
    const unheard = known.filter(
      (type) => !heardBy.has(type) && FOR_THE_JOURNAL[type] === undefined,
    );
    expect(unheard).toEqual([]);
    const heardAfterAll = Object.keys(FOR_THE_JOURNAL).filter((type) => heardBy.has(type));
    expect(heardAfterAll).toEqual([]);
  });

  test('that is received is declared, and sent by some machine or effect', () => {
    expect([...heardBy.keys()].filter((type) => !known.includes(type))).toEqual([]);
    expect(known.filter((type) => !said.has(type))).toEqual([]);
  });

  test('is handled by other machines than the one that emits it', () => {
    const own = Object.entries(concerns).flatMap(([name, { events }]) =>
      events.filter((type) => type.startsWith(`${name}.`) && Object.hasOwn(facts, type)),
    );
    expect(own).toEqual([]);
  });

  test('has a name that begins with its owner', () => {
    const owners = [
      ...Object.keys(concerns),
      'wire',
      'storage',
      'clock',
      'lamps',
      'sensors',
      'node',
    ];
    for (const type of known) {
      expect(owners).toContain(type.split('.')[0]);
    }
  });
});
