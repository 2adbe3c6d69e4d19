"""The two servers of the example: `gen` samples words from a policy, and `reward` scores them."""

import json
import math
import os
import random
import string
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

TARGET = "mesh"


def generate(request: dict) -> list[str]:
    draw = random.Random(request["seed"])
    odds = [[math.exp(logit) for logit in place] for place in request["logits"]]
    return ["".join(draw.choices(string.ascii_lowercase, place)[0] for place in odds) for _ in range(request["count"])]


def score(request: dict) -> list[float]:
    return [sum(word[place] == letter for place, letter in enumerate(TARGET)) / len(TARGET) for word in request["words"]]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.reply("ready")

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.reply({"gen": generate, "reward": score}[sys.argv[1]](request))

    def reply(self, value: object) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())

    def log_message(self, *_: object) -> None:
        pass


server = ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), Handler)
print(f"listens on port {server.server_port}", flush=True)
server.serve_forever()
