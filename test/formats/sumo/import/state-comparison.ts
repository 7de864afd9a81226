/**
 * Runs a network's signal programs twice without traffic: once in SUMO alone, and once with nodes
 * under fixed-time control. Compares the state of every traffic light, second by second.
 */
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { findSumo } from '../../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { drive } from '../../../../studies/drive/drive-run.ts';
import { buildScenarioDistrict } from '../../../../studies/drive/scenario-district.ts';

const RUN_S = 300;
/** Time by which every intersection has synchronised with the cycle of its signal program. */
const IN_STEP_S = 60;

/** The state of each traffic light in each second. */
type States = ReadonlyMap<string, ReadonlyMap<number, string>>;

/**
 * Reads SUMO's state log. Normalises `Y` to `y` (both are yellow), and `s` (turn on red) to `r`.
 */
const statesIn = (file: string): States => {
  const states = new Map<string, Map<number, string>>();
  for (const [line] of readFileSync(file, 'utf8').matchAll(/<tlsState [^>]*>/g)) {
    const value = (name: string) => new RegExp(` ${name}="([^"]*)"`).exec(line)?.[1] ?? '';
    const second = Number(value('time'));
    const light = states.get(value('id')) ?? new Map<number, string>();
    states.set(value('id'), light);
    if (second >= IN_STEP_S)
      light.set(second, value('state').replaceAll('Y', 'y').replaceAll('s', 'r'));
  }
  return states;
};

/**
 * Returns the link indices of each traffic light that control a movement. Program states can also
 * contain unused indices.
 */
const signalsIn = (network: string): ReadonlyMap<string, ReadonlySet<number>> => {
  const used = new Map<string, Set<number>>();
  for (const [, id = '', link] of network.matchAll(/ tl="([^"]+)" linkIndex="(\d+)"/g)) {
    used.set(id, (used.get(id) ?? new Set()).add(Number(link)));
  }
  return used;
};

export interface StateComparison {
  readonly lights: number;
  /**
   * For each traffic light with differences, the number of seconds in which the states differed.
   */
  readonly differing: Readonly<Record<string, number>>;
  readonly unsafe: number;
  /** The location in the network that each import warning refers to. */
  readonly warned: readonly string[];
}

/**
 * Runs the comparison. `programs` is an additional file with signal programs. Actuated programs are
 * run as static programs.
 */
export const compareStates = async (
  network: string,
  programs?: string,
): Promise<StateComparison> => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-states-'));
  try {
    return await compareIn(folder, network, programs);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const compareIn = async (
  folder: string,
  network: string,
  programs?: string,
): Promise<StateComparison> => {
  const bytes = readFileSync(network);
  const text = (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes).toString();
  const lights = new Set([...text.matchAll(/<tlLogic id="([^"]+)"/g)].map(([, id = '']) => id));
  const events = [...lights].map(
    (id) => `<timedEvent type="SaveTLSStates" source="${id}" dest="states.xml"/>`,
  );
  writeFileSync(join(folder, 'events.add.xml'), `<additional>${events.join('')}</additional>`);
  if (programs) copyFileSync(programs, join(folder, basename(programs)));
  const additional = [...(programs ? [basename(programs)] : []), 'events.add.xml'].join(',');
  const configFor = (name: string, net: string) => {
    writeFileSync(join(folder, `${name}.net.xml`), net);
    const config = join(folder, `${name}.sumocfg`);
    writeFileSync(
      config,
      `<configuration><net-file value="${name}.net.xml"/><additional-files value="${additional}"/>
        <begin value="0"/><end value="${RUN_S}"/></configuration>`,
    );
    return config;
  };
  const states = join(folder, 'states.xml');
  const staticNetwork = text.replaceAll(
    /(<tlLogic [^>]*type=")(actuated|delay_based)"/g,
    '$1static"',
  );
  const quiet = ['--no-step-log', 'true', '--no-warnings', 'true', '--xml-validation', 'never'];
  const own = configFor('own', staticNetwork);
  execFileSync(findSumo('sumo', process.env), ['-c', own, ...quiet], { stdio: 'pipe' });
  renameSync(states, join(folder, 'theirs.xml'));

  const scenario = await readScenario(configFor('driven', text));
  const warned: string[] = [];
  const times = { redClearance: 0, minGreen: 5, forecasts: true };
  const district = buildScenarioDistrict(scenario, { control: 'fixed', ...times }, (warnings) =>
    warned.push(...warnings.map(({ place }) => place)),
  );
  const run = { scenario, district, sensing: 'vehicles' as const, seed: 1, teleportS: 300 };
  const { unsafe } = await drive({ ...run, endS: scenario.endS });
  const [theirs, ours] = [statesIn(join(folder, 'theirs.xml')), statesIn(states)];
  const used = signalsIn(text);
  const differing = [...theirs].flatMap(([id, light]) => {
    const links = used.get(id);
    if (!links) throw new Error(`${id} controls no links`);
    const seen = (state = '') => [...links].map((link) => state[link]).join('');
    const seconds = [...light].filter(
      ([second, state]) => seen(ours.get(id)?.get(second)) !== seen(state),
    );
    return seconds.length > 0 ? [[id, seconds.length]] : [];
  });
  return { lights: theirs.size, differing: Object.fromEntries(differing), unsafe, warned };
};
