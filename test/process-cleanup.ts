/** A setup file: every process that a test file starts, directly or not, ends with that file. */
import { afterAll } from 'vitest';
import { createMarker, killMarked } from './leftover-processes.ts';

const marker = createMarker();
process.env[marker] = '1';
// Hooks run in reverse order, so the file's own hooks can stop their processes first.
afterAll(() => killMarked(marker));
