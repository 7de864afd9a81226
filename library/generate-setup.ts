/**
 * The entry point `greenwave/generate/setup`. A generated test imports it before the machine, to get
 * the same results on every computer.
 */
export { importModule } from '../xstate-tools/test-generator/command/setup.ts';
