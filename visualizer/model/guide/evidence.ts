/** The part of the journal from which the outcome of a guided action is described. */
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { DistrictView } from '../district-view.ts';
import type { Episode } from '../episode-view.ts';

/** An event that takes longer than this is reported as missing. */
export const OVERDUE_MS = 10_000;

export interface Evidence {
  /** The district just before the action. */
  readonly before: DistrictView;
  /** The journal lines since then for which `isEvidence` holds. */
  readonly lines: readonly JournalLine[];
  /** The time up to which `lines` is complete. */
  readonly nowMs: number;
  readonly episodes: readonly Episode[];
}

const FACT_TYPES: readonly Fact['type'][] = [
  'election.elected',
  'replica.committed',
  'replica.restored',
  'phases.changed',
];

export const isEvidence = (line: JournalLine): boolean =>
  line.kind === 'fact'
    ? FACT_TYPES.includes(line.event.type)
    : ['lamps', 'process', 'error'].includes(line.kind);
