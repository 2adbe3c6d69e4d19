import { join } from "node:path";
import {
  subtractTraffic,
  trafficByTransport,
  type TrafficByTransport,
} from "../../hardware/network-traffic.ts";
import { readRdmaPorts, toRdmaPorts } from "../../hardware/rdma.ts";

const EVERY_MS = 10_000;
/** In each direction: ranks exchange data, whereas a download or an upload goes one way. */
export const TCP_BYTES_MIN = 2 ** 30;
/** The headers of IP over InfiniBand count as RDMA, so a share below this proves no use of it. */
export const RDMA_SHARE_MIN = 0.2;

/**
 * Notices that a gang talks over TCP although its node has RDMA. NCCL does that silently if it lacks a library. The
 * counters are those of the whole machine, so the result is only a warning.
 */
export class TcpWatch {
  readonly #root: string;
  #first: TrafficByTransport | null = null;
  #warning: string | null = null;

  /** @param root where sysfs has its classes of devices */
  constructor(root = "/sys/class") {
    this.#root = root;
  }

  /** The end of a sentence about the node; null if there is nothing to warn of. */
  get warning(): string | null {
    return this.#warning;
  }

  /** Checks until the signal aborts. Only the first call has an effect. */
  begin(signal: AbortSignal): void {
    if (this.#first !== null || signal.aborted) return;
    this.#first = trafficByTransport(this.#root);
    if (this.#first.rdma === null) return;
    const timer = setInterval(() => void this.check(), EVERY_MS).unref();
    signal.addEventListener("abort", () => clearInterval(timer));
  }

  async check(): Promise<void> {
    const readings = this.#usesTcp() ? await readRdmaPorts(join(this.#root, "infiniband")) : [];
    const [port] = toRdmaPorts(readings)
      .filter(({ up }) => up)
      .toSorted((a, b) => b.rateGbps - a.rateGbps);
    const library = port?.kind === "EFA" ? "aws-ofi-nccl" : "libibverbs, or OMPI_MCA_pml=ucx for Open MPI";
    this.#warning =
      port === undefined
        ? null
        : `uses TCP, not ${port.kind}: the job may lack ${library}; run it with NCCL_DEBUG=INFO`;
  }

  #usesTcp(): boolean {
    const [first, now] = [this.#first, trafficByTransport(this.#root)];
    if (!first?.rdma || !now.rdma) return false;
    const { received, sent } = subtractTraffic(now.tcp, first.tcp);
    const rdma = subtractTraffic(now.rdma, first.rdma);
    return Math.min(received, sent) >= TCP_BYTES_MIN && rdma.sent < sent * RDMA_SHARE_MIN;
  }
}
