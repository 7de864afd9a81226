/**
 * Refuses a Node.js that is too old. npm only warns of it, and a node would otherwise start and then
 * fail at the first function that this Node.js lacks.
 */

/** The major version that `engines` in `package.json` requires. */
export const NODE_VERSION_MIN = 26;

export const refuseOldNode = (): void => {
  if (Number.parseInt(process.versions.node, 10) >= NODE_VERSION_MIN) return;
  console.error(
    `error: Greenwave needs Node.js ${NODE_VERSION_MIN} or later, but ${process.execPath} is ${process.version}; install a newer Node.js`,
  );
  process.exit(2);
};
