// Needs: root, debootstrap, qemu
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { vmImage, type VmImage } from "./image.ts";
import { bootWithArchive } from "./installed.ts";
import type { Vm } from "./vm.ts";

const EXCHANGES = 50;

/** Like NCCL and UCX, it uses every port that it is not told to leave alone. */
const PINGPONG = `#!/bin/sh -e
echo "uid $(id -u), locked memory $(ulimit -l)"
for port in $(echo "\${UCX_NET_DEVICES:-$(ls /sys/class/infiniband)}" | tr , ' '); do
  set -- ibv_rc_pingpong -e -d "\${port%:*}" -g "$GPUMESH_ROCE_GID_INDEX" -p "$MASTER_PORT" -n ${EXCHANGES}
  if [ "$GPUMESH_NODE_INDEX" = 0 ]; then "$@"; else until "$@" "$MASTER_ADDR"; do sleep 0.5; done; fi
done`;

it("runs a contributor's verbs program on the RoCE rail that connects, beside a dead one", async () => {
  const cables = mkdtempSync(join(tmpdir(), "gm-cables-"));
  onTestFinished(() => rmSync(cables, { recursive: true }));
  const image = await vmImage("roce");
  const [n1, n2] = await Promise.all([bootNode(image, cables, 1), bootNode(image, cables, 2)]);
  const started = await n1.sh("sh /srv/new/install.sh init --no-packages --advertise 10.77.0.1:7480");
  const token = /gpumesh1\/\S+/.exec(started)![0];
  await n2.sh(`sh /srv/new/install.sh join --no-packages --advertise 10.77.0.2:7480 ${token}`);
  const login = /gpumesh login \S+/.exec(await n1.sh("gpumesh user create ann"))![0];
  await n1.sh(`mkdir /srv/ann && HOME=/srv/ann ${login}`);

  const output = await n1.sh(
    "HOME=/srv/ann gpumesh run --nodes 2 --every-node --no-upload --workdir /srv -- pingpong",
  );

  expect(output).toMatch(/uid [1-9]\d*, locked memory unlimited/);
  const packets = await n1.sh("cat /sys/class/infiniband/rxe1/ports/1/hw_counters/sent_pkts");
  expect(Number(packets)).toBeGreaterThanOrEqual(EXCHANGES);
  expect(await n1.sh("gpumesh job show 1")).toContain("cannot use RoCE on 10.77.2.0/24");
});

/** eth0 carries the mesh. eth1 and eth2 have the ports rxe1 and rxe2, but the cable of eth2 leads nowhere. */
async function bootNode(image: VmImage, cables: string, node: 1 | 2): Promise<Vm> {
  const cards = [1_000, 100_000, 100_000].map((speedMbps, card) => ({
    speedMbps,
    mac: `52:54:00:00:0${card}:0${node}`,
    socket: join(cables, `${card}.${node}`),
    peer: join(cables, card === 2 ? "nowhere" : `${card}.${3 - node}`),
  }));
  const vm = await bootWithArchive({ image, cards });
  onTestFinished(() => vm.close());
  await vm.sh(`set -e
hostname n${node}
echo 127.0.0.1 localhost n${node} >/etc/hosts
modprobe -a virtio_net rdma_rxe
for card in 0 1 2; do ip address add 10.77.$card.${node}/24 dev eth$card; ip link set eth$card up; done
for card in 1 2; do rdma link add rxe$card type rxe netdev eth$card; done
cat >/usr/local/bin/pingpong <<'END'
${PINGPONG}
END
chmod +x /usr/local/bin/pingpong`);
  return vm;
}
