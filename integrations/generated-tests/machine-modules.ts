/**
 * Finds the machines to generate tests for: Greenwave's built-in machines and the machines that a
 * user's module exports.
 */

import { existsSync } from 'node:fs';
import { parse, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { AnyStateMachine } from 'xstate';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { EventDomain } from '../../simulation/test-generator/event-domain.ts';
import {
  allMachines,
  type TestableMachine,
} from '../../simulation/test-generator/event-domains/all-machines.ts';
import { fileOfMachine } from '../../simulation/test-generator/machine-file.ts';
import { messageOf } from '../../simulation/test-generator/machine-run.ts';
import type { SourceOptions } from '../../simulation/test-generator/test-source.ts';

/** A machine under test, together with the import details that its generated test file needs. */
export interface MachineSource extends SourceOptions {
  readonly subject: TestableMachine;
  /** The path of the user's module. Undefined for a built-in machine. */
  readonly path?: string;
}

export const isModulePath = (name: string): boolean => /[./\\]/.test(name);

const relativeImportPath = (directory: string, file: string): string => {
  const path = relative(directory, file).replaceAll('\\', '/');
  return path.startsWith('.') ? path : `./${path}`;
};

export const builtInMachineSource = (subject: TestableMachine, output: string): MachineSource => ({
  subject,
  machine: subject.name,
  exported: `${subject.name}Machine`,
  from: relativeImportPath(output, fileOfMachine(subject.name)),
  library: relativeImportPath(output, 'simulation/test-generator/table.ts'),
  by: 'npm run generate',
});

/**
 * The default test inputs for a machine whose module exports none: no machine input, and the
 * default example events for each event type that the machine accepts.
 */
const DEFAULT_EVENT_DOMAIN: EventDomain = { starts: { 'a machine': undefined } };

interface MachineModule {
  readonly alphabets?: Readonly<Record<string, EventDomain>>;
}

/**
 * Detects a machine by duck typing instead of `instanceof`, because the user's module may load its
 * own copy of XState.
 */
const isMachine = (value: unknown): value is AnyStateMachine =>
  typeof value === 'object' &&
  value !== null &&
  ['root', 'provide', 'getInitialSnapshot'].every((member) => member in value);

export const loadMachines = async (path: string, output: string): Promise<MachineSource[]> => {
  if (!existsSync(path)) throw new OperatorError(`${path}: no such file`);
  const module = (await import(pathToFileURL(resolve(path)).href).catch((error: unknown) => {
    const remedy = /\.[cm]?tsx?$/.test(path) ? '; compile it to JavaScript first' : '';
    throw new OperatorError(`${path} cannot be loaded: ${messageOf(error)}${remedy}`);
  })) as MachineModule & Readonly<Record<string, unknown>>;
  const machines = Object.entries(module).filter((entry): entry is [string, AnyStateMachine] =>
    isMachine(entry[1]),
  );
  if (machines.length === 0) {
    throw new OperatorError(`${path} exports no machine: export the result of createMachine()`);
  }
  const { alphabets } = module;
  const isRepeatedAsDefault = ([exported, machine]: (typeof machines)[number]) =>
    exported === 'default' &&
    machines.some(([name, other]) => name !== exported && other === machine);
  return machines
    .filter((entry) => !isRepeatedAsDefault(entry))
    .map(([exported, machine]) => {
      const fullName = exported === 'default' ? parse(path).name : exported;
      const name = fullName.replace(/Machine$/, '') || fullName;
      const eventDomain = { ...DEFAULT_EVENT_DOMAIN, ...alphabets?.[exported] };
      return {
        subject: { name, machine, eventDomain },
        machine: name,
        exported,
        from: relativeImportPath(output, path),
        library: 'greenwave/generate',
        by: `greenwave generate ${path}`,
        alphabets,
        path,
      };
    });
};

/**
 * Resolves each argument to machines: a name selects a built-in machine, and a path selects every
 * machine that the module exports. An empty list selects all built-in machines.
 */
export const findMachines = async (
  names: readonly string[],
  output: string,
): Promise<MachineSource[]> => {
  const unknown = names.filter(
    (name) => !isModulePath(name) && !allMachines.some((machine) => machine.name === name),
  );
  if (unknown.length > 0) {
    const builtInNames = allMachines.map(({ name }) => name).join(', ');
    throw new OperatorError(
      `unknown machine ${unknown.join(', ')}; the built-in machines are ${builtInNames}; ` +
        'to load a module, specify its path, such as ./machine.js',
    );
  }
  const modules = await Promise.all(
    [...new Set(names)].filter(isModulePath).map((path) => loadMachines(path, output)),
  );
  const selected = allMachines.filter(({ name }) => names.length === 0 || names.includes(name));
  return [...selected.map((machine) => builtInMachineSource(machine, output)), ...modules.flat()];
};
