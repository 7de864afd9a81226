/** Reads what a study of a Synchro file starts from: the file, the chosen signals and newer counts. */

import type { ReportActivity } from '../../protocol/activity.ts';
import { formatList } from '../../protocol/list-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createLineReporter } from '../csv/lines.ts';
import { withImportErrors } from '../import/import-result.ts';
import type { Warning } from '../import/imported-district.ts';
import {
  applyPeakHour,
  type CountChoice,
  type PeakHour,
  type UnmatchedCount,
} from './counts/peak-hour.ts';
import { isVolumeFile, parseVolumeFile, type VolumeFile } from './counts/volume-file.ts';
import { findNeighbourhood } from './neighbourhood.ts';
import type { Controller } from './utdf/controller.ts';
import { explainPlaceholder, readControllers } from './utdf/controller-reader.ts';
import {
  createRefusal,
  describeOtherDefects,
  findDefects,
  formatNodes,
  omitNodes,
} from './utdf/defects.ts';
import { listSignals, type SignalNodes, selectControllers } from './utdf/signal-selection.ts';
import { readTables, SynchroError, type Tables } from './utdf/tables.ts';
import { findUnreadColumns, UNREAD_COLUMNS } from './utdf/unread-columns.ts';
import { findUnusedTraffic } from './utdf/unused-traffic.ts';
import { readUtdfChunks, readUtdfText } from './utdf/utdf-text.ts';

export interface SynchroInputOptions extends CountChoice {
  readonly street?: readonly string[] | undefined;
  readonly signals?: readonly string[] | undefined;
  readonly plan?: string | undefined;
  /** The paths of UTDF volume files. */
  readonly counts?: readonly string[] | undefined;
}

export interface SynchroInput {
  readonly text: string;
  /**
   * The tables of `text`, with the newer counts in place of its volumes, and without the defective
   * nodes that the study does not need.
   */
  readonly tables: Tables;
  /** All controllers of the tables. `ids` has the chosen ones, including placeholders. */
  readonly controllers: readonly Controller[];
  readonly ids: readonly string[];
  readonly peakHour?: PeakHour;
  readonly unmatchedCounts?: readonly UnmatchedCount[];
  readonly warnings: readonly Warning[];
}

/**
 * Throws `SynchroError` if the text has none of the chosen signals, or a defect that their study
 * depends on.
 */
export const parseSynchroInput = (
  text: string,
  { street, signals: numbers, plan }: SynchroInputOptions = {},
  {
    file = 'the Synchro file',
    onProgress,
  }: { file?: string; onProgress?: ReportActivity | undefined } = {},
): SynchroInput => {
  const original = readTables(text, plan, createLineReporter(file, onProgress));
  if ([...original.timeplans.keys()].every((node) => node === '')) {
    throw new SynchroError(
      '[Timeplans] has no signal controllers under a header RECORDNAME,INTID,DATA',
    );
  }
  const signals = listSignals(original);
  const chosen = selectControllers(original, signals, { streets: street, signals: numbers });
  const timed = (some: readonly SignalNodes[]) =>
    some.filter(({ id }) => explainPlaceholder(original, id) === undefined);
  const own = new Set(chosen.flatMap(({ id, nodes }) => [id, ...nodes]));
  const near = findNeighbourhood(original, { signals: timed(signals), chosen: timed(chosen) });
  const unread = findUnreadColumns(original, (node) => own.has(node));
  const { tables, ignored } = separateDefects(original, { own, near, unread }, onProgress);
  if (timed(chosen).length === 0) {
    const reasons = chosen.map(({ id }) => explainPlaceholder(original, id) ?? '');
    const notes = unread.map(({ message }) => `; ${message}`).join('');
    throw new SynchroError(`no chosen signal has a timing: ${formatList(reasons)}${notes}`);
  }
  const warnings = [...unread, ...ignored];
  for (const { nodes } of timed(chosen))
    warnings.push(...nodes.flatMap((node) => findUnusedTraffic(tables, node)));
  // A placeholder beside a chosen signal matters, because traffic is taken to pass it freely.
  const isRelevant = (id: string) =>
    own.has(id) || (near.has(id) && explainPlaceholder(original, id) !== undefined);
  const controllers = readControllers(tables, (warning) => {
    if (isRelevant(warning.place)) warnings.push(warning);
  });
  if (plan === undefined && tables.plans.length > 1) {
    warnings.push({
      place: `timing plan ${tables.plan}`,
      message: `used because it is the first; --plan selects one of ${tables.plans.join(', ')}`,
    });
  }
  return { text, tables, controllers, ids: chosen.map(({ id }) => id), warnings };
};

interface StudyArea {
  /** The ids and nodes of the chosen signals. `near` adds their neighbourhood. */
  readonly own: ReadonlySet<string>;
  readonly near: ReadonlySet<string>;
  /** A misspelt heading may be the cause of a defect, so a refusal repeats these warnings. */
  readonly unread: readonly Warning[];
}

/** Throws for the defects that the study depends on. Otherwise omits the distant defective nodes. */
const separateDefects = (
  original: Tables,
  { own, near, unread }: StudyArea,
  onProgress?: ReportActivity,
) => {
  const { network, positions, study } = findDefects(original, onProgress);
  const local = [...positions, ...study];
  const blocking = [
    ...network.filter(({ node }) => own.has(node) || near.has(node)),
    ...local.filter(({ node }) => own.has(node)),
  ];
  const messages = new Set(blocking.map(({ message }) => message));
  const others = [...network, ...local].filter(({ message }) => !messages.has(message));
  const ignored = describeOtherDefects(others);
  if (blocking.length > 0) {
    const beside = blocking.filter(({ node }) => !own.has(node));
    const notes = [...unread, ...ignored].map(({ message }) => message);
    if (beside.length > 0)
      notes.unshift(`the study needs ${formatNodes(beside)}, next to the chosen signals`);
    throw createRefusal(blocking, notes);
  }
  const distant = others.map(({ node }) => node).filter((node) => !near.has(node));
  return { tables: omitNodes(original, new Set(distant)), ignored };
};

/**
 * Runs a study of the input. If it is refused, the error also names the columns that were not read,
 * which may be the cause.
 */
export const withStudyErrors = <T>(
  file: string,
  { warnings }: SynchroInput,
  study: () => Promise<T>,
): Promise<T> =>
  withImportErrors(file, [SynchroError], () =>
    study().catch((error: unknown) => {
      if (!(error instanceof SynchroError)) throw error;
      const unread = warnings.filter(({ place }) => place === UNREAD_COLUMNS);
      throw new SynchroError([error, ...unread].map(({ message }) => message).join(';\n'));
    }),
  );

/** Parses a copy of the input's text with new timings. All else stays as the study has read it. */
export const rereadTables = ({ tables }: SynchroInput, text: string): Tables => {
  const written = readTables(text, tables.plan);
  const pick = (name: 'timeplans' | 'phases') =>
    new Map([...written[name]].filter(([id]) => tables[name].has(id)));
  const { links, lanes } = tables;
  return { ...written, links, lanes, timeplans: pick('timeplans'), phases: pick('phases') };
};

/** Throws an `OperatorError` that names the file at fault. */
export const readSynchroInput = async (
  file: string,
  options: SynchroInputOptions,
  onProgress?: ReportActivity,
): Promise<SynchroInput> => {
  const { counts = [], period, days } = options;
  if ((period || days) && counts.length === 0) {
    throw new OperatorError(
      `${period ? '--period' : '--days'} selects from a volume file; add --counts FILE`,
    );
  }
  const warnings: Warning[] = [];
  const warn = (warning: Warning) => void warnings.push(warning);
  const input = await withImportErrors(file, [SynchroError], async () =>
    parseSynchroInput(await readUtdfText(file, warn), options, { file, onProgress }),
  );
  input.warnings.forEach(warn);
  if (!counts.includes(file) && isVolumeFile(input.text)) {
    const message = 'its table of counts is not used; to use it, name the file with --counts too';
    warnings.push({ place: file, message });
  }
  if (counts.length === 0) return { ...input, warnings };
  const nodes = input.controllers.flatMap((one) => (input.ids.includes(one.id) ? one.nodes : []));
  const files: VolumeFile[] = [];
  for (const name of counts) {
    onProgress?.(`reading ${name}`);
    const onLine = createLineReporter(name, onProgress);
    const parse = async () => parseVolumeFile(await readUtdfChunks(name), nodes, name, onLine);
    files.push(await withImportErrors(name, [SynchroError], parse));
  }
  warnings.unshift(...files.flatMap((one) => one.warnings));
  const source = `${file} with ${formatList(counts)}`;
  const counted = await withImportErrors(source, [SynchroError], async () =>
    applyPeakHour(input.tables, { files, nodes, period, days }, warn, onProgress),
  );
  return { ...input, ...counted, warnings };
};
