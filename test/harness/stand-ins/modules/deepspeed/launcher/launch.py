"""Prints what DeepSpeed's launcher would start on this node. It reads its arguments like DeepSpeed 0.19 (main in
deepspeed/launcher/launch.py). Like each launched process, it then reads the numbers of its GPUs (_get_nvml_gpu_id in
accelerator/cuda_accelerator.py, which ZeRO uses to find the free memory)."""

import argparse
import base64
import json

parser = argparse.ArgumentParser()
parser.add_argument("--node_rank", type=int, default=0)
parser.add_argument("--master_addr", default="127.0.0.1")
parser.add_argument("--master_port", type=int, default=29500)
parser.add_argument("--world_info", default="None")
for flag in ["module", "no_python", "no_local_rank", "bind_cores_to_rank", "quiet"]:
    parser.add_argument(f"--{flag}", action="store_true")
parser.add_argument("training_script")
parser.add_argument("training_script_args", nargs=argparse.REMAINDER)
args = parser.parse_args()

world = json.loads(base64.urlsafe_b64decode(args.world_info))
names = list(world)
here = names[args.node_rank]
first = sum(len(world[name]) for name in names[: args.node_rank])
ranks = [first + local for local in range(len(world[here]))]
visible_devices = ",".join(map(str, world[here]))
gpus = list(map(int, visible_devices.split(",")))
program = ("-m " if args.module else "") + " ".join([args.training_script, *args.training_script_args])
print(f"{here}: ranks {ranks} on GPUs {gpus} at {args.master_addr}:{args.master_port}: {program}")
