/**
 * `greenwave key limit`: creates a restricted key, which authorises a gateway or user to issue only
 * certain commands.
 */
import { Command, Option } from 'commander';
import {
  LIMITED_COMMANDS,
  type OperatorLimits,
} from '../../../protocol/cluster/operator-limits.ts';
import { createLimitedKey } from '../../../runtime/district/keys/administration/shared-key-creation.ts';
import { commaSeparatedList } from '../../options/list-option.ts';
import { MIGRATION_ADVICE } from '../../output/key-text.ts';
import { printOutput } from '../../output/result.ts';

interface Options {
  readonly commands: readonly string[];
  readonly intersection?: readonly string[];
  readonly name?: string;
}

export const limitCommand: Command = new Command('limit')
  .description('Create a shared key that is restricted to certain commands')
  .argument('<operators>', 'operator key file, used to sign the permissions of the new key')
  .argument('<file>', 'key file to create')
  .addOption(
    new Option('--commands <list>', `allowed commands: ${LIMITED_COMMANDS.join(', ')}`)
      .argParser(commaSeparatedList(LIMITED_COMMANDS))
      .makeOptionMandatory(),
  )
  .option(
    '--intersection <list>',
    'restrict the key to these intersections, such as a1,a2',
    commaSeparatedList(),
  )
  .option('--name <name>', 'name of the key in `greenwave history` (default: the name of FILE)')
  .action(
    (operatorKeyFile: string, file: string, { commands, intersection = [], name }: Options) => {
      const limits = createLimitedKey(operatorKeyFile, file, {
        commands: LIMITED_COMMANDS.filter((command) => commands.includes(command)),
        intersections: [...new Set(intersection)],
        name,
      });
      printOutput(
        `Created ${file}, restricted to ${formatLimits(limits)}. Include it when you rotate keys.\n${MIGRATION_ADVICE}`,
      );
    },
  );

const formatLimits = ({ commands, intersections }: OperatorLimits): string =>
  `${commands.join(', ')} at ${intersections?.join(', ') ?? 'every intersection'}`;
