/** The version of Greenwave. */
export const VERSION = '0.2.0';
