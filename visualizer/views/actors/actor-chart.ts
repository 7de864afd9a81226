/** Finds the chart and the name of an actor from the definitions that its program has sent. */
import { memoise } from '../../../protocol/memoise.ts';
import type { Actor } from '../../model/actor-log.ts';
import { type Chart, type ChartState, flattenStates } from '../statecharts/chart.ts';
import { toFields } from '../statecharts/definition-values.ts';
import { readChart } from '../statecharts/read-chart.ts';
import { createEmptyChart } from '../statecharts/unknown-states.ts';

/** Above these limits, a layout can take minutes. */
export const STATES_MAX = 1_000;
export const TRANSITIONS_MAX = 2_000;
const CACHED_DEFINITIONS_MAX = 200;

interface Reading {
  /** A chart without a name, because the names of Greenwave's machines select their labels. */
  readonly chart: Chart;
  /** False if the definition is only `{ id }`, which is what other logic than a machine sends. */
  readonly isMachine: boolean;
  /** The names of the invoked actors, by their ids. */
  readonly childNames: ReadonlyMap<string, string>;
}

/** Actors with the same definition share a chart, and therefore its layout. */
const readings = new Map<string, Reading | undefined>();
const EMPTY_CHART = createEmptyChart('');

/** An anonymous actor is identified by the state that invokes it. */
const listChildNames = ({ path, name: state, invokes }: ChartState): [string, string][] =>
  invokes.map(({ id, name, isAnonymous }) => [
    id,
    isAnonymous && path !== '' ? `${name} in ${state}` : name,
  ]);

const parseDefinition = (definition: string): Reading | undefined => {
  try {
    const config: unknown = JSON.parse(definition);
    const chart = readChart('', { config });
    return {
      chart: { ...chart, root: { ...chart.root, name: 'machine' } },
      isMachine: Object.keys(toFields(config)).some((key) => key !== 'id'),
      childNames: new Map(flattenStates(chart.root).flatMap(listChildNames)),
    };
  } catch {
    return undefined;
  }
};

const readDefinition = (definition: string): Reading | undefined => {
  const reading = readings.has(definition) ? readings.get(definition) : parseDefinition(definition);
  // The first key is then the least recently used.
  readings.delete(definition);
  readings.set(definition, reading);
  const [oldest = ''] = readings.keys();
  if (readings.size > CACHED_DEFINITIONS_MAX) readings.delete(oldest);
  return reading;
};

/** Returns an actor's chart, or why it is refused, or undefined if the actor is not a machine. */
export const findChart = ({ definition, refusal, state }: Actor): Chart | string | undefined => {
  if (refusal !== undefined) return refusal;
  if (definition === undefined) return state.value === undefined ? undefined : EMPTY_CHART;
  const reading = readDefinition(definition);
  if (!reading) return 'Its definition is not valid JSON, or is nested too deeply.';
  return reading.isMachine || state.value !== undefined ? reading.chart : undefined;
};

/** Returns why a chart is too large to draw, if it is. */
export const checkChartSize = ({ root, transitions }: Chart): string | undefined => {
  const stateCount = flattenStates(root).length - 1;
  if (stateCount > STATES_MAX)
    return `It has ${stateCount} states, and the limit is ${STATES_MAX}.`;
  if (transitions.length <= TRANSITIONS_MAX) return undefined;
  return `It has ${transitions.length} transitions, and the limit is ${TRANSITIONS_MAX}.`;
};

export const isCutChart = ({ root, transitions }: Chart): boolean =>
  [...flattenStates(root), ...transitions].some(({ isCut }) => isCut);

const omitStateActions = (state: ChartState): ChartState => ({
  ...state,
  entry: [],
  exit: [],
  states: state.states.map(omitStateActions),
});

/** Returns the same object for the same chart, because layouts are cached by chart. */
export const omitActions = memoise(
  (chart: Chart): Chart => ({
    ...chart,
    root: omitStateActions(chart.root),
    transitions: chart.transitions.map((one) => ({ ...one, actions: [] })),
  }),
);

/** XState generates the id of an invoked actor from its position, such as `0.worker.working`. */
const GENERATED_ID = /^\d+\./;

/** Returns the actor's id, or the name of its `src` if XState has generated the id. */
export const nameActor = (id: string, actors: ReadonlyMap<string, Actor>): string => {
  const { name, parentId = '' } = actors.get(id) ?? {};
  if (!name) return id.slice(id.indexOf('/') + 1);
  const definition = GENERATED_ID.test(name) ? actors.get(parentId)?.definition : undefined;
  return (definition && readDefinition(definition)?.childNames.get(name)) || name;
};
