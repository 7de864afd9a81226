/**
 * The subcommands of `greenwave`, grouped and ordered as in the help output. Each subcommand is
 * loaded on demand, because together they import hundreds of modules.
 */
import type { DocumentedCommand } from './options/documented-command.ts';

interface ListedCommand {
  readonly name: string;
  readonly description: string;
  readonly import: () => Promise<DocumentedCommand>;
}

export const commandGroups: Readonly<Record<string, readonly ListedCommand[]>> = {
  'Run a district': [
    {
      name: 'up',
      description: 'Run a whole district on this machine, with simulated traffic',
      import: async () => (await import('./commands/up.ts')).upCommand,
    },
    {
      name: 'node',
      description: 'Run one node: the controller of one intersection',
      import: async () => (await import('./commands/node.ts')).nodeCommand,
    },
    {
      name: 'lamps',
      description: 'Run the lamp drivers, which switch the lamps and reject unsafe commands',
      import: async () => (await import('./commands/lamps.ts')).lampsCommand,
    },
    {
      name: 'inputs',
      description: 'Connect detectors, push buttons and preemption contacts to a node',
      import: async () => (await import('./commands/inputs.ts')).inputsCommand,
    },
    {
      name: 'lamp-test',
      description: 'Light every bulb of an intersection in turn, on a closed road',
      import: async () => (await import('./commands/lamp-test.ts')).lampTestCommand,
    },
  ],
  'Create and convert district files': [
    {
      name: 'new',
      description: 'Create a district file from a short description of one intersection',
      import: async () => (await import('./commands/new.ts')).newCommand,
    },
    {
      name: 'import',
      description: 'Create a district file from a SUMO network, a map or Synchro data',
      import: async () => (await import('./commands/import.ts')).importCommand,
    },
    {
      name: 'export',
      description: 'Export a district as SUMO signal programs or as a GeoJSON map',
      import: async () => (await import('./commands/export.ts')).exportCommand,
    },
    {
      name: 'split',
      description: 'Split a city into districts that each fit in one network segment',
      import: async () => (await import('./commands/split.ts')).splitCommand,
    },
  ],
  'Study traffic and signal timing': [
    {
      name: 'retime',
      description: 'Find better cycles, splits and offsets for a Synchro file or a SUMO scenario',
      import: async () => (await import('./commands/retime.ts')).retimeCommand,
    },
    {
      name: 'scenario',
      description: 'Build a SUMO scenario from the streets, volumes and timing of a Synchro file',
      import: async () => (await import('./commands/scenario.ts')).scenarioCommand,
    },
    {
      name: 'drive',
      description: 'Run a SUMO scenario in virtual time, and measure delay and stops',
      import: async () => (await import('./commands/drive.ts')).driveCommand,
    },
    {
      name: 'bench-traffic',
      description: 'Compare all control modes, including SUMO’s, on a set of SUMO scenarios',
      import: async () => (await import('./commands/bench-traffic.ts')).benchTrafficCommand,
    },
    {
      name: 'measures',
      description: 'Compute performance measures from the event logs of any controller',
      import: async () => (await import('./commands/measures.ts')).measuresCommand,
    },
  ],
  'Monitor a district': [
    {
      name: 'status',
      description: 'Show the running nodes, the leader and the commit index of each node',
      import: async () => (await import('./commands/status.ts')).statusCommand,
    },
    {
      name: 'watch',
      description: 'Show a running district in a read-only web UI',
      import: async () => (await import('./commands/watch.ts')).watchCommand,
    },
    {
      name: 'metrics',
      description: 'Serve Prometheus metrics for the nodes and lamp drivers on this host',
      import: async () => (await import('./commands/metrics.ts')).metricsCommand,
    },
    {
      name: 'event-log',
      description: 'Print or serve the event log of an intersection on this host',
      import: async () => (await import('./commands/event-log.ts')).eventLogCommand,
    },
    {
      name: 'history',
      description: 'List the most recent operator commands and who gave them',
      import: async () => (await import('./commands/history.ts')).historyCommand,
    },
    {
      name: 'acknowledge',
      description: 'Acknowledge an active alarm',
      import: async () => (await import('./commands/acknowledge.ts')).acknowledgeCommand,
    },
  ],
  'Operate the signals': [
    {
      name: 'plan',
      description:
        'Print the timing sheet of a running district, change its plans, or run a plan by hand',
      import: async () => (await import('./commands/plan.ts')).planCommand,
    },
    {
      name: 'timetable',
      description: 'Show or change the time-of-day schedule of signal plans',
      import: async () => (await import('./commands/timetable.ts')).timetableCommand,
    },
    {
      name: 'order',
      description: 'Override intersections with flash, dark mode or manual control',
      import: async () => (await import('./commands/order.ts')).orderCommand,
    },
    {
      name: 'preempt',
      description: 'Preempt one intersection or a route for an emergency vehicle',
      import: async () => (await import('./commands/preempt.ts')).preemptCommand,
    },
    {
      name: 'priority',
      description: 'Request an early or extended green for a bus or tram, within the plan',
      import: async () => (await import('./commands/priority.ts')).priorityCommand,
    },
    {
      name: 'call',
      description: 'Place a pedestrian call at the cabinet on this host',
      import: async () => (await import('./commands/call.ts')).callCommand,
    },
    {
      name: 'flash',
      description: 'Switch the signals to flash at the cabinet, without a node',
      import: async () => (await import('./commands/flash.ts')).flashCommand,
    },
    {
      name: 'clear',
      description: 'Clear a latched fault, so that the intersection stops flashing',
      import: async () => (await import('./commands/clear.ts')).clearCommand,
    },
  ],
  'Maintain a district': [
    {
      name: 'change',
      description:
        'Change an intersection of a running district, such as its amber or signal groups',
      import: async () => (await import('./commands/change.ts')).changeCommand,
    },
    {
      name: 'retire',
      description: 'Remove a node or an intersection from a running district',
      import: async () => (await import('./commands/retire.ts')).retireCommand,
    },
    {
      name: 'contract',
      description: 'Change the cluster configuration (timing parameters) of a running district',
      import: async () => (await import('./commands/contract.ts')).contractCommand,
    },
    {
      name: 'key',
      description: 'Create, list and revoke the keys of boards, people and gateways',
      import: async () => (await import('./commands/key.ts')).keyCommand,
    },
    {
      name: 'recover',
      description: 'Create a new cluster from one node’s data after losing a majority of voters',
      import: async () => (await import('./commands/recover.ts')).recoverCommand,
    },
  ],
  'Connect other systems and districts': [
    {
      name: 'ntcip',
      description: 'Monitor or steer an existing signal controller over NTCIP 1202',
      import: async () => (await import('./commands/ntcip.ts')).ntcipCommand,
    },
    {
      name: 'rsmp',
      description: 'Connect a running district to an RSMP supervisor',
      import: async () => (await import('./commands/rsmp.ts')).rsmpCommand,
    },
    {
      name: 'spat',
      description: 'Send signal phase and timing (SPaT) messages to roadside units',
      import: async () => (await import('./commands/spat.ts')).spatCommand,
    },
    {
      name: 'city',
      description:
        'Run the NATS gateway that connects a district to the other districts of its city',
      import: async () => (await import('./commands/city.ts')).cityCommand,
    },
    {
      name: 'city-config',
      description: 'Write the configuration of the NATS servers that join the districts of a city',
      import: async () => (await import('./commands/city-config.ts')).cityConfigCommand,
    },
    {
      name: 'centre',
      description: 'Show all districts of a city in one web UI, over NATS',
      import: async () => (await import('./commands/centre.ts')).centreCommand,
    },
  ],
  'Simulate and test': [
    {
      name: 'simulate',
      description: 'Simulate many nodes in virtual time, with seeded random faults',
      import: async () => (await import('./commands/simulate.ts')).simulateCommand,
    },
    {
      name: 'check',
      description: 'Model-check small clusters exhaustively for invariant violations',
      import: async () => (await import('./commands/check.ts')).checkCommand,
    },
    {
      name: 'conform',
      description:
        'Test any node implementation for protocol conformance (docs/reference/protocol.md)',
      import: async () => (await import('./commands/conform.ts')).conformCommand,
    },
    {
      name: 'virtual-controller',
      description: 'Simulate an NTCIP 1202 controller that answers SNMP',
      import: async () =>
        (await import('./commands/virtual-controller.ts')).virtualControllerCommand,
    },
    {
      name: 'rsmp-supervisor',
      description: 'Run a minimal RSMP supervisor for testing',
      import: async () => (await import('./commands/rsmp-supervisor.ts')).rsmpSupervisorCommand,
    },
  ],
  Develop: [
    {
      name: 'inspect',
      description:
        'Show the live statecharts of local nodes, or open them in the Stately inspector',
      import: async () => (await import('./commands/inspect.ts')).inspectCommand,
    },
    {
      name: 'definition',
      description: "Print a machine's definition for import into Stately's editor",
      import: async () => (await import('./commands/definition.ts')).definitionCommand,
    },
    {
      name: 'generate',
      description: 'Generate tests from XState machine definitions',
      import: async () => (await import('./commands/generate.ts')).generateCommand,
    },
    {
      name: 'schema',
      description:
        'Write JSON Schemas for district files, messages, the journal and the lamp driver protocol',
      import: async () => (await import('./commands/schema.ts')).schemaCommand,
    },
  ],
};

/** Imports the implementation of a listed command, including its options. */
export const loadCommand = async (listed: ListedCommand): Promise<DocumentedCommand> =>
  (await listed.import()).description(listed.description);

/** Imports all commands and returns them by help group. */
export const loadCommands = async (): Promise<Record<string, DocumentedCommand[]>> => {
  const groups: Record<string, DocumentedCommand[]> = {};
  for (const [group, listed] of Object.entries(commandGroups)) {
    groups[group] = await Promise.all(listed.map(loadCommand));
  }
  return groups;
};
