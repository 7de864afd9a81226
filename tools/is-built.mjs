/**
 * Succeeds if the last build completed and no source file has changed since, so that `npm start` can
 * skip the build. This is JavaScript because it runs before any TypeScript is compiled.
 */
import { findChangedSource, readModifiedMs } from './source-changes.mjs';

const isComplete = readModifiedMs('dist/page/centre.html') > readModifiedMs('dist/index.js');
process.exitCode = isComplete && findChangedSource('.') === undefined ? 0 : 1;
