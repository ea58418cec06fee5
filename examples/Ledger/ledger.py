"""A ledger that only its leader writes. It has no code for the registry, the election or a clean stop: coordctl does all that.

usage: coordctl run --service ledger --leader ledger --port 5012 -- python3 ledger.py NAME 5012 [SERVER]
"""
import base64
import json
import os
import ssl
import sys
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

NAME, PORT = sys.argv[1], int(sys.argv[2])
SETTING = sys.argv[3] if len(sys.argv) > 3 else os.environ.get("ETCDCTL_ENDPOINTS", "http://127.0.0.1:2379")
TOKEN = os.environ["COORDINATION_FENCING_TOKEN"]

# A connection setting is URL,URL#ca=CERTIFICATE. This program uses only the first member; the Python client would use all.
MEMBERS, _, CA = SETTING.partition("#ca=")
URL = urllib.parse.urlsplit((MEMBERS if "://" in MEMBERS else f"http://{MEMBERS}").split(",")[0])
USER, _, HOST = URL.netloc.rpartition("@")
TLS = ssl.create_default_context(cadata=base64.urlsafe_b64decode(CA + "==")) if CA else None
STORE = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=TLS))
if USER:
    STORE.addheaders.append(("Authorization", "Basic " + base64.b64encode(urllib.parse.unquote_to_bytes(USER)).decode()))


def put(key, value):
    body = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}
    STORE.open(f"{URL.scheme}://{HOST}/v3/kv/put", json.dumps(body).encode(), timeout=10).close()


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
