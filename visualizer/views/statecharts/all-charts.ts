/**
 * The charts of a node's machines. They are read from the machines of this build, which are also
 * those that the simulation in the browser runs.
 */
import { machineOfActor } from '../../../actors/district/observability/principal-machines.ts';
import { steeringMachine } from '../../../gateways/ntcip/steering/steering.ts';
import { peerMachine } from '../../../machines/cluster/membership/peer.ts';
import { nodeMachine, nodeMachines } from '../../../machines/node.ts';
import { isRecord } from '../../../protocol/json.ts';
import type { Chart } from './chart.ts';
import { type MachineDefinition, readChart } from './read-chart.ts';
import { addProjectTerms } from './transition-label.ts';
import { createEmptyChart } from './unknown-states.ts';

const withSupervisor = { ...nodeMachines, node: nodeMachine };
/** `greenwave ntcip` writes the states of `steering` to its journal. */
const machines = Object.entries<MachineDefinition>({
  ...withSupervisor,
  peer: peerMachine,
  steering: steeringMachine,
});

const builtIn = new Map(
  machines.map(([name, machine]) => [
    name,
    { config: machine.config, chart: addProjectTerms(readChart(name, machine)) },
  ]),
);

/** Returns the chart of a machine, which is empty if this build does not have the machine. */
export const chartOf = (name: string): Chart => {
  const chart = builtIn.get(machineOfActor(name))?.chart ?? createEmptyChart(name);
  return chart.name === name ? chart : { ...chart, name };
};

export const charts: readonly Chart[] = Object.keys(withSupervisor).map(chartOf);

/**
 * Returns the charts for the definitions that a running node has sent, as JSON by machine. JSON
 * lacks the details of inline actions and composite guards. So a definition that equals this build's
 * gets this build's chart.
 */
export const readNodeCharts = (definitions: Readonly<Record<string, string>>): Chart[] =>
  Object.entries(definitions).map(([name, text]) => {
    const config: unknown = JSON.parse(text);
    const known = builtIn.get(machineOfActor(name));
    return known && isSerialisationOf(config, known.config)
      ? chartOf(name)
      : addProjectTerms(readChart(name, { config }));
  });

/** The names of functions are not compared, because bundlers change them. */
const isSerialisationOf = (json: unknown, original: unknown): boolean => {
  if (typeof original === 'function') return isRecord(json);
  if (typeof original !== 'object' || original === null) return json === original;
  if (typeof json !== 'object' || json === null) return false;
  const expected = Object.entries(original).filter(([, value]) => value !== undefined);
  const received = new Map(Object.entries(json));
  return (
    expected.length === received.size &&
    expected.every(([key, value]) => isSerialisationOf(received.get(key), value))
  );
};
