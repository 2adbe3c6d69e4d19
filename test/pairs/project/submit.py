"""Submits a job file or a sweep file with this folder as its code, under the token in ~/token.json."""

import json
import os
import sys
from pathlib import Path

import gpumesh

token = json.loads(Path("~/token.json").expanduser().read_text())
mesh = gpumesh.connect(token["url"], token["token"], token["caFile"])
file = json.loads(sys.argv[1])
method, field = ("CreateSweep", "sweepFile") if "parameters" in file else ("SubmitJob", "jobFile")
# The client's run() would upload too, but takes neither launchers nor sweeps.
code = mesh._upload(Path.cwd())
print(mesh._submit(method, field, file, code=code, secrets={"SALT": os.environ["SALT"]}))
