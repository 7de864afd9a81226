/** Describes built-in machines and those that a user's module exports, and generates their tests. */

import { existsSync } from 'node:fs';
import { parse } from 'node:path';
import type { AnyStateMachine } from 'xstate';
import type { Suite } from '../case-selection.ts';
import type { Coverage } from '../coverage.ts';
import type { EventDomain } from '../event-domain.ts';
import type { TestableMachine } from '../event-domains/all-machines.ts';
import { generatePaths } from '../generate.ts';
import { renderTests, type SourceOptions, sourceOf } from '../test-source.ts';
import { assertValidAlphabet } from './alphabet-validation.ts';
import type { MachineIdentity } from './file-choice.ts';
import { toImportPath, withImportExtension } from './import-paths.ts';
import { findMachineFile } from './machine-file.ts';
import type { ReportProgress } from './progress.ts';

/** A machine under test, together with the import details that its generated test file needs. */
export interface MachineSource extends SourceOptions {
  readonly subject: TestableMachine;
  /** The path of the user's module. Undefined for a built-in machine. */
  readonly path?: string;
}

/** The generated tests of one machine, as plain data that can pass between processes. */
export interface MachineTests extends MachineIdentity {
  readonly suite: Pick<Suite, 'steps' | 'counts'>;
  readonly coverage: Coverage;
  /** The contents of the test file. */
  readonly text: string;
  /** The tests as JavaScript without imports, for the replay. */
  readonly script: string;
}

const PACKAGE_IMPORTS = { library: 'greenwave/generate', by: 'greenwave generate' };
const LIBRARY_SOURCE = 'xstate-tools/test-generator/table.ts';

/** In a clone of Greenwave, the tests import the source files. Elsewhere they import the package. */
export const builtInMachineSource = (subject: TestableMachine, output: string): MachineSource => ({
  subject,
  machine: subject.name,
  exported: `${subject.name}Machine`,
  ...(existsSync(LIBRARY_SOURCE)
    ? {
        from: toImportPath(output, findMachineFile(subject.name, '.')),
        library: toImportPath(output, LIBRARY_SOURCE),
        by: 'npm run generate',
      }
    : { ...PACKAGE_IMPORTS, from: 'greenwave' }),
});

/**
 * The default test inputs for a machine whose module exports none: no machine input, and the
 * default example events for each event type that the machine accepts.
 */
const DEFAULT_EVENT_DOMAIN: EventDomain = { starts: { 'a machine': undefined } };

export interface MachineModule {
  readonly [name: string]: unknown;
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

export const listMachines = (
  module: MachineModule,
  { path, output, usesLoader = false }: { path: string; output: string; usesLoader?: boolean },
): MachineSource[] => {
  const machines = Object.entries(module).filter((entry): entry is [string, AnyStateMachine] =>
    isMachine(entry[1]),
  );
  if (machines.length === 0) {
    throw new Error(
      'exports no machine; export the result of createMachine() or of your factory function',
    );
  }
  const { alphabets } = module;
  const isRepeatedAsDefault = ([exported, machine]: (typeof machines)[number]) =>
    exported === 'default' &&
    machines.some(([name, other]) => name !== exported && other === machine);
  return machines
    .filter((entry) => !isRepeatedAsDefault(entry))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([exported, machine]) => {
      const fullName = exported === 'default' ? parse(path).name : exported;
      const name = fullName.replace(/Machine$/, '') || fullName;
      const eventDomain = { ...DEFAULT_EVENT_DOMAIN, ...alphabets?.[exported] };
      return {
        subject: { name, machine, eventDomain },
        machine: name,
        exported,
        ...PACKAGE_IMPORTS,
        from: toImportPath(output, usesLoader ? path : withImportExtension(path)),
        setup: 'greenwave/generate/setup',
        usesLoader,
        alphabets,
        path,
      };
    });
};

/** `maxSteps` overrides the machine's `stepsMax`. */
export const generateMachineTests = (
  source: MachineSource,
  maxSteps?: number,
  report: ReportProgress = () => {},
): MachineTests => {
  const { machine, subject, exported, path } = source;
  const domainName = path === undefined ? machine : `alphabets.${exported}`;
  const domain = { ...subject.eventDomain, ...(maxSteps !== undefined && { stepsMax: maxSteps }) };
  assertValidAlphabet(domain, domainName);
  const { suite, coverage } = generatePaths(machine, subject.machine, domain, {
    domainName,
    onProgress: (steps) => report(`exploring ${machine}, ${steps.toLocaleString('en')} steps`),
  });
  report(`writing the tests of ${machine}`);
  return {
    machine,
    exported,
    path,
    suite: { steps: suite.steps, counts: suite.counts },
    coverage,
    text: sourceOf(suite, source),
    script: renderTests(suite, source, { hasTypes: false }).body,
  };
};
