/** Measures the elapsed time and the CPU time of this process. */

export const processClock = {
  nowMs: (): number => performance.now(),
  cpuSeconds: (): number => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  },
};
