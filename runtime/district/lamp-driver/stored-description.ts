/** Reads the description of an intersection from the store of a node that has not started yet. */
import { existsSync } from 'node:fs';
import { writeLatch } from '../../../cabinet/file-latch.ts';
import {
  recoverDescription,
  selectDescription,
} from '../../../machines/district/description/description-choice.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { readExistingStore } from '../store/existing-store.ts';
import { locateDescription, locateSimulated } from './driver-descriptions.ts';

interface StoredNode {
  readonly district: District;
  readonly id: string;
  /** The directory of the node's store. */
  readonly data: string | undefined;
}

const readStored = async ({ id, data }: StoredNode, configured: Intersection) => {
  if (data === undefined) return undefined;
  // The node reports an unusable store when it starts.
  const store = await readExistingStore(data).catch(() => undefined);
  if (!store) return undefined;
  const { intersection } = recoverDescription(store.recovered.log, configured, {
    node: id,
    store: store.id,
  });
  return intersection === configured ? undefined : intersection;
};

/** Returns the description with which the node will start. */
export const findRunningDescription = async (
  node: StoredNode,
  configured: Intersection,
): Promise<Intersection> =>
  selectDescription(configured, (await readStored(node, configured)) ?? configured).running;

/** True if the node's store holds exactly the description that `district` gives it. */
export const isStoredByNode = async (node: StoredNode): Promise<boolean> => {
  const configured = intersectionOf(node.district, node.id);
  const stored = configured && (await readStored(node, configured));
  return stored !== undefined && digestOf(stored) === digestOf(configured);
};

/**
 * Gives a driver of simulated lamps the description in a node's store, unless it has stored one
 * itself. The state directories of early releases have none, so the driver could not load the agreed
 * description once the file has changed. A driver of real lamps must never take its tables from a node.
 */
export const seedSimulatedDriver = async (node: StoredNode, latchFolder: string): Promise<void> => {
  const configured = intersectionOf(node.district, node.id);
  if (!configured) return;
  const path = locateSimulated(latchFolder, configured.id);
  const hasOwn = existsSync(path) || existsSync(locateDescription(latchFolder, configured.id));
  const stored = hasOwn ? undefined : await readStored(node, configured);
  // The driver reports an unusable directory when it starts.
  if (stored) await writeLatch(path, JSON.stringify(stored)).catch(() => {});
};
