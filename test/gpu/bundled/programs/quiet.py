"""quiet.py SECONDS: trains a small recurrent network without any output. A CUDA graph keeps the GPU busy, at little power."""

import sys
import time

import torch

model = torch.nn.LSTM(32, 96, num_layers=2).cuda()
series = torch.rand(256, 8, 32, device="cuda")
optimizer = torch.optim.Adam(model.parameters(), capturable=True)


def step():
    optimizer.zero_grad()
    outputs, _ = model(series)
    torch.nn.functional.mse_loss(outputs[:-1, :, :32], series[1:]).backward()
    optimizer.step()


# A capture needs a warm-up on another stream: pytorch.org/docs/stable/notes/cuda.html#cuda-graphs.
torch.cuda.synchronize()
with torch.cuda.stream(torch.cuda.Stream()):
    step()
    step()
torch.cuda.synchronize()
graph = torch.cuda.CUDAGraph()
with torch.cuda.graph(graph):
    step()

print("step 1", flush=True)
end = time.monotonic() + float(sys.argv[1])
while time.monotonic() < end:
    for _ in range(100):
        graph.replay()
    torch.cuda.synchronize()
