/**
 * The results that SUMO writes at the end of a run. SUMO writes one file of trips and one of
 * statistics. They are written where they are read here, and handed on to where the scenario wants
 * them.
 */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { optionOf } from './config.ts';
import { SumoError } from './error.ts';
import type { SumoScenario } from './scenario.ts';
import { readStatistics, type Statistics, type Trips, tripsReader } from './trips.ts';

const TRIPS = 'greenwave-trips.xml';
const STATISTICS = 'greenwave-statistics.xml';
/** With fewer digits, short delays would be rounded away. */
const PRECISION_MIN = 2;

export class Results {
  readonly #folder: string;
  readonly #scenario: Pick<SumoScenario, 'file' | 'values'>;

  private constructor(folder: string, scenario: Pick<SumoScenario, 'file' | 'values'>) {
    this.#folder = folder;
    this.#scenario = scenario;
  }

  /** Rejects with `SumoError` if a file that the scenario wants cannot be written. */
  static async in(
    folder: string,
    scenario: Pick<SumoScenario, 'file' | 'values'>,
  ): Promise<Results> {
    const results = new Results(folder, scenario);
    const prefix = optionOf(scenario.values, 'prefix') ?? '';
    await mkdir(join(folder, dirname(`${prefix}-`)), { recursive: true });
    // SUMO replaces TIME by the time of its start.
    if (!prefix.includes('TIME')) {
      for (const option of ['trips', 'statistics'] as const)
        await results.#write(option, prefix, []);
    }
    return results;
  }

  /** The options that make SUMO write everything that is read here. */
  get args(): string[] {
    const precision = optionOf(this.#scenario.values, 'precision');
    const isCoarse = precision !== undefined && Number(precision) < PRECISION_MIN;
    return [
      '--tripinfo-output',
      join(this.#folder, TRIPS),
      '--statistic-output',
      join(this.#folder, STATISTICS),
      '--tripinfo-output.write-unfinished',
      'true',
      '--tripinfo-output.write-undeparted',
      'true',
      '--duration-log.statistics',
      'true',
      // The emissions of each vehicle, by SUMO's model of its class (HBEFA3).
      '--device.emissions.probability',
      '1',
      // Since SUMO 1.24 outputs may be tables.
      ...(this.#scenario.values.has('output.format') ? ['--output.format', 'xml'] : []),
      ...(isCoarse ? ['--precision', `${PRECISION_MIN}`] : []),
    ];
  }

  /** To be called when SUMO has ended. */
  async read(): Promise<Trips & Statistics> {
    const [trips, statistics] = [await this.#find(TRIPS), await this.#find(STATISTICS)];
    const { values } = this.#scenario;
    const reader = tripsReader();
    const wanted = async function* () {
      for await (const text of wholeElements(trips.file)) {
        reader.write(text);
        yield asWanted(text, values);
      }
    };
    await this.#write('trips', trips.prefix, wanted());
    const text = await readFile(statistics.file, 'utf8');
    await this.#write('statistics', statistics.prefix, [text]);
    return { ...reader.end(), ...readStatistics(text) };
  }

  /** SUMO begins the names of all outputs with the scenario's `output-prefix`. */
  async #find(name: string): Promise<{ file: string; prefix: string }> {
    const files = await readdir(this.#folder, { recursive: true });
    const found = files.find((file) => file.endsWith(name));
    if (found === undefined) throw new SumoError('SUMO has written no results');
    return { file: join(this.#folder, found), prefix: found.slice(0, -name.length) };
  }

  /** Takes the whole text, also where the scenario wants none of it. */
  async #write(
    option: 'trips' | 'statistics',
    prefix: string,
    text: AsyncIterable<string> | Iterable<string>,
  ): Promise<void> {
    const { file, values } = this.#scenario;
    const wanted = optionOf(values, option) ?? '-';
    if (NOWHERE.has(wanted.toLowerCase())) {
      for await (const _ of text);
      return;
    }
    const path = resolve(dirname(file), wanted);
    const place = join(dirname(path), `${prefix}${basename(path)}`);
    try {
      const packing = path.endsWith('.gz') ? createGzip() : new PassThrough();
      await pipeline(text, packing, createWriteStream(place));
    } catch (error) {
      if (error instanceof SumoError) throw error;
      const { code } = error as NodeJS.ErrnoException;
      throw new SumoError(`${place}, an output of the scenario, cannot be written (${code})`);
    }
  }
}

const NOWHERE = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);

/** A file of SUMO in pieces that end before an element of the second level. */
async function* wholeElements(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const piece of createReadStream(file, 'utf8')) {
    rest += piece;
    let end = rest.lastIndexOf(SECOND_LEVEL);
    while (end > 0 && rest[end + SECOND_LEVEL.length] === '/') {
      end = rest.lastIndexOf(SECOND_LEVEL, end - 1);
    }
    if (end <= 0) continue;
    yield rest.slice(0, end + 1);
    rest = rest.slice(end + 1);
  }
  yield rest;
}

/** How SUMO begins the line of such an element, and that of its end. */
const SECOND_LEVEL = '\n    <';

/** The trips without what the scenario has not asked for. */
const asWanted = (text: string, values: SumoScenario['values']): string => {
  const isOn = (name: string) => /^(true|1|t|yes|on|x)$/i.test(values.get(name) ?? '');
  const unfinished = isOn('tripinfo-output.write-unfinished');
  const undeparted = isOn('tripinfo-output.write-undeparted');
  const hasEmissions = [...values.keys()].some((name) => name.startsWith('device.emissions.'));
  return text.replaceAll(
    /^ *<(tripinfo|personinfo|containerinfo)\b[^>]*?(?:\/>|>[\s\S]*?<\/\1>)\n/gm,
    (element) => {
      const [head = ''] = element.split('>');
      if (/ depart="-/.test(head) ? !undeparted : / arrival="-/.test(head) && !unfinished)
        return '';
      if (hasEmissions) return element;
      return element.replace(/^ *<emissions\b[^>]*\/>\n/m, '').replace(/>\n *<\/tripinfo>/, '/>');
    },
  );
};
