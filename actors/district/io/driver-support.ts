/** Records which commands a node's lamp driver supports. */
import type { OpenLamps } from './lamps.ts';

export class DriverSupport {
  /** True if the driver can load another description while it runs. */
  canReload = false;
  /** True if the driver cannot carry out a flash or dark order. */
  lacksFlash = false;

  /** Wraps the connection to the lamp driver, to see what the driver announces. */
  observe =
    (open: OpenLamps): OpenLamps =>
    (identity, handlers) => {
      const port = open(identity, {
        ...handlers,
        ready: (driver) => {
          this.canReload = driver.features?.includes('reload') === true;
          this.lacksFlash = driver.lacksFlash === true || !port.flash;
          handlers.ready(driver);
        },
      });
      return port;
    };
}
