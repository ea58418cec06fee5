// A balancer without WebSockets for the endpoint in its argument. It prints its URL, and ends with its input.
// After a line of input, every third request gets no response, as if one of three members was frozen.
import { createServer, request } from "node:http";

let [isFrozen, count] = [false, 0];
const server = createServer((incoming, outgoing) => {
  if (!isFrozen || ++count % 3 > 0) {
    const { method, headers, url } = incoming;
    const respond = (response) => response.pipe(outgoing.writeHead(response.statusCode, response.headers));
    incoming.pipe(request(process.argv[2] + url, { method, headers }, respond).on("error", () => outgoing.destroy()));
  }
});
server.on("upgrade", (_, socket) => socket.on("error", () => {}).end("HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n"));
server.listen(0, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}`));
process.stdin.on("data", () => (isFrozen = true)).on("end", () => process.exit());
