/**
 * What the page may do to the district of `greenwave up`: signals to its processes, faults in their
 * transports, and what any operator may ask of the district. The lamp driver's process cannot be
 * chosen, because it is the last safeguard.
 */
import type { ChildProcess } from 'node:child_process';
import type { Stop } from '../../protocol/cluster/route.ts';
import type { Action, ActionKind } from '../../visualizer/model/actions.ts';
import { type FaultController, isNetworkAction, NETWORK_ACTIONS } from './fault-controller.ts';

export const PROCESS_ACTIONS: readonly ActionKind[] = [
  ...(['kill', 'restart', 'stop', 'stall', 'preempt'] as const),
  ...NETWORK_ACTIONS,
];

export interface Supervised {
  /** The ids of all nodes, whether they run or not. */
  readonly nodes: ReadonlySet<string>;
  /** The node's process, if it runs. */
  readonly running: (node: string) => ChildProcess | undefined;
  readonly start: (node: string) => void;
  /** Reports in the journal that a process was stopped or continued. */
  readonly say: (node: string, standing: 'stopped' | 'continued') => void;
  /** Calls green along a route; throws when the district rejects it. */
  readonly preempt: (route: readonly Stop[], forS: number) => Promise<void>;
  readonly network: FaultController;
  /** Changes the traffic demand, where that is possible. */
  readonly demand: ((perHour: number) => void) | undefined;
}

/** Returns a function that performs an action, or throws an error that says why not. */
export const processActions = ({
  nodes,
  running,
  start,
  say,
  preempt,
  network,
  demand,
}: Supervised) => {
  const signal = (child: ChildProcess, name: NodeJS.Signals) => {
    if (!child.kill(name)) throw new Error('the process has just ended');
  };
  return (action: Action): void | Promise<void> => {
    if (isNetworkAction(action)) return network.act(action);
    if (action.kind === 'preempt') return preempt(action.route, action.forS);
    if (action.kind === 'demand' && demand) {
      demand(action.perHour);
      return;
    }
    if (!('node' in action)) throw new Error(`${action.kind} cannot be done to real processes`);
    const { node } = action;
    if (!nodes.has(node)) throw new Error(`no node ${node} was started here`);
    const child = running(node);
    if (action.kind === 'restart') {
      if (child) throw new Error(`${node} runs`);
      start(node);
      return;
    }
    if (!child) throw new Error(`${node} does not run`);
    switch (action.kind) {
      case 'kill':
        signal(child, 'SIGKILL');
        return;
      case 'stop':
        signal(child, 'SIGTERM');
        return;
      case 'stall': {
        signal(child, 'SIGSTOP');
        say(node, 'stopped');
        const goOn = () => {
          // The process may have been killed and restarted meanwhile.
          if (running(node) !== child || !child.kill('SIGCONT')) return;
          say(node, 'continued');
        };
        setTimeout(goOn, action.forS * 1000);
        return;
      }
    }
  };
};
