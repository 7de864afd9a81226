/** Names the timing plans of several UTDF files. */
import { basename, dirname, resolve } from 'node:path';
import type { Tables } from '../utdf/tables.ts';
import { listTimingPlans, type TimingPlan } from './timing-plans.ts';

export interface PlanFile {
  readonly path: string;
  readonly tables: Tables;
}

const stemOf = (path: string): string =>
  basename(path)
    .replace(/\.csv(\.gz)?$/i, '')
    .trim() || 'plan';

/** Names each plan after its `PLANID`, or else after its file. */
export const nameAfterFiles = (files: readonly PlanFile[]): TimingPlan[] =>
  files.flatMap(({ path, tables }) => listTimingPlans(tables, stemOf(path)));

/**
 * Like `nameAfterFiles`, but a file whose name tells nothing is named after its directory: one that
 * shares its name with another, and `UTDF.csv`, as `greenwave retime` names every file. A `PLANID`
 * that several files have gets the name of its file as a prefix.
 */
export const nameAfterDirectories = (files: readonly PlanFile[]): TimingPlan[] =>
  files.flatMap((file) => {
    const others = files.filter((other) => other !== file);
    const stem = stemOf(file.path);
    const isVague = /^utdf$/i.test(stem) || others.some(({ path }) => stemOf(path) === stem);
    const name = (isVague && basename(dirname(resolve(file.path))).trim()) || stem;
    const isShared = (id: string) =>
      file.tables.plans.includes(id) && others.some(({ tables }) => tables.plans.includes(id));
    return listTimingPlans(file.tables, name).map((plan) =>
      isShared(plan.id) ? { ...plan, id: `${name}-${plan.id}` } : plan,
    );
  });
