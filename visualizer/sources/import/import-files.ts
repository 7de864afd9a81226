/**
 * Reads a district file, or imports a Synchro file or a SUMO network, without a file system. It
 * uses the parsers, importers and validation of the commands, so the results are the same.
 */

import {
  type ImportedDistrict,
  toDistrictName,
  type Warning,
} from '../../../formats/import/imported-district.ts';
import { importNetwork } from '../../../formats/sumo/import/import-network.ts';
import { NetworkError, readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { importFileTables } from '../../../formats/synchro/import/import-utdf.ts';
import { listTimingPlans } from '../../../formats/synchro/import/timing-plans.ts';
import { readTables, SynchroError } from '../../../formats/synchro/utdf/tables.ts';
import { decodeUtdfText } from '../../../formats/synchro/utdf/utdf-decoding.ts';
import { formatProblemPath, type Problem } from '../../../protocol/assert.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { JSON_BYTES_MAX, JSON_LIMITS } from '../../../protocol/district/file-limits.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { markUnreviewed } from '../../../protocol/district/review-mark.ts';
import { findTimeZoneWarnings } from '../../../protocol/district/time-zone.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';
import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { type ParsedFile, parseBytes } from '../../../runtime/files/json-text.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { FILE_BYTES_MAX, readFileBytes, readFileHead, streamFileBytes } from '../file-bytes.ts';
import { detectFileFormat, type FileFormat } from './file-format.ts';
import type { Finding, ImportOutcome, OpenedDistrict, RejectedFiles } from './import-messages.ts';

/** Six times the size of the Synchro file of a city with 1,000 signals. */
const SYNCHRO_BYTES_MAX = 64 * 1024 * 1024;

interface DetectedFile {
  readonly file: File;
  readonly format: FileFormat;
}

/** The content of a district file before validation. */
interface Draft extends Pick<OpenedDistrict, 'format' | 'importWarnings'> {
  readonly content: unknown;
  /** Present if the content has positions in the user's file. */
  readonly locate?: ParsedFile['locate'];
}

/** Detects what the files are, and imports the district if they describe one. */
export const importFiles = async (files: readonly File[]): Promise<ImportOutcome> => {
  try {
    const detected: DetectedFile[] = [];
    // A power failure can leave an empty file among hundreds of event logs.
    const filled = files.filter(({ size }) => size > 0);
    for (const file of filled.length > 0 ? filled : files) {
      detected.push({ file, format: detectFileFormat(file.name, await readFileHead(file)) });
    }
    return await importDetected(detected);
  } catch (error) {
    if (!(error instanceof OperatorError)) throw error;
    return reject([error.message]);
  }
};

const importDetected = async (detected: readonly DetectedFile[]): Promise<ImportOutcome> => {
  const select = (...kinds: FileFormat['kind'][]) =>
    detected.filter(({ format }) => kinds.includes(format.kind)).map(({ file }) => file);
  const [main, ...others] = select('district', 'synchro', 'sumo');
  if (!main) {
    const describe = (kind: FileFormat['kind']) =>
      detected.flatMap(({ file, format }) =>
        format.kind === kind && format.description ? [`${file.name} is ${format.description}`] : [],
      );
    const [messages, doubts] = [describe('unsupported'), describe('eventLogs')];
    if (messages.length > 0) return reject(messages);
    // Together with other files, a journal is read as an event log.
    return {
      kind: detected.length === 1 && select('journal').length === 1 ? 'journal' : 'eventLogs',
      ...(doubts.length > 0 && { otherwise: reject(doubts) }),
    };
  }
  if (others.length > 0 && select('synchro').length <= others.length) {
    const names = [main, ...others].map(({ name }) => name).join(', ');
    return reject([`${names} cannot be combined; open one of them at a time`]);
  }
  const draft = select('district').includes(main)
    ? await readDistrictFile(main)
    : select('sumo').includes(main)
      ? await importSumoFile(main)
      : await importSynchroFiles(main, others);
  const logs = select('eventLogs').map(({ name }) => name);
  // A file with a description is only tried as an event log.
  const hasLog = detected.some(({ format }) => format.kind === 'eventLogs' && !format.description);
  const ignored = select('unsupported', 'eventLogs', 'journal').map(({ name }) => ({
    place: name,
    message: `is ignored; the signals come from ${main.name}, and the traffic is generated`,
  }));
  const importWarnings = [...ignored, ...draft.importWarnings];
  const outcome = validate(main.name, { ...draft, importWarnings });
  return hasLog && outcome.kind === 'district'
    ? { kind: 'districtLogs', content: outcome.content, logs }
    : outcome;
};

const reject = (messages: readonly string[]): RejectedFiles => ({
  kind: 'rejected',
  mistakes: messages.map((message) => ({ place: '', message })),
});

const readDistrictFile = async (file: File): Promise<Draft> => {
  const bytes = await readFileBytes(file, JSON_BYTES_MAX);
  const { value, locate } = parseBytes(file.name, bytes, JSON_LIMITS.district);
  return { format: 'district', content: value, importWarnings: [], locate };
};

const importSumoFile = (file: File): Promise<Draft> =>
  withFileName(file, async () => {
    const network = await readSumoNetwork(streamFileText(file));
    const name = toDistrictName(file.name);
    return toDraft('sumo', importNetwork(network, { name, isNumbered: true }));
  });

/** Each of `planFiles` adds its timing plans to the streets of `file`. */
const importSynchroFiles = async (file: File, planFiles: readonly File[]): Promise<Draft> => {
  const guesses: Warning[] = [];
  const readText = (one: File) =>
    decodeUtdfText(streamFileBytes(one, SYNCHRO_BYTES_MAX), (message) =>
      guesses.push({ place: one.name, message }),
    );
  const read = (one: File) => withFileName(one, async () => readTables(await readText(one)));
  const name = toDistrictName(file.name);
  const tables = await read(file);
  const plans = listTimingPlans(tables, name);
  for (const planFile of planFiles)
    plans.push(...listTimingPlans(await read(planFile), toDistrictName(planFile.name)));
  const imported = await withFileName(file, async () => importFileTables(tables, { name, plans }));
  return toDraft('synchro', { ...imported, warnings: [...guesses, ...imported.warnings] });
};

const toDraft = (format: Draft['format'], { district, warnings }: ImportedDistrict): Draft => {
  const ids = new Set(district.intersections.map(({ id }) => id));
  // On its own, a numeric id would look like a line number.
  const describe = (place: string) =>
    ids.has(place) || /^\d+$/.test(place) ? `intersection ${place}` : place;
  const importWarnings = warnings.map(({ place, message }) => ({
    place: describe(place),
    message,
  }));
  return { format, content: markUnreviewed(district), importWarnings };
};

async function* streamFileText(file: File): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  for await (const bytes of streamFileBytes(file, FILE_BYTES_MAX)) yield decoder.write(bytes);
  yield decoder.end();
}

/** Converts the errors of the parsers into an `OperatorError` that names the file. */
const withFileName = async <T>({ name }: File, read: () => Promise<T>): Promise<T> => {
  try {
    return await read();
  } catch (error) {
    const isMistake =
      error instanceof EncodingError ||
      error instanceof NetworkError ||
      error instanceof SynchroError;
    throw isMistake ? new OperatorError(`${name}: ${error.message}`) : error;
  }
};

const validate = (
  fileName: string,
  { format, content, importWarnings, locate }: Draft,
): ImportOutcome => {
  const toFindings = (problems: readonly Problem[]): Finding[] => {
    const positions = locate?.(problems) ?? [];
    return problems.map(({ path, message }, k) => {
      const position = positions[k];
      if (!position) return { place: formatProblemPath(path), message };
      return {
        place: `line ${position.line}, column ${position.column}`,
        message: `${formatProblemPath(path)}: ${message}`,
      };
    });
  };
  const result = checkDistrict(content);
  if ('problems' in result) return { kind: 'rejected', mistakes: toFindings(result.problems) };
  return {
    kind: 'district',
    fileName,
    format,
    // `checkDistrict` accepts only objects.
    content: content as object,
    intersectionCount: result.district.intersections.length,
    importWarnings,
    timingWarnings: toFindings([
      ...findTimeZoneWarnings(result.district),
      ...listTimingWarnings(result.district),
    ]),
  };
};

const listTimingWarnings = (district: District): Problem[] =>
  (district.numbered ?? district).intersections.flatMap((intersection, k) =>
    findTimingWarnings(intersection, district.plans).map(({ path, message }) => ({
      path: path[0] === 'plans' ? path : ['intersections', k, ...path],
      message: `at ${intersection.id}, ${message}`,
    })),
  );
