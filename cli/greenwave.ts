#!/usr/bin/env node
/**
 * Starts the program `greenwave` from its bundle (`rolldown.config.ts`), with the code that was
 * compiled for it before.
 */
import { useCodeCache } from './code-cache/code-cache.ts';

useCodeCache();
const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);
const { runProgram } = require('./shared/program.cjs') as typeof import('./program.ts');
await runProgram(process.argv.slice(2));
