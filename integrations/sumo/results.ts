/**
 * Collects the results that SUMO writes at the end of a run. SUMO supports only one tripinfo output
 * and one statistic output. Both are redirected to a temporary directory, parsed, and then copied
 * to the paths that the scenario specifies.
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
import { createTripsReader, readStatistics, type Statistics, type Trips } from './trips.ts';

const TRIPS_FILE = 'greenwave-trips.xml';
const STATISTICS_FILE = 'greenwave-statistics.xml';
/** Minimum output precision. With fewer decimals, short delays would be rounded to zero. */
const PRECISION_MIN = 2;

export class Results {
  readonly #folder: string;
  readonly #scenario: Pick<SumoScenario, 'file' | 'values'>;

  private constructor(folder: string, scenario: Pick<SumoScenario, 'file' | 'values'>) {
    this.#folder = folder;
    this.#scenario = scenario;
  }

  /**
   * Prepares the outputs in `folder`. Rejects with `SumoError` if an output file of the scenario is
   * not writable.
   */
  static async in(
    folder: string,
    scenario: Pick<SumoScenario, 'file' | 'values'>,
  ): Promise<Results> {
    const results = new Results(folder, scenario);
    const prefix = optionOf(scenario.values, 'prefix') ?? '';
    await mkdir(join(folder, dirname(`${prefix}-`)), { recursive: true });
    // SUMO replaces `TIME` in `output-prefix` with its start time, so such output paths cannot be
    // checked in advance.
    if (!prefix.includes('TIME')) {
      for (const option of ['trips', 'statistics'] as const)
        await results.#write(option, prefix, []);
    }
    return results;
  }

  /** The command-line options that make SUMO write all required outputs. */
  get args(): string[] {
    const precision = optionOf(this.#scenario.values, 'precision');
    const isCoarse = precision !== undefined && Number(precision) < PRECISION_MIN;
    return [
      '--tripinfo-output',
      join(this.#folder, TRIPS_FILE),
      '--statistic-output',
      join(this.#folder, STATISTICS_FILE),
      '--tripinfo-output.write-unfinished',
      'true',
      '--tripinfo-output.write-undeparted',
      'true',
      '--duration-log.statistics',
      'true',
      // Enables emission output for every vehicle, using SUMO's model for its class (HBEFA3).
      '--device.emissions.probability',
      '1',
      // Force XML output, because in SUMO 1.24 and later a scenario can select a tabular format.
      ...(this.#scenario.values.has('output.format') ? ['--output.format', 'xml'] : []),
      ...(isCoarse ? ['--precision', `${PRECISION_MIN}`] : []),
    ];
  }

  /**
   * Parses the results and copies them to the scenario's outputs. Call this after SUMO has exited.
   */
  async read(): Promise<Trips & Statistics> {
    const [trips, statistics] = [await this.#find(TRIPS_FILE), await this.#find(STATISTICS_FILE)];
    const { values } = this.#scenario;
    const reader = createTripsReader();
    const filterTrips = async function* () {
      for await (const text of streamWholeElements(trips.file)) {
        reader.write(text);
        yield filterTripinfo(text, values);
      }
    };
    await this.#write('trips', trips.prefix, filterTrips());
    const text = await readFile(statistics.file, 'utf8');
    await this.#write('statistics', statistics.prefix, [text]);
    return { ...reader.end(), ...readStatistics(text) };
  }

  /**
   * Finds an output file by suffix, because SUMO prepends the scenario's `output-prefix` to its
   * name.
   */
  async #find(name: string): Promise<{ file: string; prefix: string }> {
    const files = await readdir(this.#folder, { recursive: true });
    const found = files.find((file) => file.endsWith(name));
    if (found === undefined) throw new SumoError('SUMO did not write its result files');
    return { file: join(this.#folder, found), prefix: found.slice(0, -name.length) };
  }

  /**
   * Writes one of the output files that the scenario specifies. `text` is always read to the end,
   * even if that output is disabled.
   */
  async #write(
    option: 'trips' | 'statistics',
    prefix: string,
    text: AsyncIterable<string> | Iterable<string>,
  ): Promise<void> {
    const { file, values } = this.#scenario;
    const target = optionOf(values, option) ?? '-';
    if (DISCARDED_OUTPUTS.has(target.toLowerCase())) {
      for await (const _ of text);
      return;
    }
    const path = resolve(dirname(file), target);
    const outputPath = join(dirname(path), `${prefix}${basename(path)}`);
    try {
      const compressor = path.endsWith('.gz') ? createGzip() : new PassThrough();
      await pipeline(text, compressor, createWriteStream(outputPath));
    } catch (error) {
      if (error instanceof SumoError) throw error;
      const { code } = error as NodeJS.ErrnoException;
      throw new SumoError(`cannot write the scenario's output file ${outputPath} (${code})`);
    }
  }
}

const DISCARDED_OUTPUTS = new Set(['/dev/null', 'nul', 'stdout', 'stderr', '-']);

/**
 * Streams a SUMO output file in chunks. Each chunk ends just before a child of the root element.
 */
async function* streamWholeElements(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8')) {
    rest += chunk;
    let end = rest.lastIndexOf(CHILD_TAG_PREFIX);
    while (end > 0 && rest[end + CHILD_TAG_PREFIX.length] === '/') {
      end = rest.lastIndexOf(CHILD_TAG_PREFIX, end - 1);
    }
    if (end <= 0) continue;
    yield rest.slice(0, end + 1);
    rest = rest.slice(end + 1);
  }
  yield rest;
}

/**
 * The text that precedes the opening or closing tag of a direct child of the XML root element: a
 * line break, indentation and `<`.
 */
const CHILD_TAG_PREFIX = '\n    <';

/**
 * Removes from SUMO's output the trips and emission data that the scenario's own configuration did
 * not request.
 */
const filterTripinfo = (text: string, values: SumoScenario['values']): string => {
  const isEnabled = (name: string) => /^(true|1|t|yes|on|x)$/i.test(values.get(name) ?? '');
  const unfinished = isEnabled('tripinfo-output.write-unfinished');
  const undeparted = isEnabled('tripinfo-output.write-undeparted');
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
