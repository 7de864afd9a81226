/** Runs the fixed scenarios of members that come and go, each at three delays. */
import { test } from 'vitest';
import { listCases } from './scenarios.ts';

test.each(listCases(3))('$name (after $delayMs ms)', ({ run, delayMs }) => run(delayMs));
