/** Creates a member of an application's cluster. It loads nothing of `machines/signals/`. */
import { clusterWatchers } from '../../machines/cluster/alarms/watchers.ts';
import { memberMachine, memberMachines } from '../../machines/member.ts';
import type { GreenwaveNode, NodeOptions } from '../district/node/node-types.ts';
import { assemble } from './assembly.ts';
import type { NodeKind } from './node-kind.ts';

const MEMBER: NodeKind = {
  supervisor: memberMachine,
  machines: memberMachines,
  watchers: clusterWatchers,
};

/** Like `createNode`, but without the machines that run signals. */
export const createMember = (
  options: NodeOptions,
  machines: typeof memberMachines = memberMachines,
): GreenwaveNode => assemble(options, MEMBER, { machines });
