/** A step of the build: compiles what a district needs to start, and keeps that code. */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { CACHE_FOLDER, useCodeCache } from './code-cache/code-cache.ts';
import { CodeRecorder } from './code-cache/kept-code.ts';

rmSync(CACHE_FOLDER, { recursive: true, force: true });
const recorder = new CodeRecorder();
useCodeCache(recorder.scriptOf);
const require = createRequire(import.meta.url);
const { rehearse } = require('./shared/rehearsal.cjs') as typeof import('./rehearsal.ts');
require('./shared/program.cjs');
await rehearse();
recorder.write(CACHE_FOLDER);
