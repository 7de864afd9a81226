/**
 * The commands of `greenwave`, in the groups and the order in which its help names them. Each is
 * loaded when it is called: all of them together are hundreds of modules.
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
      description: 'Drive the lamps of intersections, and refuse every unsafe command',
      import: async () => (await import('./commands/lamps.ts')).lampsCommand,
    },
  ],
  'Operate a running district': [
    {
      name: 'status',
      description: 'Show which nodes are running, who leads, and what each has agreed on',
      import: async () => (await import('./commands/status.ts')).statusCommand,
    },
    {
      name: 'watch',
      description: 'Show a running district in the browser, without changing anything',
      import: async () => (await import('./commands/watch.ts')).watchCommand,
    },
    {
      name: 'metrics',
      description: 'Serve the figures of this host’s nodes and lamp drivers to Prometheus',
      import: async () => (await import('./commands/metrics.ts')).metricsCommand,
    },
    {
      name: 'rsmp',
      description: 'Connect a running district to a control room that speaks RSMP',
      import: async () => (await import('./commands/rsmp.ts')).rsmpCommand,
    },
    {
      name: 'city',
      description: 'Join a running district to its city, over NATS',
      import: async () => (await import('./commands/city.ts')).cityCommand,
    },
    {
      name: 'centre',
      description: 'Show all districts of a city on one page, over NATS',
      import: async () => (await import('./commands/centre.ts')).centreCommand,
    },
    {
      name: 'rsmp-supervisor',
      description: 'Be a small control room that speaks RSMP, for tests',
      import: async () => (await import('./commands/rsmp-supervisor.ts')).rsmpSupervisorCommand,
    },
    {
      name: 'event-log',
      description: 'Read the event log of an intersection on this host, or serve it to others',
      import: async () => (await import('./commands/event-log.ts')).eventLogCommand,
    },
    {
      name: 'plan',
      description: 'Give a running district a signal plan, and show where it took effect',
      import: async () => (await import('./commands/plan.ts')).planCommand,
    },
    {
      name: 'timetable',
      description: 'Show or change when which signal plan begins',
      import: async () => (await import('./commands/timetable.ts')).timetableCommand,
    },
    {
      name: 'order',
      description:
        'Let intersections flash, go dark or be controlled by hand, until further notice',
      import: async () => (await import('./commands/order.ts')).orderCommand,
    },
    {
      name: 'contract',
      description: 'Change the timing of a running district',
      import: async () => (await import('./commands/contract.ts')).contractCommand,
    },
    {
      name: 'preempt',
      description: 'Give green to an emergency vehicle, at one intersection or along a route',
      import: async () => (await import('./commands/preempt.ts')).preemptCommand,
    },
    {
      name: 'priority',
      description: 'Give a bus or tram an earlier or longer green, within the plan',
      import: async () => (await import('./commands/priority.ts')).priorityCommand,
    },
    {
      name: 'call',
      description: 'Press the push button of a pedestrian crossing, at the cabinet on this host',
      import: async () => (await import('./commands/call.ts')).callCommand,
    },
    {
      name: 'clear',
      description: 'Let an intersection that flashes after a fault go back to work',
      import: async () => (await import('./commands/clear.ts')).clearCommand,
    },
    {
      name: 'acknowledge',
      description: 'Say that you see to a standing alarm',
      import: async () => (await import('./commands/acknowledge.ts')).acknowledgeCommand,
    },
    {
      name: 'key',
      description: 'Make the keys of a district (key FILE), or replace them (key rotate FILE...)',
      import: async () => (await import('./commands/key.ts')).keyCommand,
    },
    {
      name: 'recover',
      description: 'Found a new cluster from one store, when most voters are lost for good',
      import: async () => (await import('./commands/recover.ts')).recoverCommand,
    },
  ],
  'Measure signals': [
    {
      name: 'measures',
      description: 'Compute performance measures from the event logs of any controllers',
      import: async () => (await import('./commands/measures.ts')).measuresCommand,
    },
  ],
  'Simulate and test': [
    {
      name: 'drive',
      description:
        'Control the traffic of a SUMO scenario in virtual time, and measure delay and stops',
      import: async () => (await import('./commands/drive.ts')).driveCommand,
    },
    {
      name: 'bench-traffic',
      description: 'Compare all kinds of control, and SUMO’s own, on a folder of SUMO scenarios',
      import: async () => (await import('./commands/bench-traffic.ts')).benchTrafficCommand,
    },
    {
      name: 'import',
      description: 'Make a district file of a SUMO network, a map or Synchro’s data',
      import: async () => (await import('./commands/import.ts')).importCommand,
    },
    {
      name: 'export',
      description: 'Write a district for other programs: its signal programs for SUMO, or its map',
      import: async () => (await import('./commands/export.ts')).exportCommand,
    },
    {
      name: 'split',
      description: 'Cut a city into districts that each fit a network segment',
      import: async () => (await import('./commands/split.ts')).splitCommand,
    },
    {
      name: 'simulate',
      description: 'Run many nodes in virtual time, with faults drawn from a seed',
      import: async () => (await import('./commands/simulate.ts')).simulateCommand,
    },
    {
      name: 'check',
      description: 'Search models of a few nodes exhaustively for broken rules',
      import: async () => (await import('./commands/check.ts')).checkCommand,
    },
    {
      name: 'conform',
      description: 'Test whether a node, in any language, keeps the protocol (docs/protocol.md)',
      import: async () => (await import('./commands/conform.ts')).conformCommand,
    },
  ],
  Develop: [
    {
      name: 'inspect',
      description:
        'Show live statecharts of nodes that run with --inspect, in the Stately inspector',
      import: async () => (await import('./commands/inspect.ts')).inspectCommand,
    },
    {
      name: 'generate',
      description: 'Write tests for XState machines, made from the machines themselves',
      import: async () => (await import('./commands/generate.ts')).generateCommand,
    },
    {
      name: 'schema',
      description: 'Write the JSON Schemas of district file, messages, journal and lamp lines',
      import: async () => (await import('./commands/schema.ts')).schemaCommand,
    },
  ],
};

/** The command itself, with its options. */
export const loadCommand = async (listed: ListedCommand): Promise<DocumentedCommand> =>
  (await listed.import()).description(listed.description);

/** All commands themselves, by group. */
export const loadCommands = async (): Promise<Record<string, DocumentedCommand[]>> => {
  const groups: Record<string, DocumentedCommand[]> = {};
  for (const [group, listed] of Object.entries(commandGroups)) {
    groups[group] = await Promise.all(listed.map(loadCommand));
  }
  return groups;
};
