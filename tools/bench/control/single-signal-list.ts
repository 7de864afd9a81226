/**
 * Selects the signals of `single-signals.ts` from a Synchro file, by a rule that does not depend on
 * any result, and writes a SUMO scenario for each.
 */
import { join } from 'node:path';
import { readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import type { Controller } from '../../../formats/synchro/utdf/controllers.ts';
import { SynchroError, type Tables } from '../../../formats/synchro/utdf/tables.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import { openRunCache } from '../run-cache.ts';

export interface SingleSignal {
  readonly id: string;
  readonly hasOverlap: boolean;
  /** The scenario's configuration. */
  readonly file: string;
}

/** True if a movement has several protected phases, or a right turn has that of another approach. */
const hasOverlap = ({ movements }: Controller): boolean =>
  movements.some(({ turn, heading, protectedBy }) => {
    const others = movements.filter(
      (one) => one.turn !== 'r' && one.protectedBy.some((phase) => protectedBy.includes(phase)),
    );
    const isBorrowed = others.length > 0 && others.every((one) => one.heading !== heading);
    return protectedBy.length > 1 || (turn === 'r' && isBorrowed);
  });

/** Returns the path of the scenario, or null if the signal has no traffic or SUMO cannot actuate it. */
const writeActuatedScenario = async (tables: Tables, id: string, folder: string) => {
  try {
    const scenario = await buildScenario(tables, { ids: [id], nema: true });
    const isActuated = scenario.programs.every(({ type }) => type === 'NEMA');
    return isActuated && scenario.routes.length > 0
      ? writeScenario(folder, scenario).scenario
      : null;
  } catch (error) {
    if (error instanceof SynchroError) return null;
    throw error;
  }
};

/**
 * Returns every coordinated signal with an overlap that SUMO can actuate, and `others` further ones.
 * The latter are the first of each of `others` equal parts of the file that SUMO can actuate.
 */
export const listSingleSignals = async (
  utdf: string,
  { work, others }: { readonly work: string; readonly others: number },
): Promise<SingleSignal[]> => {
  const { tables, controllers } = await readSynchroInput(utdf, {});
  const coordinated = controllers.filter(({ control }) => control === 'coordinated');
  const plain = coordinated.filter((controller) => !hasOverlap(controller));
  const startOf = (part: number) => Math.floor((part * plain.length) / others);
  const parts = [
    ...coordinated.filter(hasOverlap).map((controller) => [controller]),
    ...Array.from({ length: others }, (_, k) => plain.slice(startOf(k), startOf(k + 1))),
  ];
  const signals: SingleSignal[] = [];
  for (const part of parts) {
    for (const controller of part) {
      const { id } = controller;
      const folder = join(work, id);
      const file = await openRunCache(folder)('scenario', () =>
        writeActuatedScenario(tables, id, folder),
      );
      if (file === null) continue;
      signals.push({ id, hasOverlap: hasOverlap(controller), file });
      break;
    }
  }
  return signals;
};
