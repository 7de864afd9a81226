/** Declares what every operator command needs in order to reach a running district. */

import type { District } from '../../protocol/district/resolved-district.ts';
import type { DistrictSession } from '../../runtime/district/operator/district-session.ts';
import type { ClusterCommand } from './cluster-command.ts';
import {
  type CommandOptions,
  type DistrictCommand,
  readDistrictState,
  runInDistrict,
} from './district-connection.ts';
import type { Completion } from './operator-command.ts';
import { operatorOptions } from './options.ts';

interface Connection {
  readonly district: District;
  /** Sends a command. Unless `needs` says otherwise, this waits for a leader. */
  readonly run: <R>(
    command: Omit<DistrictCommand<R>, 'file'> & Pick<CommandOptions, 'needs' | 'needsHistory'>,
  ) => Promise<Completion<R>>;
  /** Reads the replicated state, which needs no leader. */
  readonly read: <R>(
    read: (session: DistrictSession) => R | Promise<R>,
    needs?: Pick<CommandOptions, 'needsHistory'>,
  ) => Promise<Completion<R>>;
}

/**
 * Adds the `[district]` argument, the options of the connection and an action to a command. The
 * action receives the command's own options and operands, of which the first may be an intersection.
 */
export const withDistrictAction = <Options>(
  command: ClusterCommand,
  action: (connection: Connection, options: Options, ...operands: string[]) => Promise<void>,
): ClusterCommand =>
  command
    .addDistrictArgument()
    .addOptions(operatorOptions())
    .action(async () => {
      const options = command.opts<Options & CommandOptions>();
      const file: string | undefined = command.processedArgs.at(-1);
      const operands: string[] = command.processedArgs.slice(0, -1);
      const district = await command.selectDistrict(file, operands.slice(0, 1));
      const connection: Connection = {
        district,
        run: ({ needs, needsHistory, ...rest }) =>
          runInDistrict(
            district,
            { ...options, ...(needs && { needs }), ...(needsHistory && { needsHistory }) },
            { ...rest, file },
          ),
        read: (read, needs) => readDistrictState(district, { ...options, ...needs, file }, read),
      };
      await action(connection, options, ...operands);
    });
