/** `greenwave key limit`: makes a key that may order some things only, for a gateway or a colleague. */
import { Command, Option } from 'commander';
import { LIMITED_COMMANDS, type OperatorLimits } from '../../protocol/cluster/operator-limits.ts';
import { makeLimitedKey } from '../../runtime/keys/key-creation.ts';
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

const textOf = ({ commands, intersections }: OperatorLimits): string =>
  `${commands.join(', ')} at ${intersections?.join(', ') ?? 'every intersection'}`;
