import os
import sys
import time

import torch

torch.manual_seed(0)
torch.set_num_threads(1)
model = torch.nn.Linear(1500, 1500)
optimizer = torch.optim.SGD(model.parameters(), lr=0.01, momentum=0.9)
first = 0
if "--resume" in sys.argv:
    saved = torch.load("out/last.pt")
    model.load_state_dict(saved["model"])
    optimizer.load_state_dict(saved["optimizer"])
    first = saved["epoch"] + 1
print("begins with epoch", first, flush=True)
os.makedirs("out", exist_ok=True)
for epoch in range(first, 40):
    batch = torch.randn(8, 1500, generator=torch.Generator().manual_seed(epoch))
    optimizer.zero_grad()
    torch.nn.functional.mse_loss(model(batch), batch).backward()
    optimizer.step()
    torch.save({"model": model.state_dict(), "optimizer": optimizer.state_dict(), "epoch": epoch}, "out/last.pt")
    time.sleep(float(sys.argv[1]))
torch.save(model.state_dict(), "model.pt")
