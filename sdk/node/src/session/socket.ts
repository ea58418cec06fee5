import { WebSocket } from "ws";
import { CLUSTER_HEADER } from "../connection/cluster.js";
import type { Endpoints } from "../connection/endpoints.js";
import { describe } from "../connection/http.js";
import { decode, encode, encodeHello } from "./codec.js";
import type { Link } from "./machine.js";
import { type Carrier, type Response, UNAVAILABLE, UNIMPLEMENTED } from "./messages.js";

/** Carries a session on a WebSocket. */
export function openSocket(endpoints: Endpoints, { address, token }: Link, receive: (response: Response) => void): Carrier {
  const expected = endpoints.pin.name;
  const fail = (message: string, code = UNAVAILABLE) => receive({ events: [], end: { code, message } });
  const socket = new WebSocket(`${address.replace(/^http/, "ws")}/v1/attach`, "coordination.v1", {
    ...endpoints.tls,
    headers: { [CLUSTER_HEADER]: expected ?? "any" },
    perMessageDeflate: false,
    finishRequest: (request) => request.on("socket", (connection) => connection.unref()).end(),
  });
  socket.on("upgrade", ({ headers }) => endpoints.checkCluster(address, expected, headers));
  socket.on("unexpected-response", (_, { headers, statusCode = 0 }) => {
    const problem = endpoints.checkCluster(address, expected, headers);
    fail(problem ?? `status ${statusCode}`, problem || (statusCode >= 500 && statusCode !== 501) ? UNAVAILABLE : UNIMPLEMENTED);
  });
  socket.on("open", () => socket.send(encodeHello(token ? { token } : (endpoints.readCredentials() ?? {}))));
  socket.on("message", (bytes: Buffer) => receive(tryDecode(bytes)));
  socket.on("error", (error) => fail(describe(error)));
  socket.on("close", () => fail("the connection was closed"));
  return { send: (operations) => socket.send(encode(operations)), close: () => socket.terminate() };
}

function tryDecode(bytes: Buffer): Response {
  try {
    return decode(bytes);
  } catch (error) {
    return { events: [], end: { code: UNAVAILABLE, message: `a message is damaged: ${describe(error)}` } };
  }
}
