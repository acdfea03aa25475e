# Replaces the shell with memdi. The script that reads this file sets $java_home, $home (which has conf/) and
# $program (which has memdi.jar).

export MEMDI_COMMAND="$0" # memdi prints commands with this name

# Java 27 renames one of the options, and no longer needs another. The file is for Java 25 and 26.
# -XX:+IgnoreUnrecognizedVMOptions would also hide the user's mistakes.
options="@$home/conf/jvm.options"
later=
if grep -Eqs '^JAVA_VERSION="(2[7-9]|[3-9][0-9])' "$java_home/release"; then
  options=
  later=$(sed 's/#.*//; s/InitiatingHeapOccupancyPercent/G1IHOP/; /-ReduceBulkZeroing/d' "$home/conf/jvm.options")
fi

# With one CPU or less than 2 GB, Java 25 and 26 choose the serial collector. Its pauses on a large node are
# longer than the election timeout, so a node gets G1. The JVM does not start with two collectors, so nothing
# is added if the user's options may name one. -XX:+AlwaysActAsServerClassMachine would need no such check, but
# Java 28 refuses it.
collector=
case "$1 $MEMDI_JAVA_OPTS $JDK_JAVA_OPTIONS $JAVA_TOOL_OPTIONS $_JAVA_OPTIONS" in
  *-XX:+Use*GC* | *@* | *-XX:VMOptionsFile=*) ;;
  "node "*) collector=-XX:+UseG1GC ;;
esac

# Huge pages make lookups in a large table faster. The JVM warns of the option where the system has none.
pages=
case "$1 $(cat /sys/kernel/mm/transparent_hugepage/enabled 2>/dev/null) $JDK_JAVA_OPTIONS $JAVA_TOOL_OPTIONS" in
  *-XX:-UseTransparentHugePages*) ;;
  "node "*"[madvise]"* | "local "*"[madvise]"*) pages=-XX:+UseTransparentHugePages ;;
esac

# What the compilers have freed goes back to the system. Only the JVM for Linux can do that.
trim=
case "$1 $(uname)" in
  "node Linux" | "local Linux") trim=-XX:TrimNativeHeapInterval=20000 ;;
esac

# The JVM prints its warnings to standard output, where they would damage a backup.
warnings=
case " $* " in
  *" backup"*" - "*) warnings="-Xlog:all=off:stdout -Xlog:all=warning,aot=off,cds=off,gc+ergo=off:stderr" ;;
esac

# The jar's manifest lists its libraries, so older ones that are still in lib/ are ignored.
# The user's jars come last, so that the start cache still fits.
set -- -cp "$program/memdi.jar${MEMDI_CLASSPATH:+:$MEMDI_CLASSPATH}" dev.memdi.Main "$@"

# The start cache. The JVM ignores a cache that does not match. It logs nothing, because memdi also works
# without one.
if [ -f "$program/memdi.aot" ]; then
  set -- "-XX:AOTCache=$program/memdi.aot" -Xlog:aot=off -Xlog:cds=off "$@"
fi

# Java uses the locale's encoding for file names: in the locale C, it accepts ASCII only.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
  C | POSIX) export LC_ALL=C.UTF-8 ;;
esac

set -f # no file name expansion in MEMDI_JAVA_OPTS
# shellcheck disable=SC2086 # split into words on purpose
exec "$java_home/bin/java" ${options:+"$options"} $later $pages $trim $warnings $collector $MEMDI_JAVA_OPTS "$@"
