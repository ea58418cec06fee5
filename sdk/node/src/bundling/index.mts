// The entry for bundlers. An ESM bundle has no `require`, which this package and ws need while they load Node's modules.
import { removeRequire } from "./require.mjs";

export { Client, CoordinationError, isLockLost, LockBusyError, LockLostError, RefusedError, UnavailableError } from "../index.js";

removeRequire();
