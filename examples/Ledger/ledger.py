"""A ledger that only its leader writes. It has no code for the registry, the election or a clean stop: coordctl does all that.

usage: coordctl run --service ledger --leader ledger --port 5012 -- python3 ledger.py NAME 5012 [SERVER]
"""
import base64
import json
import os
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

NAME, PORT = sys.argv[1], int(sys.argv[2])
SERVER = sys.argv[3] if len(sys.argv) > 3 else "http://127.0.0.1:2379"
TOKEN = os.environ["COORDINATION_FENCING_TOKEN"]
STORE = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def put(key, value):
    body = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}
    STORE.open(f"{SERVER}/v3/kv/put", json.dumps(body).encode(), timeout=10).close()


class Ledger(BaseHTTPRequestHandler):
    def do_POST(self):
        entry = self.path.lstrip("/")
        put(f"examples/ledger/{entry}", TOKEN)
        text = f"Entry {entry} from {NAME}\n".encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_request(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", PORT), Ledger).serve_forever()
