"""Prints what accelerate's launcher would start on a machine with the GPUs in CUDA_VISIBLE_DEVICES. It decides like accelerate 1.15.
Sources: src/accelerate/commands/launch.py (_validate_launch_command, launch_command) and src/accelerate/utils/launch.py."""

import argparse
import os
import re

parser = argparse.ArgumentParser(allow_abbrev=False)
for flag in ["cpu", "multi_gpu", "tpu", "use_deepspeed", "use_fsdp", "use_megatron_lm", "module"]:
    parser.add_argument(f"--{flag}", action="store_true")
for number in ["num_processes", "num_machines", "machine_rank", "main_process_port"]:
    parser.add_argument(f"--{number}", type=int)
for text in ["config_file", "gpu_ids", "main_process_ip", "deepspeed_multinode_launcher", "mixed_precision"]:
    parser.add_argument(f"--{text}")
parser.add_argument("training_script")
parser.add_argument("training_script_args", nargs=argparse.REMAINDER)
args = parser.parse_args()

if sum([args.multi_gpu, args.cpu, args.tpu, args.use_deepspeed, args.use_fsdp]) > 1:
    raise ValueError("You can only use one of `--cpu`, `--multi_gpu`, `--tpu`, `--use_deepspeed`, `--use_fsdp` at a time.")
if args.multi_gpu and args.num_processes is not None and args.num_processes < 2:
    raise ValueError("You need to use at least 2 processes to use `--multi_gpu`.")

cache = os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache"))
home = os.environ.get("HF_HOME", os.path.join(cache, "huggingface"))
default_config = os.path.join(home, "accelerate/default_config.yaml")
gpus = len([one for one in os.environ["CUDA_VISIBLE_DEVICES"].split(",") if one])
if args.config_file is not None or os.path.isfile(default_config) and not args.cpu:
    with open(args.config_file or default_config) as file:
        config = dict(re.findall(r"^(\w+): *'?([^'\n]*)", file.read(), re.MULTILINE))
    if not (args.multi_gpu or args.tpu or args.use_deepspeed or args.use_fsdp or args.use_megatron_lm):
        args.use_deepspeed = config["distributed_type"] == "DEEPSPEED"
        args.multi_gpu = config["distributed_type"] == "MULTI_GPU"
        args.use_fsdp = config["distributed_type"] == "FSDP"
    args.gpu_ids = args.gpu_ids or config.get("gpu_ids", "all")
elif not args.multi_gpu and args.num_processes > 1 and gpus > 1:
    args.multi_gpu = True

here = f"{args.num_processes // args.num_machines} of {args.num_processes} on node {args.machine_rank}"
meeting = f"at {args.main_process_ip}:{args.main_process_port}"
if args.use_deepspeed and not args.cpu and args.num_machines > 1 and args.deepspeed_multinode_launcher != "standard":
    print("deepspeed, which calls the other nodes by ssh")
elif not args.cpu and (args.use_deepspeed or args.use_fsdp or args.use_megatron_lm or args.multi_gpu):
    kind = "DeepSpeed, " if args.use_deepspeed else "FSDP, " if args.use_fsdp else ""
    # The launched processes use CPUs only if they are told to (src/accelerate/state.py, _prepare_backend).
    device = "CPU" if os.environ.get("ACCELERATE_USE_CPU") == "true" else f"GPUs {args.gpu_ids}"
    print(f"{kind}{here} {meeting}, {device}: {' '.join([args.training_script, *args.training_script_args])}")
else:
    print("one process that knows of no other" + (", CPU" if args.cpu else ""))
