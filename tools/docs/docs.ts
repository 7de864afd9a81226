/**
 * `npm run docs`: writes what docs/ takes from the code, between its marks: tables of messages and
 * commands from the schemas, charts from the machines. The page gets its charts here, too. A test
 * fails when they are stale.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { corridorMachine } from '../../integrations/nats/corridor/corridor.ts';
import { outboxMachine } from '../../integrations/nats/outbox.ts';
import { concerns, nodeMachine } from '../../machines/node.ts';
import { messages } from '../../protocol/cluster/event.ts';
import { messageTable } from '../../protocol/cluster/message-table.ts';
import {
  districtSchema,
  greenSchema,
  linkSchema,
  numberedGroupSchema,
  numberedIntersectionSchema,
  programSchema,
  stageSchema,
  timetableSchema,
} from '../../protocol/district/district.ts';
import { numberedLaneSchema } from '../../protocol/district/lane.ts';
import { numberedPlanSchema } from '../../protocol/district/plan.ts';
import {
  contractDigest,
  discoveryDefault,
  discoverySchema,
  lan,
  timingSchema,
} from '../../protocol/district/timing.ts';
import { installed } from '../../runtime/files/installation.ts';
import {
  placeText,
  type Requirement,
  requirements,
} from '../../simulation/conformance/requirements.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import { chartOf } from '../../visualizer/views/statecharts/read-chart.ts';
import { mutantReport, mutantScores } from '../mutation/report.ts';
import { commandList, commandReference } from './command-pages.ts';
import {
  byTopic,
  commandTables,
  factTables,
  journalCommands,
  journalFields,
  journalKinds,
} from './journal-pages.ts';
import { mermaidOf } from './mermaid.ts';
import { rsmpAlarms, rsmpCharts, rsmpCommands, rsmpStatuses } from './rsmp-pages.ts';
import { fieldsOf, typeOf } from './schema-text.ts';

/** From `bench/` and from `dist/tools/bench/` alike. */
const ROOT = installed('./');

const VIA = { all: 'multicast', one: 'TCP', both: 'multicast or TCP' };

const messageTables = (): string =>
  byTopic(Object.entries(messages))
    .map(([topic, entries]) => [`### ${topic}`, ...entries.map(messageSection)].join('\n\n'))
    .join('\n\n');

const messageSection = ([type, { payload, scope }]: [
  string,
  (typeof messages)[keyof typeof messages],
]): string => {
  const { from, to, via, when, fields } = messageTable[type as keyof typeof messageTable];
  const words: Readonly<Record<string, string>> = fields;
  const rows = fieldsOf(payload).map(
    ({ name, isOptional, schema }) =>
      `| \`${name}\`${isOptional ? '?' : ''} | ${typeOf(schema, name)} | ${words[name] ?? ''} |`,
  );
  const head = [
    `#### ${type}`,
    `*From:* ${from}. *To:* ${to}. *By:* ${VIA[via]}. *Group:* ${scope === 'open' ? 'any' : 'own'}.`,
    when,
  ];
  const table = rows.length > 0 ? ['| field | type | meaning |\n|---|---|---|', ...rows] : [];
  return [...head, table.join('\n') || 'No fields.'].join('\n\n');
};

const timingTable = (): string => {
  const defaults: Readonly<Record<string, number>> = lan();
  return [
    '| key | default | meaning |\n|---|---|---|',
    ...fieldsOf(timingSchema).map(
      ({ name, schema }) => `| \`${name}\` | ${defaults[name]} | ${schema.description ?? ''} |`,
    ),
  ].join('\n');
};

/** Meanings of fields whose schema has no description of its own, because other files use it too. */
const DISTRICT_WORDS: Readonly<Record<string, string>> = {
  $schema: 'Path of the JSON Schema, for editors.',
  intersections: 'All intersections of the district.',
  links: 'Streets between them.',
  plans: 'Signal plans, as the leader may adopt them.',
  timing: 'Timing of the nodes. What is left out has its default.',
  discovery: 'Where nodes meet. What is left out has its default.',
  groups: 'The signal groups.',
  stages: 'The stages, in the order in which they take their turns.',
  programs: 'Fixed-time programs, as they came with an imported network.',
  lanes: 'Number of lanes.',
};
const LINK_ENDS: Readonly<Record<string, string>> = {
  from: 'Intersection where the street begins.',
  to: 'Intersection where it ends.',
};

/** Types that are clearer in words than as `typeOf` writes them. */
const DISTRICT_TYPES: Readonly<Record<string, string>> = {
  timing: '[timing](#timing)',
  discovery: '[discovery](#discovery)',
  nodes: 'object: node by signal group',
  greens: 'object: list of *Green* by signal group',
  conflicts: 'list of [group, group]',
  yields: 'list of [group, group]',
  merges: 'list of [group, group]',
  movements: 'list of objects',
  holidays: 'list of dates',
  hours: 'object: `from`, `to`, as in `07:30`; `days`',
  address: 'IPv4 multicast address',
};

const fieldTable = (schema: object): string =>
  [
    '| field | type | meaning |\n|---|---|---|',
    ...fieldsOf(schema).map(({ name, isOptional, schema: field }) => {
      const meaning = LINK_ENDS[name] ?? field.description ?? DISTRICT_WORDS[name] ?? '';
      const type =
        DISTRICT_TYPES[name] ?? typeOf(field, name).replace(/text, [^|,]* characters/g, 'text');
      return `| \`${name}\`${isOptional ? '?' : ''} | ${type} | ${meaning} |`;
    }),
  ].join('\n');

const contractExample = (): string => {
  const contract = { timing: lan(), discovery: discoveryDefault };
  return `\`\`\`json\n${JSON.stringify(contract, null, 2)}\n\`\`\`\n\nIts digest is \`${contractDigest(contract)}\`.`;
};

/** The first sentence of the file that a machine is in. */
const purposeOf = (concern: string): string => {
  const text = readFileSync(`${ROOT}${fileOfMachine(concern)}`, 'utf8');
  const comment = /^\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? '';
  const words = comment
    .replace(/\s*\*\s?/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
  return /^.*?[.:](?= |$)/.exec(words)?.[0].replace(/:$/, '.') ?? words;
};

const charts = (): string =>
  byTopic(Object.entries(concerns))
    .map(([topic, machines]) =>
      [
        `## ${topic}`,
        ...machines.flatMap(([concern, machine]) => [
          `### ${concern}`,
          `${purposeOf(concern)} (\`${fileOfMachine(concern)}\`)`,
          mermaidOf(chartOf(concern, machine)),
        ]),
      ].join('\n\n'),
    )
    .join('\n\n');

/** The rules that a node must keep, in the order of the page. */
const conformanceTable = (): string =>
  [
    '| section | rule |\n|---|---|',
    ...Object.values<Requirement>(requirements).map(
      (sentence) => `| ${placeText(sentence)} | ${sentence.says}. |`,
    ),
  ].join('\n');

const outboxChart = (): string => mermaidOf(chartOf('outbox', outboxMachine));

const PARTS: Readonly<Record<string, () => string>> = {
  messages: messageTables,
  commands: commandTables,
  timing: timingTable,
  contract: contractExample,
  district: () => fieldTable(districtSchema),
  intersection: () => fieldTable(numberedIntersectionSchema),
  signalGroup: () => fieldTable(numberedGroupSchema),
  stage: () => fieldTable(stageSchema),
  program: () => fieldTable(programSchema),
  timetable: () => fieldTable(timetableSchema),
  green: () => fieldTable(greenSchema),
  lane: () => fieldTable(numberedLaneSchema),
  link: () => fieldTable(linkSchema),
  plan: () => fieldTable(numberedPlanSchema),
  discovery: () => fieldTable(discoverySchema),
  sentences: conformanceTable,
  charts,
  mutants: mutantReport,
  mutantScores,
  commandList,
  commandReference,
  journalKinds,
  journalFields,
  factTables,
  journalCommands,
  rsmpStatuses,
  rsmpCommands,
  rsmpAlarms,
  rsmpCharts,
  outboxChart,
  corridorChart: () => mermaidOf(chartOf('corridor', corridorMachine)),
};

/**
 * The charts that the web UI draws, one per line. They are generated ahead of time because guards such
 * as `and` and `not` are identified by their function names, which the minifier changes.
 */
const chartData = (): string => {
  const all = Object.entries({ ...concerns, node: nodeMachine });
  return `[\n${all.map(([name, machine]) => JSON.stringify(chartOf(name, machine))).join(',\n')}\n]\n`;
};

const CHARTS = 'visualizer/views/statecharts/charts.json';

export const GENERATED: readonly string[] = [
  CHARTS,
  'docs/district-file.md',
  'docs/protocol.md',
  'docs/journal.md',
  'docs/machines.md',
  'docs/testing.md',
  'test/generated/mutants.md',
  'docs/commands.md',
  'docs/rsmp.md',
  'docs/city.md',
];

/** What a file is to say; `isTrue`, when it does. */
export const brought = (file: string): { readonly text: string; readonly isTrue: boolean } => {
  const was = readFileSync(`${ROOT}${file}`, 'utf8');
  const text = file === CHARTS ? chartData() : withParts(was, file);
  return { text, isTrue: text === was };
};

const withParts = (was: string, file: string): string =>
  was.replace(
    /(<!-- generated: (\w+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (_, begin: string, part: string, end: string) => {
      const make = PARTS[part];
      if (!make) throw new Error(`${file} asks for ${part}, which nothing generates`);
      return `${begin}\n${make()}\n\n${end}`;
    },
  );

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const file of GENERATED) writeFileSync(`${ROOT}${file}`, brought(file).text);
}
