#!/bin/sh
# Installs the Debian package $1 in a copy of this machine's files that is gone afterwards. Then it
# upgrades the package, runs its service as systemd would, and removes it. $2 is an empty folder,
# and $3 is the Java to run it with.
# To be run as root by: unshare --mount --net
set -eu
package=$1 folder=$2 java_home=$3

say() { echo "debian-package: $*"; }
fail() { say "$*"; exit 1; }

mount -t tmpfs memdi-test "$folder"
mkdir "$folder/changes" "$folder/work" "$folder/root"
mount -t overlay -o "lowerdir=/,upperdir=$folder/changes,workdir=$folder/work" memdi-test \
  "$folder/root" || exit 77 # no such file system here
root=$folder/root
mount --bind /proc "$root/proc"
mount --bind /dev "$root/dev"
ip link set lo up
cp "$package" "$root/memdi.deb"

cache=$root/usr/share/memdi/memdi.aot
enabled=$root/etc/systemd/system/multi-user.target.wants/memdi.service

# The copy seems to run systemd: this systemctl records what the package asks of it.
mkdir -p "$root/run/systemd/system"
rm -f "$root/usr/bin/systemctl" "$root/usr/sbin/policy-rc.d"
program() {
  printf '#!/bin/sh\n%s\n' "$2" >"$root$1"
  chmod 755 "$root$1"
}
program /usr/bin/systemctl 'echo "$*" >>/asked'
asked() { grep -Eq -- "$1" "$root/asked"; }

# A Java that records its starts. It makes a cache, which fits as long as its build is the same.
mkdir -p "$root/fake java/bin"
echo 'JAVA_VERSION="25"' >"$root/fake java/release"
echo first >"$root/fake java/build"
program "/fake java/bin/java" 'echo "java $*" >>/asked
for option; do
  case $option in
    -XX:AOTCacheOutput=*)
      readlink /proc/self/ns/net >/network
      cp "/fake java/build" "${option#*=}"
      exec test ! -e /broken ;;
    -XX:AOTMode=on) exec cmp -s "/fake java/build" /usr/share/memdi/memdi.aot ;;
  esac
done'

dpkg() {
  : >"$root/asked"
  chroot "$root" dpkg "$@" || fail "dpkg $* has failed"
}
# How an administrator names the Java to use.
use_java() { echo "MEMDI_JAVA_HOME=$1" >"$root/etc/default/memdi"; }
update_java() {
  chroot "$root" dpkg-trigger --no-await /usr/lib/jvm
  dpkg --triggers-only memdi
}

dpkg-deb --contents "$package" >"$folder/contents"
! grep '\.aot' "$folder/contents" || fail "the package has a start cache"

say "install without Java"
use_java /no/java
dpkg --force-confold -i /memdi.deb
[ ! -e "$cache" ] || fail "there is a start cache without a Java"
! asked 'start' && [ ! -L "$enabled" ] || fail "the service starts before it is configured"
[ "$(stat -c '%U %a' "$root/usr/share/memdi/memdi.jar")" = "root 644" ] || fail "who may write memdi.jar?"
[ "$(chroot "$root" stat -c '%U %a' /var/lib/memdi)" = "memdi 700" ] || fail "whose is /var/lib/memdi?"
[ "$(chroot "$root" stat -c '%U %a' /etc/memdi/cluster-secret)" = "memdi 600" ] || fail "who may read the secret?"
secret=$(cat "$root/etc/memdi/cluster-secret")
[ ${#secret} -ge 43 ] || fail "the secret is short"
if chroot "$root" sh -c 'command -v systemd-analyze' >/dev/null; then
  complaints=$(chroot "$root" systemd-analyze verify /usr/lib/systemd/system/memdi.service 2>&1 | grep memdi || true)
  [ -z "$complaints" ] || fail "$complaints"
fi
mkdir -p "$(dirname "$enabled")"
ln -s /usr/lib/systemd/system/memdi.service "$enabled" # as systemctl enable does

say "install and update Java"
use_java '"/fake java"'
echo 'MEMDI_JAVA_OPTS="-Xms1g -Xmx40g"' >>"$root/etc/default/memdi"
mkdir -p "$root/fake java/conf/security"
ln -s /etc/java.security "$root/fake java/conf/security/java.security"
update_java
! asked rehearse || fail "a Java runs before it is configured"
touch "$root/etc/java.security"
chroot "$root" dpkg-trigger --no-await update-ca-certificates-java
dpkg --triggers-only memdi
[ "$(cat "$cache")" = first ] || fail "a new Java gets no start cache"
asked 'Xmx40g.*rehearse' && ! asked Xms1g || fail "the start cache is not for the heap of the service"
update_java
! asked rehearse || fail "a start cache that fits is made again"
echo second >"$root/fake java/build"
update_java
[ "$(cat "$cache")" = second ] || fail "the start cache is that of the Java before"
[ "$(cat "$root/network")" != "$(readlink /proc/self/ns/net)" ] || fail "others reach the training run"
! asked restart || fail "an update of Java restarts the node"

say "upgrade while policy-rc.d forbids restarts, and the start cache fails"
program /usr/sbin/policy-rc.d 'exit 101'
echo third >"$root/fake java/build"
touch "$root/broken"
dpkg -i /memdi.deb
asked rehearse && [ ! -e "$cache" ] || fail "a start cache that does not fit stays"
! asked restart || fail "the node restarts against policy-rc.d"
rm "$root/usr/sbin/policy-rc.d" "$root/broken"

say "reconfigure"
chroot "$root" dpkg-reconfigure -f noninteractive memdi
[ "$(cat "$cache")" = third ] || fail "dpkg-reconfigure makes no start cache"

say "remove and install again"
dpkg --remove memdi
asked '^stop memdi.service' || fail "the node runs on without its package"
! asked disable || fail "a removal disables the service"
[ ! -e "$root/usr/share/memdi" ] || fail "this stays: $(ls "$root/usr/share/memdi")"
dpkg -i /memdi.deb
[ -L "$enabled" ] || fail "the service is no longer enabled"

say "upgrade with a real Java"
use_java "$java_home"
dpkg -i /memdi.deb
asked '^try-restart memdi.service' || fail "the node runs on with the old version"
[ "$(cat "$root/etc/memdi/cluster-secret")" = "$secret" ] || fail "an upgrade replaces the secret"
[ "$(stat -c '%U %a' "$cache")" = "root 644" ] || fail "who may write the start cache?"
# AOTMode=on ends a JVM whose start cache does not fit.
chroot "$root" env "MEMDI_JAVA_HOME=$java_home" MEMDI_JAVA_OPTS=-XX:AOTMode=on memdi --version ||
  fail "the start cache does not fit"

# The unit's command, with its environment and its user.
command=$(sed -n 's/^ExecStart=//p' "$root/usr/lib/systemd/system/memdi.service")
start() {
  # shellcheck disable=SC2046,SC2086 # they are words, and several
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/var/lib/memdi \
    $(grep -v '^#' "$root/etc/default/memdi") \
    chroot --userspec=memdi:memdi "$root" $command >>"$folder/log" 2>&1 &
  node=$!
  tries=0
  until curl -fs http://127.0.0.1:3001/health/ready >/dev/null; do
    tries=$((tries + 1))
    if [ $tries -gt 600 ] || ! kill -0 $node 2>/dev/null; then
      cat "$folder/log"
      fail "the node is not ready"
    fi
    sleep 0.2
  done
}
stop() {
  kill -TERM $node
  status=0
  wait $node || status=$?
  [ $status = 143 ] || [ $status = 0 ] || fail "the service ends with status $status"
}

say "run"
start
curl -fsS -X PUT --data-binary kept http://127.0.0.1:3001/kv/greeting >/dev/null
stop
say "run again"
start
[ "$(curl -fsS http://127.0.0.1:3001/kv/greeting)" = kept ] || fail "the value is gone"
stop

say "purge"
dpkg --purge memdi
[ ! -L "$enabled" ] || fail "the service is still enabled"
[ ! -e "$root/usr/share/memdi" ] && [ ! -e "$root/etc/memdi" ] || fail "something stays"
[ -n "$(ls "$root/var/lib/memdi")" ] || fail "the data is gone"
say "done"
