/// <reference lib="esnext.disposable" preserve="true" />
/// <reference types="node" preserve="true" />
export { Client, type Holder } from "./client.js";
export type { ClientOptions } from "./context.js";
export { CoordinationError, LockBusyError, LockLostError, RefusedError, UnavailableError } from "./errors.js";
export type { AcquireOptions, CampaignOptions, LockOptions } from "./recipes/acquisition.js";
export type { Instance, InstanceFilter, Service } from "./recipes/discovery.js";
export { isLockLost } from "./recipes/environment.js";
export type { LockHolder } from "./recipes/holder.js";
export type { Lock } from "./recipes/lock.js";
export type { InstanceOptions, Registration } from "./recipes/registration.js";
export type { LeaderOptions, Work } from "./recipes/work.js";
