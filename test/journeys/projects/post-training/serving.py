"""JSON over HTTP, on the port of the first argument."""

import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer


def serve(answer):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.end_headers()

        def do_POST(self):
            result = answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.do_GET()
            self.wfile.write(json.dumps(result).encode())

        def log_message(self, *_):
            pass

    HTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
