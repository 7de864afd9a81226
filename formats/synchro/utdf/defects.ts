/**
 * Lists all defects of a UTDF file, and decides which of them stop a study.
 *
 * Every defect belongs to a node, and stops a study only if the study needs that part of the node.
 * It needs everything at a chosen signal, the timing and streets of a neighbour, and nothing else.
 * The defects are found by running the ordinary readers with `onDefect`, and discarding what they
 * return, so a damaged cell never gets a substitute value.
 */

import type { ReportActivity } from '../../../protocol/activity.ts';
import { formatList } from '../../../protocol/list-text.ts';
import type { Warning } from '../../import/imported-district.ts';
import { readCalls } from './calls.ts';
import { DefectError, integers, REMEDY } from './cells.ts';
import type { Controller } from './controller.ts';
import {
  explainPlaceholder,
  listControllerIds,
  readController,
  readControllerNodes,
  readTimeplanCells,
} from './controller-reader.ts';
import { readLaneColumns } from './lanes.ts';
import { ALL_HEADINGS } from './movements.ts';
import { readOffsetReference } from './offset-reference.ts';
import { DURATION_S, readPhaseCells } from './phases.ts';
import { readStreets } from './streets.ts';
import { SynchroError, type Tables } from './tables.ts';
import { findUnreadColumns } from './unread-columns.ts';

export interface Defect {
  readonly node: string;
  readonly message: string;
}

/** The place of the warnings about defects that a study does not depend on. */
export const OTHER_SIGNALS = 'other signals';
const LISTED_MAX = 100;

const ignoreWarning = () => {};

/** Runs a reader for one node, and returns every defect that it meets. */
const inspect = (tables: Tables, node: string, read: (tables: Tables) => void): Defect[] => {
  const messages = new Set<string>();
  try {
    read({ ...tables, onDefect: (message) => messages.add(message) });
  } catch (error) {
    if (!(error instanceof DefectError)) throw error;
    // After a damaged cell, a contradiction between cells may be only its consequence.
    if (messages.size === 0) messages.add(error.defect);
  }
  return [...messages].map((message) => ({ node, message }));
};

const readApproaches = (tables: Tables, node: string): void => {
  const streets = readStreets(tables, ignoreWarning);
  for (const approach of ALL_HEADINGS.map((heading) => ({ node, heading }))) {
    if (streets.readUpstreamNode(approach) === undefined) continue;
    streets.readLengthM(approach);
    streets.readSpeedMps(approach);
    streets.readLaneCount(approach);
  }
};

const readStudySettings = (tables: Tables, controller: Controller): void => {
  const { id, phases } = controller;
  for (const record of ['Lock Timings', 'Master'])
    readTimeplanCells(tables, id, ignoreWarning).optional(record, integers(0, 1));
  for (const { number } of phases)
    readPhaseCells(tables, { id, number }, ignoreWarning).optional('MinSplit', DURATION_S);
  readCalls(tables, controller, ignoreWarning);
  readOffsetReference(tables, controller, ignoreWarning);
};

interface FileDefects {
  /** In the timing of the controllers, and in the streets of all nodes. */
  readonly network: Defect[];
  readonly positions: Defect[];
  /** In what only a study reads, such as volumes. */
  readonly study: Defect[];
}

export const findDefects = (tables: Tables, onProgress?: ReportActivity): FileDefects => {
  const found: FileDefects = { network: [], positions: [], study: [] };
  const check = (part: keyof FileDefects, node: string, read: (tables: Tables) => void) =>
    found[part].push(...inspect(tables, node, read));
  for (const id of listControllerIds(tables)) {
    if (explainPlaceholder(tables, id) !== undefined) continue;
    onProgress?.(`checking signal ${id}`);
    const nodes = readControllerNodes(tables, id, ignoreWarning);
    check('network', id, (lenient) => {
      const controller = readController(lenient, id, ignoreWarning);
      check('study', id, (others) => readStudySettings(others, controller));
    });
    check('positions', id, (lenient) => readStreets(lenient, ignoreWarning).readCentroid(nodes));
    for (const node of nodes) check('study', id, (lenient) => readLaneColumns(lenient, node));
  }
  for (const node of tables.links.keys()) {
    onProgress?.(`checking the streets of node ${node}`);
    check('network', node, (lenient) => readApproaches(lenient, node));
  }
  for (const { node, problem } of tables.repeated)
    found.study.push({ node, message: `${problem} (remove one of them)` });
  return found;
};

export const formatNodes = (defects: readonly Defect[]): string => {
  const nodes = [...new Set(defects.map(({ node }) => node))];
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${formatList(nodes)}`;
};

/** Several readers may meet one cell, which is listed once. */
const listMessages = (defects: readonly Defect[]): string[] => {
  const unique = [...new Map(defects.map((one) => [one.message, one])).values()];
  const rest = unique.slice(LISTED_MAX);
  return [
    ...unique.slice(0, LISTED_MAX).map(({ message }) => message),
    ...(rest.length > 0 ? [`and ${rest.length} more at ${formatNodes(rest)}`] : []),
  ];
};

/** Creates the refusal of a file. `notes` are further findings that would not refuse it. */
export const createRefusal = (
  defects: readonly Defect[],
  notes: readonly string[] = [],
): SynchroError => {
  const messages = listMessages(defects);
  if (messages.length === 1 && notes.length === 0)
    return new SynchroError(`${messages[0]}; ${REMEDY}`);
  const format = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
  return new SynchroError(
    [...format('the file has defects:', messages), ...format('also note:', notes), REMEDY].join(
      '\n',
    ),
  );
};

/** Runs a reader of the whole file. If it stops at a defect, the error lists all the others too. */
export const listingAllDefects = <T>(tables: Tables, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof SynchroError)) throw error;
    const first = error instanceof DefectError ? error.defect : error.message;
    const { network, positions } = findDefects(tables);
    const others = [...network, ...positions];
    const notes = findUnreadColumns(tables).map(({ message }) => message);
    if (others.length + notes.length === 0) throw error;
    throw createRefusal([{ node: '', message: first }, ...others], notes);
  }
};

/** Describes the defects that do not stop a study: first their nodes, and then each defect. */
export const describeOtherDefects = (defects: readonly Defect[], job = 'the study'): Warning[] =>
  (defects.length === 0
    ? []
    : [
        `these cells at ${formatNodes(defects)} are defective, but ${job} does not need them`,
        ...listMessages(defects),
      ]
  ).map((message) => ({ place: OTHER_SIGNALS, message }));

/** Returns the tables without these nodes. Streets that led through one of them end there. */
export const omitNodes = (tables: Tables, nodes: ReadonlySet<string>): Tables => {
  const omit = (table: Tables['links']) => new Map([...table].filter(([id]) => !nodes.has(id)));
  const { links, lanes, timeplans, phases } = tables;
  return {
    ...tables,
    links: omit(links),
    lanes: omit(lanes),
    timeplans: omit(timeplans),
    phases: omit(phases),
  };
};
