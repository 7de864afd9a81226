/** Checks that every command which reaches a cluster selects its district through `ClusterCommand`. */
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { ClusterCommand } from '../../../cli/options/cluster-command.ts';
import { namedCommands } from '../all-commands.ts';

/** The commands that look as if they reached a cluster, and why they do not. */
const EXCEPTIONS = {
  up: 'starts a district',
  node: 'starts a node',
  ntcip: 'starts a node',
  conform: 'emulates the other members itself',
  recover: 'reads a stopped store',
  'key init': 'only writes files',
};

const mayReachCluster = ({ options, registeredArguments }: Command): boolean =>
  options.some(({ long }) => long === '--peers') ||
  registeredArguments.some((one) => one.name() === 'district' && !one.required);

test('a command with --peers or an optional district file is a ClusterCommand', () => {
  const undeclared = namedCommands
    .filter(({ command }) => mayReachCluster(command) && !(command instanceof ClusterCommand))
    .map(({ name }) => name);
  expect(undeclared.sort()).toEqual(Object.keys(EXCEPTIONS).sort());
});
