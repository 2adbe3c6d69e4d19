"""Compute Engine with at most one instance, after cloud.google.com/compute/docs/reference/rest/v1.

The instance is the file instance.json. While the file outage exists, every call fails.
"""

import json
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

PORT = int(sys.argv[1])
ZONE = f"http://127.0.0.1:{PORT}/compute/v1/projects/my-project/zones/europe-west4-a"
INSTANCE = Path("instance.json")
operation = {"name": "op", "status": "DONE", "zone": ZONE, "selfLink": f"{ZONE}/operations/op"}


def error(code, message):
    return code, {"error": {"code": code, "message": message, "errors": [{"message": message}]}}


def answer(method, path, body):
    if not path.startswith("/compute/v1/"):
        return error(404, f"{path} was not found")
    if Path("outage").exists():
        return error(503, "The zone is unavailable")
    instances = [json.loads(INSTANCE.read_text())] if INSTANCE.exists() else []
    if method == "POST" and path.endswith("/instances"):
        if instances:
            return error(409, "The resource already exists")
        instance = json.loads(body)
        link = f"{ZONE}/instances/{instance['name']}"
        INSTANCE.write_text(json.dumps({**instance, "status": "RUNNING", "zone": ZONE, "selfLink": link}))
        operation.update(operationType="insert", targetLink=link)
    elif method == "DELETE":
        INSTANCE.unlink()
        operation.update(operationType="delete")
    elif path.endswith("/instances"):
        return 200, {"items": instances}
    elif "/instances/" in path:
        return (200, instances[0]) if instances else error(404, f"{path} was not found")
    elif "/operations/" not in path:
        # Every zone, image and machine type exists.
        return 200, {"name": path.split("/")[-1], "selfLink": f"http://127.0.0.1:{PORT}{path}"}
    return 200, operation


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, reply = answer(self.command, self.path.split("?")[0], body)
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())

    do_POST = do_DELETE = do_GET


server = HTTPServer(("127.0.0.1", PORT), Handler)
print(f"listening on 127.0.0.1:{PORT}", file=sys.stderr)
server.serve_forever()
