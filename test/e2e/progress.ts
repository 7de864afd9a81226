/** Matches what a command prints on standard error with `--json`: its progress, and no warning. */
import { expect } from 'vitest';

export const PROGRESS = expect.stringMatching(/^(?!.*greenwave:).*committed as entry/s);
