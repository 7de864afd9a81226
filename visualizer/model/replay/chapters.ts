/**
 * Divides the steps of a replay into chapters. The two sides of a cut act in turns, so a chapter
 * does not follow every step: it ends only when the story advances, or begins anew.
 */
import type { Episode } from '../episode-view.ts';
import { isExpectedLoss, isRepair } from '../faults.ts';
import type { Step } from './step.ts';

export interface Chapter {
  readonly title: string;
  /** The index of its first step. */
  readonly start: number;
}

/** The usual order of the chapters. */
const TITLES = [
  'Before',
  'Fault',
  'Repair',
  'Detection',
  'Election',
  'Replication',
  'New voters',
  'Result',
  'Violation',
] as const;
type Title = (typeof TITLES)[number] | 'Shutdown';

const TITLES_BY_KIND: Partial<Record<Step['kind'], Title>> = {
  before: 'Before',
  resumption: 'Repair',
  yield: 'Repair',
  suspicion: 'Detection',
  leaderLost: 'Detection',
  stepDown: 'Detection',
  transfer: 'Election',
  preVoteRequest: 'Election',
  candidacy: 'Election',
  elected: 'Election',
  append: 'Replication',
  discard: 'Replication',
  catchUp: 'Replication',
  commit: 'Replication',
  refusal: 'Replication',
  omission: 'Result',
  uncommitted: 'Result',
  signals: 'Result',
  violation: 'Violation',
};

/** The kinds of step with which the story begins anew. */
const TURNS: readonly Step['kind'][] = ['fault', 'resumption', 'yield', 'transfer', 'candidacy'];

const titleOf = ({ kind, events = [], district }: Step): Title | undefined => {
  if (kind === 'commit' && events.some(({ reason }) => reason)) return 'New voters';
  const fault = events.find((event) => event.fault)?.fault;
  if (!fault) return TITLES_BY_KIND[kind];
  if (fault.kind === 'stopping' || isExpectedLoss(fault, district)) return 'Shutdown';
  return isRepair(fault) ? 'Repair' : 'Fault';
};

const rankOf = (title: string | undefined): number =>
  (TITLES as readonly (string | undefined)[]).indexOf(title);

export const listChapters = (steps: readonly Step[], { kind }: Episode): Chapter[] => {
  const chapters: Chapter[] = [];
  for (const [start, step] of steps.entries()) {
    // The replay of a violation leaves out its first steps, not its last.
    if (kind === 'violation' && step.kind === 'omission') continue;
    const [title, current] = [titleOf(step), chapters.at(-1)?.title];
    if (!title || title === current) continue;
    if (TURNS.includes(step.kind) || rankOf(title) > rankOf(current))
      chapters.push({ title, start });
  }
  // A retirement begins with the replication of its own entry.
  return chapters.map((chapter, k) =>
    kind === 'retirement' && k === 1 && chapter.title === 'Replication'
      ? { ...chapter, title: 'Retirement' }
      : chapter,
  );
};

/** Returns the position of the chapter that has the step. */
export const findChapter = (chapters: readonly Chapter[], step: number): number =>
  chapters.findLastIndex(({ start }) => start <= step);
