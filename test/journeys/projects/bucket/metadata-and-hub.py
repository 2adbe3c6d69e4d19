"""Stands in for AWS's metadata service (IMDSv2) and for the Hugging Face hub, and logs each request."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

KEYS = {"Code": "Success", "AccessKeyId": "lab", "SecretAccessKey": "lab-password", "Expiration": "2099-01-01T00:00:00Z"}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = bytes(3_000_000) if "/resolve/" in self.path else json.dumps(KEYS).encode() if self.path.endswith("/role") else b"role"
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "600")
        self.send_header("X-Repo-Commit", "1" * 40)
        self.send_header("ETag", "2" * 40)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_HEAD = do_PUT = do_GET


ThreadingHTTPServer(("", 9100), Handler).serve_forever()
