import shutil
import sys
from pathlib import Path

import report
import torch
import torch.distributed as dist
import torch.distributed.checkpoint as dcp
from safetensors.torch import load_file
from torch.distributed.checkpoint.state_dict import get_state_dict, set_state_dict
from torch.distributed.device_mesh import init_device_mesh
from torch.distributed.fsdp import fully_shard

dist.init_process_group("gloo")
saving = dist.new_group(backend="gloo")
torch.manual_seed(0)
model = fully_shard(torch.nn.Linear(64, 64), mesh=init_device_mesh("cpu", (2,)))
optimizer = torch.optim.Adam(model.parameters(), lr=0.01)


def state():
    return dict(zip(("model", "optimizer"), get_state_dict(model, optimizer)))


def saves():
    return sorted(path.parent for path in Path("out").glob("step-*/.metadata"))


start = 0
if found := saves():
    start, loaded = int(found[-1].name[5:]), state()
    dcp.load(loaded, checkpoint_id=found[-1])
    set_state_dict(model, optimizer, model_state_dict=loaded["model"], optim_state_dict=loaded["optimizer"])

future = None
for step in range(start, report.STEPS):
    report.step_begins(step)
    torch.manual_seed(2 * step + dist.get_rank())
    model(torch.randn(8, 64)).square().mean().backward()
    optimizer.step()
    optimizer.zero_grad()
    if future:
        future.result()
    if dist.get_rank() == 0:
        for old in saves()[:-1]:
            shutil.rmtree(old)
    if "--async" in sys.argv:
        future = dcp.async_save(state(), checkpoint_id=f"out/step-{step + 1:02}", process_group=saving)
    else:
        dcp.save(state(), checkpoint_id=f"out/step-{step + 1:02}")
if future:
    future.result()

writer = dcp.HuggingFaceStorageWriter("out/export", save_distributed=True, enable_consolidation=True)
dcp.save(state()["model"], storage_writer=writer)
dist.barrier()
report.result(load_file(next(Path("out/export").glob("model*.safetensors"))))
dist.destroy_process_group()
