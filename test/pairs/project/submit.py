"""Submits a job file or a sweep file with this folder as its code, under the token in ~/token.json."""

import json
import os
import sys
from pathlib import Path

import gpumesh

token = json.loads(Path("~/token.json").expanduser().read_text())
mesh = gpumesh.connect(token["url"], token["token"], token["caFile"])
file = json.loads(sys.argv[1])
method = "CreateSweep" if "parameters" in file else "SubmitJob"
# The client's submit() would upload too, but only for a file with a relative workdir.
print(mesh._submit(method, json.dumps(file), {}, Path.cwd(), secrets={"SALT": os.environ["SALT"]}))
