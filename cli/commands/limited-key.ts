/** `greenwave key limit`: makes a key that may order some things only, for a gateway or a colleague. */
import { Command, Option } from 'commander';
import {
  LIMITED_COMMANDS,
  LIMITED_INTERSECTIONS_MAX,
  type LimitedCommand,
  type OperatorLimits,
} from '../../protocol/cluster/operator-limits.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { createKeyFile, limitedKeyFile, readKeyFile } from '../../runtime/keys/key-file.ts';
import { listOf } from '../options/word-list.ts';

interface Options {
  readonly commands: readonly string[];
  readonly intersection?: readonly string[];
}

export const limitCommand: Command = new Command('limit')
  .description('Make a key that may order some things only, such as for `greenwave rsmp`')
  .argument('<operators>', 'key file of the operators, who sign what the new key may do')
  .argument('<file>', 'key file to make')
  .addOption(
    new Option('--commands <list>', `what it may order: ${LIMITED_COMMANDS.join(', ')}`)
      .argParser(listOf(LIMITED_COMMANDS))
      .makeOptionMandatory(),
  )
  .option('--intersection <list>', 'only at these intersections, such as a1,a2', listOf())
  .action((operators: string, file: string, { commands, intersection = [] }: Options) => {
    const limits = makeLimitedKey(operators, file, {
      commands: LIMITED_COMMANDS.filter((word) => commands.includes(word)),
      intersections: [...new Set(intersection)],
    });
    process.stdout.write(
      `${file} is made, for ${textOf(limits)}. Name it too when you rotate keys.\n`,
    );
  });

/** Creates the file. No intersections mean all. */
export const makeLimitedKey = (
  operators: string,
  file: string,
  { commands, intersections }: { commands: LimitedCommand[]; intersections: string[] },
): OperatorLimits => {
  if (intersections.length > LIMITED_INTERSECTIONS_MAX) {
    const most = `at most ${LIMITED_INTERSECTIONS_MAX} intersections can be named`;
    throw new OperatorError(`${most}: make several keys, or one for all`);
  }
  const limits = { commands, ...(intersections.length > 0 && { intersections }) };
  createKeyFile(file, limitedKeyFile(readKeyFile(operators), limits));
  return limits;
};

const textOf = ({ commands, intersections }: OperatorLimits): string =>
  `${commands.join(', ')} at ${intersections?.join(', ') ?? 'every intersection'}`;
