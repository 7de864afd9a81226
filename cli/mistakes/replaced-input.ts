/**
 * Keeps a command from writing its result over one of its inputs, as in `import UTDF.csv -o UTDF.csv`,
 * and from writing a report or an export over a file that people maintain.
 */
import { existsSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import type { FileKind } from '../../formats/file-kinds/file-kinds.ts';
import { identifyFile } from '../../runtime/files/file-identity.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { listArgumentSlots, listOptionSlots } from './slots.ts';

const OUTPUT_FLAGS = ['--output', '--report'];
const MAINTAINED_KINDS: readonly FileKind[] = [
  'district',
  'plan',
  'timing',
  'wiring',
  'key',
  'synchro',
  'synchroProject',
  'counts',
  'detectors',
];

/** A device, such as a terminal, may be both an input and an output. */
const listRegularFiles = (values: readonly unknown[]): string[] =>
  values
    .flat()
    .filter((value) => typeof value === 'string')
    .filter((path) => existsSync(path) && statSync(path).isFile());

const readOption = (command: Command, flag: string): unknown => {
  const option = command.options.find(({ long }) => long === flag);
  return option && command.getOptionValue(option.attributeName());
};

const listInputs = (command: Command): string[] =>
  listRegularFiles([
    ...listArgumentSlots(command, 0).map(
      ({ takes }, k): unknown => takes.length > 0 && command.processedArgs[k],
    ),
    ...listOptionSlots(command).map(({ label }) => readOption(command, label)),
  ]);

/** Throws an `OperatorError` if an output option names a file that the command reads. */
export const rejectReplacedInput = (command: Command): void => {
  for (const flag of OUTPUT_FLAGS) {
    const [output] = listRegularFiles([readOption(command, flag)]);
    if (output === undefined) continue;
    const input = listInputs(command).find((one) => identifyFile(one) === identifyFile(output));
    if (input !== undefined)
      throw new OperatorError(`${flag} would replace the input ${input}; choose another path`);
  }
};

/**
 * Throws an `OperatorError` if a report or an export would replace a maintained file. The commands
 * that have `--force` write such files themselves, and apply the rule of `protected-files.ts`.
 */
export const rejectMisdirectedOutput = async (command: Command): Promise<void> => {
  const hasForce = command.options.some(({ long }) => long === '--force');
  for (const flag of hasForce ? ['--report'] : [...OUTPUT_FLAGS, '--chart']) {
    const [output] = listRegularFiles([readOption(command, flag)]);
    if (output === undefined) continue;
    // Few runs need these, so they stay out of every command's start.
    const { readKind } = await import('./misplaced-arguments.ts');
    const { FILE_KIND_NAMES } = await import('../../formats/file-kinds/file-kinds.ts');
    const kind = await readKind(output);
    if (kind !== undefined && MAINTAINED_KINDS.includes(kind)) {
      throw new OperatorError(
        `${flag} would replace ${output}, which is ${FILE_KIND_NAMES[kind]}; choose another path`,
      );
    }
  }
};
