/**
 * Formats a statechart as a Mermaid diagram, which GitHub and editors can render. Targetless
 * transitions are listed below the diagram, because drawing them as arrows would obscure the other
 * transitions.
 */
import type {
  Chart,
  ChartState,
  ChartTransition,
} from '../../visualizer/views/statecharts/chart.ts';
import { flattenStates, formatTrigger } from '../../visualizer/views/statecharts/chart.ts';

/** Mermaid does not accept these words as ids. */
const KEYWORD = /^(state|note|class|classDef|style|scale|click|href|default|direction|root)$/i;

type StateIds = (path: string) => string;

/** A state's id is its name, unless that is ambiguous, so that the source of a diagram is readable. */
const createStateIds = (root: ChartState): StateIds => {
  const byName = Map.groupBy(flattenStates(root), ({ name }) => name);
  return (path) => {
    const name = path.split('.').at(-1) ?? '';
    const isUsable = byName.get(name)?.length === 1 && !KEYWORD.test(name);
    return isUsable ? name : `s_${path.replaceAll('.', '_')}`;
  };
};

const stateLines = (state: ChartState, indent: string, toStateId: StateIds): string[] => {
  const stateId = toStateId(state.path);
  const isAliased = stateId !== state.name;
  if (state.states.length === 0 && !isAliased) return [`${indent}${stateId}`];
  const label = `${indent}state ${isAliased ? `"${state.name}" as ` : ''}${stateId}`;
  if (state.states.length === 0) return [label];
  const inner = `${indent}  `;
  return [
    `${label} {`,
    ...(state.initial === undefined ? [] : [`${inner}[*] --> ${toStateId(state.initial)}`]),
    ...state.states.flatMap((child) => stateLines(child, inner, toStateId)),
    `${indent}}`,
  ];
};

const formatLabel = (transition: ChartTransition): string =>
  `${formatTrigger(transition)}${transition.guard ? ` [${transition.guard}]` : ''}`
    .replaceAll(':', ' ')
    .replaceAll(';', ',');

/**
 * Merges all transitions between the same two states into one arrow, with one label line per
 * transition.
 */
const formatArrows = (transitions: readonly ChartTransition[], toStateId: StateIds): string[] => {
  const labels = new Map<string, string[]>();
  for (const transition of transitions) {
    const { from, to } = transition;
    if (to === undefined || (from === to && !transition.isReentry)) continue;
    const arrow = `${toStateId(from)} --> ${toStateId(to)}`;
    labels.getOrInsert(arrow, []).push(formatLabel(transition));
  }
  return [...labels].map(([arrow, lines]) => `  ${arrow} : ${[...new Set(lines)].join('<br/>')}`);
};

export const formatMermaid = ({ root, transitions }: Chart): string => {
  const targetless = transitions.filter(({ to }) => to === undefined);
  const events = [
    ...new Set(targetless.map((transition) => `\`${formatTrigger(transition)}\``)),
  ].sort();
  const toStateId = createStateIds(root);
  const chart = [
    '```mermaid',
    'stateDiagram-v2',
    ...stateLines(root, '  ', toStateId),
    ...formatArrows(transitions, toStateId),
    '```',
  ].join('\n');
  return events.length > 0
    ? `${chart}\n\nEvents handled without a state change: ${events.join(', ')}.`
    : chart;
};
