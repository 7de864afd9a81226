/** The five machines that explain a node. Viewers show them before the others. */
export const PRINCIPAL_MACHINES: readonly string[] = [
  'membership',
  'detector',
  'election',
  'replica',
  'phases',
];

/** Orders machine names: the principal ones first, then the peers, and then the others as they were. */
export const compareMachines = (a: string, b: string): number => rankOf(a) - rankOf(b);

const rankOf = (name: string): number => {
  if (PRINCIPAL_MACHINES.includes(name)) return PRINCIPAL_MACHINES.indexOf(name);
  return PRINCIPAL_MACHINES.length + (machineOfActor(name) === 'peer' ? 0 : 1);
};

/** The machine `peer` runs once for each peer, under a name such as `peer:n2`. */
export const formatPeerActor = (peer: string): string => `peer:${peer}`;

/** Returns the machine that an actor runs. */
export const machineOfActor = (name: string): string => (name.startsWith('peer:') ? 'peer' : name);
