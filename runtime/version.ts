/** The version of Greenwave. */
export const VERSION = '0.1.0';
