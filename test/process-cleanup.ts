/** A setup file: every process that a test file starts, directly or not, ends with that file. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { createMarker, killMarked } from './leftover-processes.ts';
import { removeFolder } from './remove-folder.ts';

// Default stores and latches must reach neither another test file nor the user's home directory.
const state = mkdtempSync(join(tmpdir(), 'greenwave-state-'));
process.env['XDG_STATE_HOME'] = state;
afterAll(() => removeFolder(state));

const marker = createMarker();
process.env[marker] = '1';
// Hooks run in reverse order, so the file's own hooks can stop their processes first.
afterAll(() => killMarked(marker));
