/** A repository on GitHub that has public test data. */
export interface DataSource {
  readonly repository: string;
  readonly commit: string;
  readonly copies: readonly Copy[];
}

/** Each file below `folder` that matches `glob` is stored as `prefix`, followed by its path below `folder`. */
type Copy = readonly [folder: string, glob: string, prefix: string];

/** The parts of the test data that no single commit has. CONTRIBUTING.md says how each was made. */
export const PREPARED_DATA = [
  "batch-ai/swagger-examples",
  "curves",
  "nvidia-smi/csv",
  "nvidia-smi/errors",
  "nvidia-smi/topo",
  "sbatch",
  "traces/teams",
];

export const DATA_SOURCES: readonly DataSource[] = [
  {
    repository: "etcd-io/raft",
    commit: "cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2",
    copies: [["", "{quorum,confchange}/testdata/*", "etcd-raft/"]],
  },
  {
    repository: "Azure/azure-rest-api-specs",
    commit: "534fc871bce3ca0d3ba95a6fc7f88f8681cedb29",
    copies: [
      [
        "specification/batchai/resource-manager/Microsoft.BatchAI/stable/2018-05-01",
        "BatchAI.json",
        "batch-ai/swagger/",
      ],
    ],
  },
  {
    repository: "Azure/BatchAI",
    commit: "2238607d5a028a0c5e037168aefca7d7bb165d5c",
    copies: [
      ["schemas/2018-05-01", "*.json", "batch-ai/json-schemas/"],
      ["recipes", "CNTK/CNTK-GPU-{BrainScript,Python}{,-Distributed}/job.json", "batch-ai/recipes/"],
      ["recipes", "Chainer/Chainer-GPU-Distributed/job.json", "batch-ai/recipes/"],
      ["recipes", "Horovod/Horovod-{Infiniband-Benchmark,Tensorflow}/job.json", "batch-ai/recipes/"],
      ["recipes", "Keras/Keras-GPU/job_tensorflow.json", "batch-ai/recipes/"],
      ["recipes", "PyTorch/PyTorch-GPU-Distributed-Gloo/job.json", "batch-ai/recipes/"],
      ["recipes", "TensorFlow/TensorFlow-GPU{,-Distributed}/job.json", "batch-ai/recipes/"],
    ],
  },
  {
    repository: "influxdata/telegraf",
    commit: "b27263146617cefe16c0b300107b58b111a7fa57",
    copies: [
      [
        "plugins/inputs/nvidia_smi/testdata",
        "{a100-sxm4-v12,a10g,gtx-1660-ti,quadro-{p2000-v12,p400},rtx-30{6,8,9}0-v12,rtx-4000-sff-ada-v13}.xml",
        "nvidia-smi/xml/telegraf-",
      ],
    ],
  },
  {
    repository: "microsoft/pai",
    commit: "a95d9420e63e6d6cce2d5cd001b990bb09bf2987",
    copies: [
      [
        "src/job-exporter/test/data",
        "nvidia_smi_{outdated_gpu,sample,sample_ecc_unsupported}.xml",
        "nvidia-smi/xml/pai-",
      ],
    ],
  },
  {
    repository: "NVIDIA/k8s-test-infra",
    commit: "3b2b865d91b1844baa9feeca2820d2fab65414c7",
    copies: [
      [
        "tests/e2e/go/assertions/nvidiasmi/testdata/hardware",
        "qx-{a100,gb200,h100,l40s,t4}.xml",
        "nvidia-smi/xml/nvidia-k8stest-hw-",
      ],
      [
        "tests/e2e/go/assertions/nvidiasmi/testdata",
        "qx-{a100-healthy,gb200-{fabric-degraded,healthy,lost}}.xml",
        "nvidia-smi/xml/nvidia-k8stest-mock-",
      ],
    ],
  },
  {
    repository: "NordicHPC/sonar",
    commit: "335b1579801fe706943189fb2520171388d41093",
    copies: [["src/testdata", "nvidia-smi-output.txt", "nvidia-smi/xml/sonar-"]],
  },
  {
    repository: "utkuozdemir/nvidia_gpu_exporter",
    commit: "e656cd81a180e7e0e7862b53c9acd4c2fb0f590b",
    copies: [
      ["internal/captures", "linux-*-2080-super__{595.71.05,610.57.04}.txt", "nvidia-smi/captures/"],
      ["internal/captures", "linux-*-{h100-80gb-hbm3,h100-mig,h200}__590.48.01.txt", "nvidia-smi/captures/"],
      ["internal/captures", "linux-*-l40s__595.80.txt", "nvidia-smi/captures/"],
    ],
  },
  {
    repository: "Azure/azurehpc-health-checks",
    commit: "0e0a1ac26a64b32ac4dd7632a529638505d3314a",
    copies: [
      ["test/data", "{{bad,good}_nvlink_status,{bad,orig}_nvsmi8_output}.txt", "nvidia-smi/text/azhealth-"],
    ],
  },
  {
    repository: "leptonai/gpud",
    commit: "4a8de33a3f02e207f39e9023d67125592d599731",
    copies: [
      [
        "components/accelerator/nvidia/fabric-manager/testdata",
        "{fabricmanager.log,lspci.nn.{a10,a100},nvidia-smi.nvlink.status.a100}",
        "nvidia-smi/text/gpud-",
      ],
    ],
  },
  {
    repository: "hkust-adsl/kubernetes-scheduler-simulator",
    commit: "8f3d6417353c5083c6d56617f255fadd8dc306bc",
    copies: [
      ["data/csv", "openb_node_list_gpu_node.csv", "openb/"],
      [
        "data/csv",
        "openb_pod_list_{default,cpu{100,200},gpushare{40,80},gpuspec{10,25},multigpu{20,40}}.csv",
        "openb/",
      ],
    ],
  },
  {
    repository: "Rivendile/Muri",
    commit: "4e69a78ce75f629a5a00abd48150a1860b341ce6",
    copies: [
      ["simulator/cluster_spec", "n8g8.csv", "traces/muri/"],
      ["simulator/trace-data", "{job_type_[1-4],trace[13]{,_pr}}.csv", "traces/muri/"],
    ],
  },
  {
    repository: "DIR-LAB/deep-batch-scheduler",
    commit: "cd433e3d62a01705f255bd48cb55b393862800e7",
    copies: [["data", "lublin_256.swf", "traces/swf/"]],
  },
  {
    repository: "uclasystem/bamboo",
    commit: "80809293289419d40a870b4a9ccb8df0082ce3fb",
    copies: [["", "doc/data/aws-*.csv", "spot/bamboo/"]],
  },
  {
    repository: "JF-D/Parcae",
    commit: "efedee7e069d795cbfd6b7667312bdc12f31eb8f",
    copies: [["", "aws/traces/{p3.csv,bert/*.txt}", "spot/parcae/"]],
  },
];
