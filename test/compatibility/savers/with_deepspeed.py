import deepspeed
import report
import torch
from deepspeed.utils.zero_to_fp32 import get_fp32_state_dict_from_zero_checkpoint

deepspeed.ops.__compatible_ops__["deepspeed_shm_comm"] = False  # It needs a compiler.
torch.manual_seed(0)
model = torch.nn.Linear(64, 64)
config = {"train_micro_batch_size_per_gpu": 8, "zero_optimization": {"stage": 2, "reduce_bucket_size": 10_000}}
engine, *_ = deepspeed.initialize(model=model, optimizer=torch.optim.Adam(model.parameters(), lr=0.01), config=config)
engine.load_checkpoint("out")
for step in range(engine.global_steps, report.STEPS):
    report.step_begins(step)
    torch.manual_seed(2 * step + engine.global_rank)
    engine.backward(engine(torch.randn(8, 64)).square().mean())
    engine.step()
    engine.save_checkpoint("out")
report.result(get_fp32_state_dict_from_zero_checkpoint("out"))
