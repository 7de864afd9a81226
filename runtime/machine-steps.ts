/**
 * Decides by what this process steps its machines: compiled, or by XState's own interpreter. The
 * compiled machines read parts of XState that it does not promise to keep, so they are used with
 * the versions that they were compared with alone.
 */
import { createRequire } from 'node:module';
// It compiles the machines, also for commands that run no whole node.
import '../machines/node.ts';
import { interpretMachines } from '../machines/steps.ts';

/** The versions of XState whose every step was compared with ours. */
const COMPARED = /^5\.33\./;

const { version: installed } = createRequire(import.meta.url)('xstate/package.json') as {
  readonly version: string;
};

export interface StepOptions {
  /** Whether XState's own interpreter is wanted. */
  readonly reference?: boolean;
  /** Is told why XState's interpreter is used although nobody wanted it. */
  readonly report: (message: string) => void;
}

/** Called before the first machine starts. */
export const chooseSteps = (
  { reference = false, report }: StepOptions,
  version: string = installed,
): void => {
  const isCompared = COMPARED.test(version);
  if (isCompared && !reference) return;
  if (!reference) {
    report(
      `XState ${version} was not compared with compiled machines; XState steps them itself, which takes longer`,
    );
  }
  interpretMachines();
};
