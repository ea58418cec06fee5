export { Client, type AcquireOptions, type ClientOptions, type Holder } from "./client.js";
export { CoordinationError, RefusedError, UnavailableError } from "./errors.js";
export type { Lock } from "./lock.js";
export type { Instance, InstanceOptions, Registration } from "./registration.js";
