/** The commands that take each kind of file, for a message about a file that another was given. */
import type { FileKind } from '../../formats/file-kinds/file-kinds.ts';
import type { SuggestedCommand } from '../../protocol/suggested-command.ts';
import { formatLocalCommand } from '../../runtime/io/local-command.ts';

interface Use {
  /** Follows the word “To”. */
  readonly purpose: string;
  readonly command: (file: string) => SuggestedCommand;
  /** The kinds of file to which this use leads. */
  readonly leadsTo?: readonly FileKind[];
}

const withFile =
  (name: string, options: SuggestedCommand['options'] = {}): Use['command'] =>
  (file) => ({ name, operands: [file], options });

const IMPORT: Use = {
  purpose: 'create a district file from it',
  command: withFile('import', { '-o': 'DISTRICT.json' }),
  leadsTo: ['district'],
};
const RETIME: Use = { purpose: 'find better signal timing', command: withFile('retime') };
const MEASURE: Use = { purpose: 'compute performance measures', command: withFile('measures') };
const IN_SCENARIO = 'Use the configuration (.sumocfg) that names it.';

/** A text is the remedy for a kind that no command takes. */
const USES: Readonly<Partial<Record<FileKind, readonly Use[] | string>>> = {
  district: [
    { purpose: 'watch it with simulated traffic', command: withFile('up') },
    {
      purpose: 'test it with random faults',
      command: (file) => ({ name: 'simulate', options: { '--district': file } }),
    },
  ],
  plan: [{ purpose: 'apply it to a running district', command: withFile('plan') }],
  timing: [{ purpose: 'apply it to a running district', command: withFile('contract') }],
  wiring: [
    {
      purpose: 'check it',
      command: (file) => ({
        name: 'inputs',
        operands: ['DISTRICT.json', file],
        options: { '--check': true },
      }),
    },
  ],
  key: [
    { purpose: 'use it', command: (file) => ({ name: 'status', options: { '--key-file': file } }) },
  ],
  journal: [MEASURE],
  synchro: [
    RETIME,
    {
      purpose: 'build a SUMO scenario from it',
      command: withFile('scenario'),
      leadsTo: ['scenario', 'network'],
    },
    IMPORT,
  ],
  synchroProject: 'Export it from Synchro as a combined UTDF file.',
  counts: [
    {
      purpose: 'retime a Synchro file with it',
      command: (file) => ({
        name: 'retime',
        operands: ['UTDF.csv'],
        options: { '--counts': file },
      }),
    },
  ],
  scenario: [{ purpose: 'measure delay and stops', command: withFile('drive') }, RETIME, IMPORT],
  network: [
    IMPORT,
    {
      purpose: 'simulate it with the configuration that names it',
      command: () => ({ name: 'drive', operands: ['SCENARIO.sumocfg'] }),
      leadsTo: ['scenario'],
    },
  ],
  routes: IN_SCENARIO,
  additional: IN_SCENARIO,
  netconvertInput: 'Use the network (.net.xml) that netconvert builds from it.',
  map: [IMPORT],
  eventLog: [MEASURE],
  detectors: [
    {
      purpose: 'compute performance measures',
      command: (file) => ({
        name: 'measures',
        operands: ['LOG.csv'],
        options: { '--detectors': file },
      }),
    },
  ],
};

/** Returns the uses of a file that lead to one of the `wanted` kinds. */
export const findDirectUses = (kind: FileKind, wanted: readonly FileKind[]): Use[] => {
  const uses = USES[kind] ?? [];
  if (typeof uses === 'string') return [];
  return uses.filter(({ leadsTo }) => leadsTo?.some((one) => wanted.includes(one)));
};

/** Returns the lines that say what to do with a file. A direct use excludes the others. */
export const listUses = (file: string, kind: FileKind, wanted: readonly FileKind[]): string[] => {
  const uses = USES[kind] ?? [];
  if (typeof uses === 'string') return [uses];
  const direct = findDirectUses(kind, wanted);
  return (direct.length > 0 ? direct : uses).flatMap(({ purpose, command }) => [
    `To ${purpose}, run:`,
    `  ${formatLocalCommand(command(file))}`,
  ]);
};
