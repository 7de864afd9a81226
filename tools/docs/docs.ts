/**
 * Generates the marked sections of the manual from the code: message and command tables from the
 * schemas, statecharts from the machines, and the traffic tables and chart from their file of
 * results. `npm run generate` writes them, and a test fails if one is stale.
 */

import { readFileSync } from 'node:fs';
import { corridorMachine } from '../../gateways/city/corridor/corridor.ts';
import { outboxMachine } from '../../gateways/city/outbox.ts';
import { peerMachine } from '../../machines/cluster/membership/peer.ts';
import { nodeMachines } from '../../machines/node.ts';
import { GREEN_RULES } from '../../machines/signals/signal-control/adaptive/green-rules.ts';
import {
  contractDigest,
  discoveryDefault,
  discoverySchema,
  lan,
  timingSchema,
} from '../../protocol/cluster/timing.ts';
import {
  cycleGreensSchema,
  districtSchema,
  greenSchema,
  linkSchema,
  numberedGroupSchema,
  numberedIntersectionSchema,
  programSchema,
  stageSchema,
} from '../../protocol/district/district.ts';
import { detectorAssignmentSchema, numberedLaneSchema } from '../../protocol/district/lane.ts';
import { numberedPlanSchema } from '../../protocol/district/plan.ts';
import { resolvePackagePath } from '../../runtime/files/installation.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import { findChartFile } from '../../xstate-tools/test-generator/command/machine-file.ts';
import { mutantReport, mutantScores } from '../mutation/report.ts';
import { alarmCodes, alarmKinds } from './alarm-page.ts';
import { formatChartTables } from './chart-tables.ts';
import { commandList, commandReference } from './command-pages.ts';
import {
  commandTables,
  factTables,
  groupByTopic,
  journalFields,
  journalKinds,
} from './journal-pages.ts';
import { fileLimits } from './limit-table.ts';
import { formatMermaid } from './mermaid.ts';
import { messageTables } from './message-page.ts';
import { metrics } from './metric-page.ts';
import { rsmpAlarms, rsmpCharts, rsmpCommands, rsmpStatuses } from './rsmp-pages.ts';
import { fieldsOf, formatShortType } from './schema-text.ts';
import { TRAFFIC_SECTIONS } from './traffic-pages.ts';

const ROOT = resolvePackagePath('./');

const timingTable = (): string => {
  const defaults: Readonly<Record<string, number>> = lan();
  return [
    '| Key | Default | Description |\n|---|---|---|',
    ...fieldsOf(timingSchema).map(
      ({ name, schema }) => `| \`${name}\` | ${defaults[name]} | ${schema.description ?? ''} |`,
    ),
  ].join('\n');
};

/**
 * Descriptions of the district file fields that have none in their schema, because the schema is
 * shared with other file formats.
 */
const DISTRICT_DESCRIPTIONS: Readonly<Record<string, string>> = {
  $schema: 'Path of the JSON Schema, for editors.',
  intersections: 'All intersections of the district.',
  links: 'The streets that connect the intersections.',
  plans: 'The signal plans that the leader can adopt.',
  timing: 'Cluster timing parameters. Omitted fields use their defaults.',
  discovery: 'Addresses and ports for node discovery. Omitted fields use their defaults.',
  groups: 'The signal groups of the intersection.',
  stages: 'The stages, in the order in which they run.',
  programs: 'Fixed-time programs from an imported road network.',
  lanes: 'Number of lanes.',
};
const LINK_DESCRIPTIONS: Readonly<Record<string, string>> = {
  from: 'The intersection at which the street starts.',
  to: 'The intersection at which the street ends.',
};

/**
 * Hand-written type descriptions for fields where the output of `formatType` would be hard to read.
 */
const DISTRICT_TYPES: Readonly<Record<string, string>> = {
  timing: '[timing](#timing)',
  discovery: '[discovery](#discovery)',
  nodes: 'object that maps each signal group to a node',
  greens: 'object that maps each signal group to an array of *Green*',
  conflicts: 'array of signal group pairs',
  yields: 'array of signal group pairs',
  merges: 'array of signal group pairs',
  movements: 'array of objects',
  holidays: 'array of dates',
  hours: 'object with `from` and `to` (such as `07:30`) and `days`',
  address: 'IPv4 multicast address',
};

const fieldTable = (schema: object): string =>
  [
    '| Field | Type | Description |\n|---|---|---|',
    ...fieldsOf(schema).map(({ name, isOptional, schema: field }) => {
      const description =
        LINK_DESCRIPTIONS[name] ?? field.description ?? DISTRICT_DESCRIPTIONS[name] ?? '';
      const type = DISTRICT_TYPES[name] ?? formatShortType(field, name);
      return `| \`${name}\`${isOptional ? '?' : ''} | ${type} | ${description} |`;
    }),
  ].join('\n');

const contractExample = (): string => {
  const contract = { timing: lan(), discovery: discoveryDefault };
  return `\`\`\`json\n${JSON.stringify(contract, null, 2)}\n\`\`\`\n\nThe digest of this configuration is \`${contractDigest(contract)}\`.`;
};

/** Returns the first sentence of the header comment of a machine's source file. */
const readMachineSummary = (machineName: string): string => {
  const text = readFileSync(`${ROOT}${findChartFile(machineName)}`, 'utf8');
  const comment = /^\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? '';
  const header = comment
    .replace(/\s*\*\s?/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
  return /^.*?[.:](?= |$)/.exec(header)?.[0].replace(/:$/, '.') ?? header;
};

const charts = (): string =>
  groupByTopic(Object.entries({ ...nodeMachines, peer: peerMachine }))
    .map(([topic, machines]) =>
      [
        `## ${topic}`,
        ...machines.flatMap(([machineName, machine]) => [
          `### ${machineName}`,
          `${readMachineSummary(machineName)} (\`${findChartFile(machineName)}\`)`,
          formatMermaid(readChart(machineName, machine)),
          ...formatChartTables(readChart(machineName, machine)),
        ]),
      ].join('\n\n'),
    )
    .join('\n\n');

const greenRules = (): string =>
  [
    '| Rule | What it does | Steering and forecast |\n|---|---|---|',
    ...GREEN_RULES.map(
      ({ name, text, isNodeOnly }) => `| \`${name}\` | ${text} | ${isNodeOnly ? 'No' : 'Yes'} |`,
    ),
  ].join('\n');

const outboxChart = (): string => formatMermaid(readChart('outbox', outboxMachine));

const SECTION_GENERATORS: Readonly<Record<string, () => string>> = {
  messages: messageTables,
  commands: commandTables,
  timing: timingTable,
  contract: contractExample,
  district: () => fieldTable(districtSchema),
  intersection: () => fieldTable(numberedIntersectionSchema),
  signalGroup: () => fieldTable(numberedGroupSchema),
  stage: () => fieldTable(stageSchema),
  detectorAssignment: () => fieldTable(detectorAssignmentSchema),
  program: () => fieldTable(programSchema),
  timetable: () => fieldTable(cycleGreensSchema),
  green: () => fieldTable(greenSchema),
  lane: () => fieldTable(numberedLaneSchema),
  link: () => fieldTable(linkSchema),
  plan: () => fieldTable(numberedPlanSchema),
  discovery: () => fieldTable(discoverySchema),

  charts,
  mutants: mutantReport,
  mutantScores,
  commandList,
  commandReference,
  journalKinds,
  journalFields,
  factTables,
  metrics,
  fileLimits,
  alarmKinds,
  alarmCodes,
  rsmpStatuses,
  rsmpCommands,
  rsmpAlarms,
  rsmpCharts,
  greenRules,
  outboxChart,
  corridorChart: () => formatMermaid(readChart('corridor', corridorMachine)),
  ...TRAFFIC_SECTIONS,
};

export const GENERATED_FILES: readonly string[] = [
  'docs/reference/alarms.md',
  'docs/reference/district-file.md',
  'docs/reference/protocol.md',
  'docs/reference/journal.md',
  'docs/reference/machines.md',
  'docs/reference/limits.md',
  'test/README.md',
  'test/generated/mutants.md',
  'docs/reference/commands.md',
  'docs/connect/rsmp.md',
  'gateways/rsmp/README.md',
  'gateways/README.md',
  'docs/operate/monitoring.md',
  'docs/operate/signal-timing.md',
  'docs/design/benchmarks.md',
];

/** Returns the regenerated content of a file, and whether the file on disk already matches it. */
export const regenerateFile = (
  file: string,
): { readonly text: string; readonly isUpToDate: boolean } => {
  const current = readFileSync(`${ROOT}${file}`, 'utf8');
  const text = replaceSections(current, file);
  return { text, isUpToDate: text === current };
};

const replaceSections = (current: string, file: string): string =>
  current.replace(
    /(<!-- generated: (\w+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (_, begin: string, section: string, end: string) => {
      const generate = SECTION_GENERATORS[section];
      if (!generate) throw new Error(`${file} refers to an unknown generated section: ${section}`);
      return `${begin}\n${generate()}\n\n${end}`;
    },
  );
