#!/bin/bash
# The steps of ImageIT that need root. No step has a network beyond the test's own.
#
#   image.sh hold PROJECT REPOSITORY   the first process of new mount, net and PID namespaces. It ends with
#                                      its input, and Linux then removes all that the other steps have made.
#   image.sh build TAG JDK MAVEN       builds the project's Dockerfile on stand-ins for its base images
#   image.sh connect NAME ADDRESS      makes the network namespace /run/netns/NAME, on a common bridge
set -euo pipefail

hold() {
  mount -t tmpfs tmpfs /run
  mkdir /run/project /run/repository
  mount --bind -o ro "$1" /run/project
  mount --bind -o ro "$2" /run/repository
  # buildah also keeps caches outside its storage root.
  mount -t tmpfs tmpfs /var/tmp
  mount -t tmpfs tmpfs /var/lib
  printf '[storage]\ndriver = "overlay"\ngraphroot = "/run/storage"\nrunroot = "/run/state"\n' \
    >"$CONTAINERS_STORAGE_CONF"
  ip link set lo up
  ip link add hub up type bridge
  ip address add 10.0.0.254/24 dev hub
  echo ready
  read -r -t 1800 _ || true # the limit ends a step that hangs
}

# libraries FILE...: copies the shared libraries that the files need to $root
libraries() {
  { ldd "$@" 2>/dev/null || true; } | grep -Eo '\s/(usr/)?lib[^ ]*' | grep -v /jvm/ | sort -u |
    xargs cp --dereference --parents --no-clobber --target-directory "$root"
}

# programs NAME...: copies programs of this machine to $root
programs() {
  for name; do
    cp --dereference "$(type -P "$name")" "$root/usr/bin/$name"
    libraries "$root/usr/bin/$name"
  done
}

# base STAGE: the image that the Dockerfile's first or second stage starts from
base() { awk '$1 == "FROM" { print $2 }' /run/project/Dockerfile | sed -n "$1p"; }

# The run-time base has few programs and no compiler, so the image can't depend on them by mistake.
stand_ins() {
  container=$(buildah from scratch)
  root=$(buildah mount "$container")
  mkdir -p "$root"/{usr/bin,etc,root,opt/java/bin}
  mkdir -m 1777 "$root/tmp"
  ln -s usr/bin "$root/bin"
  echo 'root:x:0:0::/root:/bin/sh' >"$root/etc/passwd"
  echo 'root:x:0:' >"$root/etc/group"
  programs sh bash cat chown env grep mkdir rm useradd
  cp -rL "$1"/{conf,release} "$root/opt/java"
  cp -a "$1/lib" "$root/opt/java"
  cp "$1/bin/java" "$root/opt/java/bin"
  # RocksDB needs the libraries of C++, as apt does.
  libraries "$1"/bin/java "$1"/lib/{server/libjvm,libjava,libnet,libnio,libzip}.so "$(type -P apt-get)"
  # In so short a life, the JVM's second compiler only takes CPU time from the nodes.
  buildah config --env JAVA_HOME=/opt/java --env PATH=/opt/java/bin:/usr/bin \
    --env JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 "$container"
  buildah commit --quiet --rm "$container" "$(base 2)"

  container=$(buildah from --pull-never "$(base 2)")
  root=$(buildah mount "$container")
  programs dirname expr find ls mktemp readlink tr uname
  cp "$1"/bin/{jar,javac} "$root/opt/java/bin"
  cp -rL "$2" "$root/opt/maven"
  # The repository has what the build around this test has fetched. That lacks the formatter if Maven
  # runs on an old JDK. The image's build would load it only to skip it.
  cat >"$root/usr/bin/mvn" <<'END'
#!/bin/sh
unset JAVA_TOOL_OPTIONS
export MAVEN_OPTS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"
exec /opt/maven/bin/mvn --offline -Dmaven.repo.local=/repository -P-formatting "$@"
END
  chmod +x "$root/usr/bin/mvn"
  buildah commit --quiet --rm "$container" "$(base 1)"
}

build() {
  umask 022
  stand_ins "$2" "$3"
  # Only the format docker has health checks.
  buildah bud --pull-never --format docker --volume /run/repository:/repository:O --tag "$1" /run/project
}

connect() {
  ip netns add "$1"
  ip link add "$1" up master hub type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$2/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

"$@"
