# A generation server, a reward server and a trainer in one job. Needs only Python.
# In this folder: gpumesh job submit job.yaml --upload
name: grpo
slots: 1
checkpoint: out
components:
  gen: { command: python3 serve.py gen, ready: /health }
  reward: { command: python3 serve.py reward, ready: /health }
  train: { command: python3 train.py }
