/**
 * Preload module for `node --import` that corrupts the commit index of the replica, as a bug would.
 * The commands are bundled with their own XState, so it edits their code as Node reads it.
 */
import fs from 'node:fs';

const { readFileSync } = fs;
fs.readFileSync = (...args) => {
  const content = readFileSync(...args);
  return typeof content === 'string'
    ? content.replace('const { commit, log } = next;', 'const { log } = next, commit = 99;')
    : content;
};
