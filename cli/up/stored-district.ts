/**
 * Resumes `greenwave up --data` from existing stores. The module that reads stores is imported on
 * demand, because it loads LevelDB and the replicated state.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';

const listNodes = (district: District, data: string) =>
  district.intersections.flatMap(nodesOf).map((id) => ({ district, id, data: join(data, id) }));

/** True if the store of every node holds the description that `district` gives it. */
export const isStoredByAll = async (district: District, data?: string): Promise<boolean> => {
  if (data === undefined) return false;
  const { isStoredByNode } = await import(
    '../../runtime/district/lamp-driver/stored-description.ts'
  );
  for (const node of listNodes(district, data)) if (!(await isStoredByNode(node))) return false;
  return true;
};

/**
 * Lets the lamp driver load the descriptions that the stored district has agreed on. Returns the
 * district as it will run, against which its lamps must be checked.
 */
export const resumeDistrict = async (district: District, data?: string): Promise<District> => {
  if (data === undefined || !existsSync(data)) return district;
  const { findRunningDescription, seedSimulatedDriver } = await import(
    '../../runtime/district/lamp-driver/stored-description.ts'
  );
  const intersections = [];
  for (const configured of district.intersections) {
    const [id = ''] = nodesOf(configured);
    const node = { district, id, data: join(data, id) };
    await seedSimulatedDriver(node, join(data, 'latches'));
    intersections.push(await findRunningDescription(node, configured));
  }
  return { ...district, intersections };
};
