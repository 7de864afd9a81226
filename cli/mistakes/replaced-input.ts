/**
 * Keeps a command from writing its result over one of its inputs, as in `import UTDF.csv -o UTDF.csv`,
 * and from writing a report over a file of another kind.
 */
import { existsSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import { identifyFile } from '../../runtime/files/file-identity.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { protectInputs } from '../../runtime/files/protected-inputs.ts';
import { listArgumentSlots, listOptionSlots } from './slots.ts';

const OUTPUT_FLAGS = ['--output', '--report'];
const REPORT_FLAGS = ['--report', '--chart'];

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

/**
 * Throws an `OperatorError` if an output option names a file that the command reads. The files in
 * an output directory are not known yet, so `writeOutputFiles` checks those.
 */
export const rejectReplacedInput = (command: Command): void => {
  const inputs = listInputs(command);
  protectInputs(inputs);
  for (const flag of OUTPUT_FLAGS) {
    const [output] = listRegularFiles([readOption(command, flag)]);
    if (output === undefined) continue;
    const input = inputs.find((one) => identifyFile(one) === identifyFile(output));
    if (input !== undefined)
      throw new OperatorError(`${flag} would replace the input ${input}; choose another path`);
  }
};

/**
 * Throws an `OperatorError` if a report would replace a file of any known kind, such as a network.
 * This names the mistake before the command starts its work.
 */
export const rejectMisdirectedOutput = async (command: Command): Promise<void> => {
  for (const flag of REPORT_FLAGS) {
    const [output] = listRegularFiles([readOption(command, flag)]);
    if (output === undefined) continue;
    // Few runs need these, so they stay out of every command's start.
    const { readKind } = await import('./misplaced-arguments.ts');
    const { FILE_KIND_NAMES } = await import('../../formats/file-kinds/file-kinds.ts');
    const kind = await readKind(output);
    if (kind !== undefined) {
      throw new OperatorError(
        `${flag} would replace ${output}, which is ${FILE_KIND_NAMES[kind]}; choose another path`,
      );
    }
  }
};
