/** How a district is, in a word and in detail: for the list, the map and the order in which both stand. */
import { alarmRows, isUrgent } from '../../../protocol/alarm-rows.ts';
import type { Summary } from '../messages.ts';
import type { DistrictNews } from './city-state.ts';

/** A district that tells nothing for so long is not known to be well. Three summaries, in milliseconds. */
export const SILENT_MS = 35_000;

/** From worst to best. */
export const CONDITIONS = ['urgent', 'trouble', 'silent', 'well'] as const;
export type Condition = (typeof CONDITIONS)[number];

/** How a place differs from what is planned. The keys are those of the summary. */
const PLACES = {
  latched: { text: 'flashing red after a fault', condition: 'urgent' },
  unserved: { text: 'without a node', condition: 'trouble' },
  dark: { text: 'dark by order', condition: 'trouble' },
  flashing: { text: 'flashing by order', condition: 'trouble' },
  preempted: { text: 'green for an emergency vehicle', condition: 'well' },
} as const satisfies Partial<Record<keyof Summary, { text: string; condition: Condition }>>;

const KINDS = Object.keys(PLACES) as (keyof typeof PLACES)[];

export interface Exception {
  readonly text: string;
  readonly condition: Exclude<Condition, 'silent'>;
  readonly intersections: readonly string[];
}

/** The intersections that do not work as planned, by what they do instead: the worst first. */
export const exceptionsOf = (summary: Summary): Exception[] =>
  KINDS.filter((kind) => summary[kind].length > 0).map((kind) => ({
    ...PLACES[kind],
    intersections: summary[kind],
  }));

/** The standing alarms in a word. What several nodes say of the same thing is one alarm. */
export const alarmCountText = ({ alarms, alarmCount }: Summary): string => {
  const { length } = alarmRows(alarms);
  const isCut = alarmCount > alarms.length;
  return `${isCut ? 'more than ' : ''}${length} ${length === 1 && !isCut ? 'alarm' : 'alarms'}`;
};

/** What is wrong in a district, in a few words each. */
export const troublesOf = (summary: Summary): string[] => {
  const { leader, nodes, present, alarmCount } = summary;
  return [
    ...exceptionsOf(summary).map(({ text, intersections }) => `${intersections.length} ${text}`),
    ...(leader === undefined ? ['no leader'] : []),
    ...(present < nodes ? [`${nodes - present} of ${nodes} nodes missing`] : []),
    ...(alarmCount > 0 ? [alarmCountText(summary)] : []),
  ];
};

export const conditionOf = ({ summary, seenMs = 0 }: DistrictNews, nowMs: number): Condition => {
  if (!summary || nowMs - seenMs > SILENT_MS) return 'silent';
  const [worst] = exceptionsOf(summary);
  if (worst?.condition === 'urgent' || summary.alarms.some(({ alarm }) => isUrgent(alarm))) {
    return 'urgent';
  }
  const isWell = summary.leader !== undefined && summary.alarmCount === 0;
  return isWell && (worst?.condition ?? 'well') === 'well' ? 'well' : 'trouble';
};
