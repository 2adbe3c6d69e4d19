groups:
  - name: gpumesh
    rules:
      - alert: GpumeshSilent
        expr: up{job="gpumesh"} == 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} gives no metrics of the mesh. See: gpumesh status"
      - alert: GpumeshVoterSilent
        expr: gpumesh_raft_voters{state="silent"} > 0
        for: 10m
        annotations:
          summary: "{{ $value }} voters do not answer the leader. See: gpumesh mesh voters"
      - alert: GpumeshNodeAway
        expr: sum by (pool) (gpumesh_nodes{state=~"lost|unhealthy"}) > 0
        for: 15m
        annotations:
          summary: "{{ $value }} nodes of pool {{ $labels.pool }} take no jobs. See: gpumesh node list"
      - alert: GpumeshManyElections
        expr: changes(gpumesh_raft_term[1h]) > 5
        annotations:
          summary: "The mesh changed its leader {{ $value }} times in an hour: look for busy machines and bad links"
      - alert: GpumeshJobWaitsBesideFreeGpus
        expr: gpumesh_queue_oldest_seconds > 3600 and on (pool) gpumesh_gpus{state="free"} > 0
        for: 15m
        annotations:
          summary: "A job has waited for over an hour in pool {{ $labels.pool }}, which has free GPUs. See: gpumesh job why"
      - alert: GpumeshIdleGpus
        expr: gpumesh_user_idle_gpus > 0
        for: 1h
        annotations:
          summary: "Jobs of {{ $labels.user }} hold {{ $value }} GPUs of pool {{ $labels.pool }} and do nothing. See: gpumesh status"
