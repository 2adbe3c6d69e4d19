name: grpo
checkpoint: out
components:
  gen: { gpus: 2, command: python gen.py $PORT, ready: /health }
  reward: { gpus: 0, command: python reward.py $PORT, ready: /health }
  train: { nodes: 2, gpus: 1, command: torchrun train.py $GPUMESH_ADDRESS_gen $GPUMESH_ADDRESS_reward }
