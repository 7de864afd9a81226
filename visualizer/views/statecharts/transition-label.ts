/**
 * Words the labels of transitions. Outside Raft, an event is shown by its type.
 * The triggers `always` and `clock.due`, the name of a delay and the events of `peer` do not say when a
 * transition is taken, so the condition from its description is shown instead.
 */

import { formatMessageType } from '../../../protocol/cluster/raft-names.ts';
import { type Chart, type ChartTransition, DEADLINE_EVENT, formatTrigger } from './chart.ts';
import { findRaftLabel } from './raft-labels.ts';

export interface Span {
  readonly text: string;
  /** Determines the colour. */
  readonly kind: 'trigger' | 'condition' | 'guard' | 'actions' | 'note';
}

/** Adds Raft's names and the conditions to a chart of one of Greenwave's own machines. */
export const addProjectTerms = (chart: Chart): Chart => ({
  ...chart,
  transitions: chart.transitions.map((transition) => {
    const condition = readCondition(transition);
    const term = formatMessageType(formatTrigger(transition));
    return { ...transition, term, ...(condition !== undefined && { condition }) };
  }),
});

/** Descriptions have the form `Condition: effect.` or `Condition.` */
const readCondition = ({ kind, trigger, description }: ChartTransition): string | undefined =>
  kind === 'event' && trigger !== DEADLINE_EVENT && !trigger.startsWith('peer.')
    ? undefined
    : description?.replace(/:.*|\.$/, '');

/** Formats the trigger as the machine declares it, with Raft's name for a message. */
export const formatNamedTrigger = (transition: ChartTransition): string =>
  transition.term ?? formatTrigger(transition);

/** Returns the one short label of an edge. It names the first trigger, and counts the others. */
export const summariseTransitions = (
  machine: string,
  transitions: readonly ChartTransition[],
): Span[] => {
  const raftLabel = findRaftLabel(machine, transitions);
  if (raftLabel !== undefined) return [{ text: raftLabel, kind: 'condition' }];
  const [text, ...others] = new Set(
    transitions.map((one) => one.condition ?? formatNamedTrigger(one)),
  );
  if (text === undefined) return [];
  const rest: Span[] =
    others.length > 0 ? [{ text: `or ${others.length} more`, kind: 'note' }] : [];
  return [{ text, kind: 'condition' }, ...rest];
};

/** Returns the trigger, the guard and the actions of a transition, as the machine declares them. */
export const detailTransition = (transition: ChartTransition): Span[] => {
  const { kind, trigger, actions } = transition;
  const needsGuard = kind === 'always' || trigger === DEADLINE_EVENT;
  const guard = transition.guard ?? (needsGuard ? transition.condition : undefined);
  const spans: Span[] = [{ text: formatNamedTrigger(transition), kind: 'trigger' }];
  if (guard !== undefined) spans.push({ text: `[${guard}]`, kind: 'guard' });
  if (actions.length > 0) spans.push({ text: `/ ${actions.join(', ')}`, kind: 'actions' });
  return spans;
};

/** Wraps a phrase at spaces, and indents its further lines. Longer words are not split. */
export const wrapSpans = (spans: readonly Span[], maxChars: number): Span[][] => {
  const lines: Span[][] = [];
  let length = Number.POSITIVE_INFINITY;
  for (const { text, kind } of spans) {
    // Raft's name for a message stays on one line.
    for (const word of text.match(/\([A-Z][^)]*\)|\S+/g) ?? []) {
      const isWrapped = length + 1 + word.length > maxChars;
      const part = lines.length === 0 ? word : ` ${word}`;
      if (isWrapped) lines.push([]);
      length = (isWrapped ? 0 : length) + part.length;
      const line = lines.at(-1) ?? [];
      const previous = line.at(-1)?.kind === kind ? line.pop()?.text : undefined;
      line.push({ text: (previous ?? '') + part, kind });
    }
  }
  return lines;
};

export const joinSpans = (spans: readonly Span[]): string => spans.map(({ text }) => text).join('');
