/**
 * Opens the files that the user has selected as a source: a district to simulate, a journal, or
 * event logs. The files never leave the browser.
 */
import { LogError } from '../../../formats/event-log/log-error.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { readFileBytes } from '../file-bytes.ts';
import { decodeJournal, FileSource, parseJournal } from '../file-source.ts';
import { parseSimulationQuery } from '../simulation-link.ts';
import { SimulationSource } from '../simulation-source.ts';
import type { Source } from '../source.ts';
import type { ImportOutcome, OpenedDistrict, RejectedFiles } from './import-messages.ts';

export type OpenResult =
  | { readonly kind: 'opened'; readonly source: Source; readonly district?: OpenedDistrict }
  | RejectedFiles;

/** Never rejects: any failure is returned as a mistake. `signal` stops the import. */
export const openFiles = async (
  files: readonly File[],
  signal: AbortSignal,
): Promise<OpenResult> => {
  let otherwise: RejectedFiles | undefined;
  try {
    const outcome = await importInWorker(files, signal);
    if (outcome.kind === 'rejected') return outcome;
    if (outcome.kind === 'district') {
      return { kind: 'opened', source: createSimulation(outcome), district: outcome };
    }
    if (outcome.kind === 'districtLogs') {
      const logs = files.filter(({ name }) => outcome.logs.includes(name));
      return { kind: 'opened', source: await openEventLogs(logs, outcome.content) };
    }
    otherwise = outcome.otherwise;
    const file = files.find(({ size }) => size > 0);
    const isJournal = outcome.kind === 'journal' && file !== undefined;
    return { kind: 'opened', source: await (isJournal ? openJournal(file) : openEventLogs(files)) };
  } catch (error) {
    if (otherwise && error instanceof LogError) return otherwise;
    const { message } = error as Error;
    const namesFile = error instanceof LogError || error instanceof OperatorError;
    const place = namesFile ? '' : files.map(({ name }) => name).join(', ');
    return { kind: 'rejected', mistakes: [{ place, message }] };
  }
};

const importInWorker = (files: readonly File[], signal: AbortSignal): Promise<ImportOutcome> => {
  const worker = new Worker(new URL('./import-worker.ts', import.meta.url), { type: 'module' });
  return new Promise<ImportOutcome>((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
    worker.addEventListener('message', ({ data }) => resolve(data));
    worker.addEventListener('error', ({ message = 'the worker could not be loaded' }) =>
      reject(new Error(`the import failed: ${message}`)),
    );
    worker.postMessage(files);
  }).finally(() => worker.terminate());
};

export const createSimulation = ({ fileName, content }: OpenedDistrict): Source => {
  const { seed } = parseSimulationQuery(new URLSearchParams(location.search));
  const district = { title: fileName, file: content };
  return new SimulationSource({ seed, district, untilMs: 0, done: [] });
};

/** Loads the readers of event logs on demand, because most visits need none. */
const openEventLogs = async (files: readonly File[], districtFile?: object): Promise<Source> =>
  (await import('../event-log-source.ts')).openEventLogs(files, districtFile);

const openJournal = async (file: File): Promise<Source> =>
  new FileSource(file.name, parseJournal(decodeJournal(await readFileBytes(file)), file.name));
