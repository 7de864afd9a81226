/** Generates the input files of the `jobs` benchmark. Every revision reads the same files. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findSumo } from '../../../formats/sumo/io/executables.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { generateUtdfStreet } from '../utdf-street.ts';

const DAY_MS = 86_400_000;
const range = (count: number): number[] => Array.from({ length: count }, (_, k) => k);
const readExample = (name: string): string[] =>
  readFileSync(resolvePackagePath(`examples/${name}`), 'utf8')
    .trim()
    .split('\n');

/** Each method returns the path of a file, which it creates on first use. */
export class JobInputs {
  readonly #folder: string;
  readonly #cli: string;

  /** @param cli - The command of the oldest revision, whose output the others can read. */
  constructor(folder: string, cli: string) {
    this.#folder = folder;
    this.#cli = cli;
  }

  street(signals: number): string {
    return this.#write(`street${signals}.csv`, () => generateUtdfStreet(signals));
  }

  /** Counts of 15 minutes at four signals. */
  counts(days: number): string {
    const [title, interval, header, first = ''] = readExample('corridor/counts.csv');
    const volumes = first.split(',').slice(3).map(Number);
    const toRow = (slot: number, signal: number) => {
      const time = new Date(Date.UTC(2025, 0, 1, 0, 15 * slot)).toISOString();
      const date = `${time.slice(5, 7)}/${time.slice(8, 10)}/${time.slice(0, 4)}`;
      const counts = volumes.map((volume, k) => volume + ((slot * 7 + k) % 11));
      return [date, time.slice(11, 16).replace(':', ''), signal + 1, ...counts].join();
    };
    return this.#write(`counts${days}.csv`, () => {
      const rows = range(4).flatMap((signal) => range(96 * days).map((k) => toRow(k, signal)));
      return [title, interval, header, ...rows, ''].join('\n');
    });
  }

  /** The half hour of the example log, repeated. */
  eventLog(days: number): string {
    const [header, ...rows] = readExample('event-log/main-street.csv');
    const shift = (row: string, halfHours: number) => {
      const [time = '', ...rest] = row.split(',');
      const ms = Date.parse(`${time.replace(' ', 'T')}Z`) + (halfHours * DAY_MS) / 48;
      return [new Date(ms).toISOString().slice(0, 21).replace('T', ' '), ...rest].join();
    };
    return this.#write(`log${days}.csv`, () => {
      const shifted = range(48 * days).flatMap((k) => rows.map((row) => shift(row, k)));
      return [header, ...shifted, ''].join('\n');
    });
  }

  /** Copies of one intersection in rows of 30, each linked to the next in its row. */
  district(count: number): string {
    const [first] = readDistrict(shippedDistrict).intersections;
    const intersections = range(count).map((k) => ({
      ...first,
      id: `a${k}`,
      node: `n${k}`,
      position: [(k % 30) * 320, Math.floor(k / 30) * 320],
    }));
    const links = range(count)
      .filter((k) => k % 30 > 0)
      .map((k) => ({ from: `a${k - 1}`, to: `a${k}`, lengthM: 320, speedMps: 13 }));
    const district = { name: 'town', intersections, links };
    return this.#write(`district${count}.json`, () => JSON.stringify(district, null, 2));
  }

  /** A square SUMO network with about this many traffic lights. */
  grid(junctions: number): string {
    const side = Math.round(Math.sqrt(junctions));
    return this.#create(`grid${junctions}.net.xml`, (file) => {
      const grid = ['--grid', '--grid.number', `${side}`, '--grid.length', '150'];
      const args = [...grid, '--default-junction-type', 'traffic_light', '-o', file];
      execFileSync(findSumo('netgenerate', process.env), args, { stdio: 'pipe' });
    });
  }

  /** The directory of a street's SUMO scenario. */
  scenarioFolder(signals: number): string {
    return this.#convert(`scenario${signals}`, ['scenario', this.street(signals)]);
  }

  /** A scenario of two signals that ends after two minutes. */
  shortScenarioFolder(): string {
    return this.#create('short-scenario', (folder) => {
      cpSync(this.scenarioFolder(2), folder, { recursive: true });
      const file = join(folder, 'corridor.sumocfg');
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replace(/(?<tag><end value=")\d+/, '$<tag>120'),
      );
    });
  }

  scenario(signals: number): string {
    return join(this.scenarioFolder(signals), 'corridor.sumocfg');
  }

  importedStreet(signals: number): string {
    return this.#convert(`street${signals}.json`, ['import', this.street(signals)]);
  }

  #convert(name: string, args: readonly string[]): string {
    return this.#create(name, (file) => {
      execFileSync(process.execPath, [this.#cli, ...args, '-o', file], { stdio: 'pipe' });
    });
  }

  #write(name: string, generate: () => string): string {
    return this.#create(name, (file) => writeFileSync(file, generate()));
  }

  #create(name: string, create: (file: string) => void): string {
    const file = join(this.#folder, name);
    if (!existsSync(file)) create(file);
    return file;
  }
}
