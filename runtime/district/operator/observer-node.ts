/**
 * An observer that outlives clusters. A node belongs to one cluster for as long as it runs, so after
 * a merge, a recovery or a new bootstrap this wrapper replaces it with a node of the new cluster.
 * Its log is only a cache, so it also starts afresh if that log conflicts with the leader's.
 */
import { realClock } from '../../../actors/bus/clock.ts';
import type { CommandOutcome } from '../../../actors/district/node/command-submitter.ts';
import {
  createNode,
  type GreenwaveNode,
  type NodeOptions,
} from '../../../actors/district/node/node.ts';
import type { BusListener } from '../../../actors/district/node/node-types.ts';
import { emptyStoredState, volatileStore } from '../../../actors/io/storage.ts';
import { newIncarnation, newStoreId } from '../../store/level-store.ts';

export type ObserverNodeOptions = Omit<NodeOptions, 'store' | 'lamps' | 'isObserver' | 'yielded'>;

export const createObserverNode = (options: ObserverNodeOptions): GreenwaveNode => {
  const { clock = realClock } = options;
  const listeners: BusListener[] = [];
  const submissions = new Set<(outcome: CommandOutcome) => void>();
  let incarnation: number | undefined;
  let isEnded = false;

  const create = (group?: string): GreenwaveNode => {
    incarnation = newIncarnation(undefined, incarnation);
    const stored = {
      ...emptyStoredState,
      group: group === undefined ? null : { group, voters: [] },
    };
    const created = createNode({
      ...options,
      store: volatileStore({ id: newStoreId(), incarnation }, stored),
      lamps: () => ({ show: () => {}, leave: () => {}, close: () => {} }),
      isObserver: true,
      yielded: moveTo,
    });
    let cluster = group;
    created.watch((event) => {
      if (event.type === 'genesis.formed') cluster = event.group;
      if (event.type !== 'replica.diverged') return;
      // The node must not be stopped while its bus delivers an event.
      clock.setTimeout(() => created === node && moveTo(cluster), 0);
    });
    for (const listener of listeners) created.watch(listener);
    return created;
  };
  const moveTo = (group: string | undefined) => {
    if (isEnded) return;
    node.kill();
    node = create(group);
    node.start();
    for (const finish of [...submissions]) finish({ outcome: 'unknown' });
  };
  let node = create();

  return {
    id: options.id,
    get alarms() {
      return node.alarms;
    },
    start: () => node.start(),
    stop: () => {
      isEnded = true;
      return node.stop();
    },
    kill: () => {
      isEnded = true;
      node.kill();
    },
    watch: ((listener: BusListener) => {
      listeners.push(listener);
      node.watch(listener);
    }) as GreenwaveNode['watch'],
    submit: (command, done) => {
      const finish = (outcome: CommandOutcome) => {
        submissions.delete(finish);
        done(outcome);
      };
      submissions.add(finish);
      node.submit(command, finish);
    },
    survey: (forMs, options) => node.survey(forMs, options),
    acknowledge: (about, by, alarm) => node.acknowledge(about, by, alarm),
    askForKeyReports: () => node.askForKeyReports(),
    askForEventLog: (to, ask) => node.askForEventLog(to, ask),
    send: (message, to) => node.send(message, to),
    stepDown: () => node.stepDown(),
    forecast: () => node.forecast(),
    propose: (command) => node.propose(command),
    read: () => node.read(),
    getSnapshot: (name) => node.getSnapshot(name),
    tell: (platoons) => node.tell(platoons),
    rejections: () => node.rejections(),
  };
};
