# kit.sh FOLDER unpacks the lab's programs there, and assembles an image of BusyBox. It installs nothing on the machine.
set -euo pipefail
[ -x "$1/bin/kubelet" ] || micromamba create -q -y -p "$1" -c conda-forge kubernetes-{server,node,client}=1.34
mkdir -p "$1"/{debian,image/files/bin}

cd "$1/debian"
apt-get -qq download containerd runc busybox-static containernetworking-plugins
for package in *.deb; do dpkg -x "$package" .; done
rm ./*.deb

cd "$1/image"
cp ../debian/bin/busybox files/bin/
for name in sh sleep httpd; do ln -sf busybox "files/bin/$name"; done
tar -C files -cf layer.tar .
# With this command it also serves as the image of sandboxes.
cat >config.json <<END
{"architecture": "amd64", "os": "linux", "config": {"Env": ["PATH=/bin"], "Cmd": ["sleep", "1000000"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -c -64)"]}}
END
echo '[{"Config": "config.json", "RepoTags": ["localhost/box:1"], "Layers": ["layer.tar"]}]' >manifest.json
tar -cf box.tar layer.tar config.json manifest.json
mv box.tar ..
