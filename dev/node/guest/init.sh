# Starts the node. This folder is its /mnt, with the credentials and the images of one boot.
# dev/node/network.py has the same addresses.
set -eu
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t tmpfs tmpfs /run
mkdir -p /dev/pts /dev/shm
mount -t devpts devpts /dev/pts
mount --make-rshared /
modprobe -a virtio_net overlay br_netfilter veth nf_conntrack

hostname node
echo "127.0.0.1 localhost" > /etc/hosts
ip link set lo up
ip address add 192.0.2.2/24 dev eth0
ip link set eth0 up
ip route add default via 192.0.2.1
echo 1 > /proc/sys/net/ipv4/ip_forward

containerd --config /mnt/containerd.toml &
until ctr version > /dev/null 2>&1; do sleep 1; done
for archive in /mnt/*.tar; do ctr --namespace k8s.io images import "$archive"; done
# See dev/node/images.py.
for marker in /var/lib/containerd/*.overlayfs/snapshots/*/fs/.disk; do
  mount -o ro "/dev/$(cat "$marker")" "${marker%/.disk}"
done

# Each local volume needs a folder that exists.
for number in $(seq 50); do mkdir -p "/volumes/$number"; done

# A connection to this port empties the file cache.
while busybox nc -l -p 9 -e /bin/sh -c 'echo 3 > /proc/sys/vm/drop_caches'; do :; done &

kube-proxy --kubeconfig /mnt/kubeconfig --proxy-mode nftables --conntrack-max-per-core 0 &
kubelet --kubeconfig /mnt/kubeconfig --config /mnt/kubelet.yaml --node-ip 192.0.2.2 --housekeeping-interval 1m
