/** The five machines that explain a node. Viewers show them before the others. */
export const PRINCIPAL_MACHINES: readonly string[] = [
  'membership',
  'detector',
  'election',
  'replica',
  'phases',
];

/** Orders machine names: the principal ones first, and then the others as they were. */
export const compareMachines = (a: string, b: string): number => rankOf(a) - rankOf(b);

const rankOf = (name: string): number =>
  PRINCIPAL_MACHINES.includes(name) ? PRINCIPAL_MACHINES.indexOf(name) : PRINCIPAL_MACHINES.length;
