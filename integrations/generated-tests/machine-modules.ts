/**
 * Finds the machines to generate tests for: Greenwave's own, and those exported by a user's
 * module.
 */

import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { AnyStateMachine } from 'xstate';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { EventDomain } from '../../simulation/test-generator/event-domain.ts';
import {
  allMachines,
  type TestableMachine,
} from '../../simulation/test-generator/event-domains/all-machines.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import type { SourceOptions } from '../../simulation/test-generator/test-source.ts';

/** A machine, and where a generated test finds it. */
export interface Origin extends SourceOptions {
  readonly subject: TestableMachine;
}

export const isModule = (name: string): boolean => /[./\\]/.test(name);

const towards = (folder: string, file: string): string => {
  const path = relative(folder, file).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
};

export const originOfOwnMachine = (subject: TestableMachine, output: string): Origin => ({
  subject,
  machine: subject.name,
  exported: `${subject.name}Machine`,
  from: towards(output, fileOfMachine(subject.name)),
  library: towards(output, 'simulation/test-generator/table.ts'),
  by: 'npm run generate',
});

/**
 * The default events for a machine whose module describes none: one of each type that the machine
 * accepts.
 */
const plain: EventDomain = { starts: { 'a machine': undefined } };

interface MachineModule {
  readonly alphabets?: Readonly<Record<string, EventDomain>>;
}

/** Checks for members, not for the class: the module may have another copy of XState. */
const isMachine = (value: unknown): value is AnyStateMachine =>
  typeof value === 'object' &&
  value !== null &&
  ['root', 'provide', 'getInitialSnapshot'].every((part) => part in value);

export const readMachines = async (path: string, output: string): Promise<Origin[]> => {
  if (!existsSync(path)) throw new OperatorError(`${path}: there is no such file`);
  const module = (await import(pathToFileURL(resolve(path)).href).catch((error: Error) => {
    throw new OperatorError(`${path} cannot be loaded: ${error.message}`);
  })) as MachineModule & Readonly<Record<string, unknown>>;
  const machines = Object.entries(module).filter((entry): entry is [string, AnyStateMachine] =>
    isMachine(entry[1]),
  );
  if (machines.length === 0) {
    throw new OperatorError(
      `${path} exports no machine: export what createMachine() gives by a name`,
    );
  }
  return machines.map(([exported, machine]) => {
    const name = exported.replace(/Machine$/, '') || exported;
    const eventDomain = { ...plain, ...module.alphabets?.[exported] };
    return {
      subject: { name, machine, eventDomain },
      machine: name,
      exported,
      from: towards(output, path),
      library: 'greenwave/generate',
      by: `greenwave generate ${path}`,
    };
  });
};

/** Machines by name, or all that a module exports. */
export const findMachines = async (names: readonly string[], output: string): Promise<Origin[]> => {
  const unknown = names.filter(
    (name) => !isModule(name) && !allMachines.some((one) => one.name === name),
  );
  if (unknown.length > 0) {
    const known = allMachines.map(({ name }) => name).join(', ');
    throw new OperatorError(
      `no machine ${unknown.join(', ')}; there are ${known}; a module is named by its path, ./machine.js`,
    );
  }
  const modules = await Promise.all(
    names.filter(isModule).map((path) => readMachines(path, output)),
  );
  const chosen = allMachines.filter(({ name }) => names.length === 0 || names.includes(name));
  return [...chosen.map((one) => originOfOwnMachine(one, output)), ...modules.flat()];
};
