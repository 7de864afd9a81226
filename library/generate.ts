/** The entry point `greenwave/generate`: generates tests and test models from any XState machine. */
export type { EventDomain as Alphabet } from '../xstate-tools/test-generator/event-domain.ts';
export { type Generated, generatePaths } from '../xstate-tools/test-generator/generate.ts';
export { retold, type Situation, type Words } from '../xstate-tools/test-generator/table.ts';
export {
  createTestModel,
  type TestModel,
  type TestModelOptions,
} from '../xstate-tools/test-generator/test-model.ts';
export type { TestParams, TestPath, TestStep } from '../xstate-tools/test-generator/test-path.ts';
export { sourceOf } from '../xstate-tools/test-generator/test-source.ts';
