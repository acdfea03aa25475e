// The client of several benchmarks: 50 connections, or -c, that each wait for the replies to one request.
//
//   application [-c CONNECTIONS] [-m] [-r] [-v BYTES] WORK RATE SECONDS KEYS WAITAOF PORT...
//
// WORK is one of WORKS. "fill" sets each key once, however long that takes. RATE 0 is as fast as possible. With another
// rate, latency counts from the time when a request was due. With WAITAOF 1, each write waits for the fsync of the
// primary and of a replica. Several ports are Sentinels: a closed connection asks them, and sends its request again.
// With -m it is a cluster client, for "get", "setex" and "fill": each request borrows a connection to its key's leader.
// With -r, values are random and compress to a half. -v shortens them. "overwrite" sets random keys in pipelines.
// SIGINT ends the run early. It prints one line of JSON.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

enum { USERS = 50000, VALUE_BYTES = 200, FILL_PIPELINE = 64, MAX_REQUESTS = 30000000, PATIENCE = 60 };
enum { MAX_CONNECTIONS = 2000, MAX_SOCKETS = 1 << 16, SLOTS = 16384, RANDOM_BYTES = 1 << 26 };
enum { GET, MGET, SETEX, LIMITER, SESSION, ENQUEUE, MIX, OVERWRITE, FILL };
static const char *WORKS[] = {"get", "mget", "setex", "limiter", "session", "enqueue", "mix", "overwrite", "fill"};
static const int PERCENT[] = {55, 10, 15, 10, 5, 5}; // of the mix

struct connection {
  int socket, awaited, received, length;
  int slot, port; // of a cluster client's request
  double due;
  char request[1 << 15], replies[1 << 16];
};
struct sample {
  float due, millis;
};

static struct connection connections[MAX_CONNECTIONS], *users[MAX_SOCKETS];
static char value[VALUE_BYTES + 1], first_error[160], **ports, *random_text;
static long keys, filled, errors, redirects;
static int waitaof, port_count, poller, is_cluster, value_bytes = VALUE_BYTES;
static volatile sig_atomic_t is_interrupted;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void fail(const char *why) {
  fprintf(stderr, "application: %s\n", why);
  exit(1);
}

static void interrupt(int signal) { is_interrupted = 1; }

// ---- requests --------------------------------------------------------------------------------------------------------

// Adds a command, whose words are separated by tabs.
static void add(struct connection *c, char *command) {
  int words = 1;
  for (char *at = command; *at; at++) words += *at == '\t';
  c->length += sprintf(c->request + c->length, "*%d\r\n", words);
  for (char *word; (word = strsep(&command, "\t"));)
    c->length += sprintf(c->request + c->length, "$%zu\r\n%s\r\n", strlen(word), word);
  c->awaited++;
}

#define ADD(...) (sprintf(command, __VA_ARGS__), add(c, command))

static void make_random_text(void) {
  random_text = malloc(RANDOM_BYTES + VALUE_BYTES);
  for (long i = 0, bits = 0; i < RANDOM_BYTES + VALUE_BYTES; i++, bits >>= 4) {
    if (i % 7 == 0) bits = random();
    random_text[i] = "0123456789abcdef"[bits & 15];
  }
}

static char *next_value(void) {
  return random_text ? memcpy(value, random_text + random() % RANDOM_BYTES, value_bytes) : value;
}

static int any_of_mix(void) {
  int work = 0;
  for (int left = random() % 100; left >= PERCENT[work]; work++) left -= PERCENT[work];
  return work;
}

// CRC-16/XMODEM of the key's name.
static int slot_of(long key) {
  char name[32];
  unsigned crc = 0;
  sprintf(name, "key:%012ld", key);
  for (char *at = name; *at; at++) {
    crc ^= *at << 8;
    for (int bit = 0; bit < 8; bit++) crc = crc << 1 ^ (crc & 0x8000 ? 0x1021 : 0);
  }
  return crc % SLOTS;
}

// Returns the key of a request that has only one.
static long compose(struct connection *c, int work) {
  char command[1024];
  long key = random() % keys, user = key % USERS;
  c->length = c->awaited = 0;
  switch (work) {
    case GET:
      ADD("GET\tkey:%012ld", key);
      return key;
    case MGET:
      for (int i = 0, at = sprintf(command, "MGET"); i < 10; i++)
        at += sprintf(command + at, "\tkey:%012ld", random() % keys);
      add(c, command);
      return key;
    case SETEX:
      ADD("SET\tkey:%012ld\t%s\tEX\t3600", key, next_value());
      break;
    case LIMITER:
      ADD("EVAL\tlocal n=redis.call('incr',KEYS[1]) if n==1 then redis.call('expire',KEYS[1],60) end return n"
          "\t1\trate:%ld", user);
      break;
    case SESSION:
      ADD("MULTI");
      ADD("HSET\tsession:%ld\tseen\t%ld\tdata\t%s", user, key, next_value());
      ADD("EXPIRE\tsession:%ld\t1800", user);
      ADD("ZADD\tonline\t%ld\t%ld", key, user);
      ADD("EXEC");
      break;
    case ENQUEUE:
      ADD("MULTI");
      ADD("SADD\tqueues\tdefault");
      ADD("LPUSH\tqueue:default\t%s", next_value());
      ADD("LTRIM\tqueue:default\t0\t999");
      ADD("EXEC");
      break;
    case OVERWRITE:
      for (int i = 0; i < FILL_PIPELINE; i++) ADD("SET\tkey:%012ld\t%s", random() % keys, next_value());
      break;
    case FILL: // 7,919 is a prime, so each key comes once, and not in order
      for (int i = 0; i < (is_cluster ? 1 : FILL_PIPELINE) && filled < keys; i++)
        ADD("SET\tkey:%012ld\t%s", key = filled++ * 7919 % keys, next_value());
  }
  if (waitaof) ADD("WAITAOF\t1\t1\t0");
  return key;
}

// ---- connections -----------------------------------------------------------------------------------------------------

static int open_port(int port) {
  struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
  int opened = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(opened, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(opened, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_usec = 200000}, sizeof(struct timeval));
  if (connect(opened, (void *)&address, sizeof address) == 0) return opened;
  close(opened);
  return -1;
}

// The port of the primary that this Sentinel names, if it is one of the given ports. Otherwise 0.
static int primary_of(int sentinel) {
  static const char question[] = "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster\r\n";
  char reply[256] = "";
  int opened = open_port(sentinel), named = 0;
  if (opened < 0) return 0;
  if (write(opened, question, sizeof question - 1) > 0 && read(opened, reply, sizeof reply - 1) > 0)
    sscanf(reply, "*2 $%*d %*s $%*d %d", &named);
  close(opened);
  for (int i = 0; i < port_count; i++)
    if (atoi(ports[i]) == named) return named;
  return 0;
}

static void watch(int socket) {
  epoll_ctl(poller, EPOLL_CTL_ADD, socket, &(struct epoll_event){EPOLLIN, {.fd = socket}});
}

static void open_connection(struct connection *c) {
  static int sentinel; // the last one that has answered
  for (double until = now() + PATIENCE;; sentinel = (sentinel + 1) % port_count, usleep(20000)) {
    int port = port_count == 1 ? atoi(ports[0]) : primary_of(atoi(ports[sentinel]));
    if (port && (c->socket = open_port(port)) >= 0) break;
    if (port_count == 1 || now() > until) fail("no server accepts a connection");
  }
  users[c->socket] = c;
  watch(c->socket);
}

// Returns the end of the reply, or null if it is incomplete.
static char *skip_reply(char *reply, char *end) {
  char *next = memchr(reply, '\n', end - reply);
  if (!next++) return NULL;
  long length = atol(reply + 1);
  if (*reply == '-' && !errors++) snprintf(first_error, sizeof first_error, "%.*s", (int)strcspn(reply, "\r\"\\"), reply);
  if (*reply == '$' && length >= 0) return next + length + 2 <= end ? next + length + 2 : NULL;
  while (*reply == '*' && next && length-- > 0) next = skip_reply(next, end);
  return next;
}

// ---- a cluster client ------------------------------------------------------------------------------------------------

static int leaders[SLOTS]; // ports
static int first_idle[1 << 16], next_idle[MAX_SOCKETS]; // for each port a list of sockets, which ends with 0

static void fetch_leaders(void) {
  static const char question[] = "CLUSTER SLOTS\r\n";
  static char reply[1 << 20];
  int opened = open_port(atoi(ports[0])), length = 0, got, from, to, port;
  if (opened < 0 || write(opened, question, sizeof question - 1) < 0) fail("no server accepts a connection");
  setsockopt(opened, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){PATIENCE}, sizeof(struct timeval));
  do {
    if ((got = read(opened, reply + length, sizeof reply - 1 - length)) <= 0) fail("CLUSTER SLOTS got no reply");
    reply[length += got] = 0;
  } while (!skip_reply(reply, reply + length));
  close(opened);
  for (char *range = strchr(reply, '\n') + 1; *range; range = skip_reply(range, reply + length)) {
    if (sscanf(range, "*%*d :%d :%d *%*d $%*d %*s :%d", &from, &to, &port) != 3) fail(reply);
    while (from <= to) leaders[from++] = port;
  }
}

static void borrow_socket(struct connection *c) {
  c->port = leaders[c->slot];
  if ((c->socket = first_idle[c->port]))
    first_idle[c->port] = next_idle[c->socket];
  else if ((c->socket = open_port(c->port)) >= 0)
    watch(c->socket);
  else
    fail("a leader accepts no connection");
  users[c->socket] = c;
}

static void return_socket(struct connection *c) {
  users[c->socket] = NULL;
  next_idle[c->socket] = first_idle[c->port];
  first_idle[c->port] = c->socket;
}

// Returns whether the reply is a redirect. The first one for a node also brings the leaders of the other slots.
static int follow_redirect(struct connection *c) {
  int port;
  if (*c->replies != '-' || sscanf(c->replies, "-MOVED %*d %*[^:]:%d", &port) != 1) return 0;
  if (leaders[c->slot] != port) fetch_leaders();
  leaders[c->slot] = port;
  return ++redirects;
}

// ---- replies ---------------------------------------------------------------------------------------------------------

// A failed write shows as a closed connection.
static void send_request(struct connection *c) {
  c->received = 0;
  if (is_cluster) borrow_socket(c);
  if (write(c->socket, c->request, c->length) != c->length) shutdown(c->socket, SHUT_RDWR);
}

// Returns whether the last reply to the request has come.
static int receive(struct connection *c) {
  if (!c) fail("the server has closed an idle connection");
  int got = read(c->socket, c->replies + c->received, sizeof c->replies - 1 - c->received);
  if (got <= 0) {
    if (port_count == 1) fail("the server has closed a connection");
    close(c->socket);
    open_connection(c);
    if (c->awaited) send_request(c);
    return 0;
  }
  long errors_before = errors;
  char *next = c->replies, *end = next + (c->received += got);
  *end = 0;
  for (int i = 0; next && i < c->awaited; i++) next = skip_reply(next, end);
  if (!next) errors = errors_before; // they are read again with the rest
  if (next && is_cluster) {
    return_socket(c);
    if (follow_redirect(c)) return errors = errors_before, send_request(c), 0;
  }
  return next && c->awaited && !(c->awaited = 0);
}

// ---- the run ---------------------------------------------------------------------------------------------------------

static int by_millis(const void *a, const void *b) {
  float one = ((struct sample *)a)->millis, other = ((struct sample *)b)->millis;
  return (one > other) - (one < other);
}

static int by_second(const void *a, const void *b) {
  int order = (int)((struct sample *)a)->due - (int)((struct sample *)b)->due;
  return order ? order : by_millis(a, b);
}

static void report(struct sample *samples, long count, double seconds) {
  if (!count) fail("no request was answered");
  qsort(samples, count, sizeof *samples, by_millis);
  printf("{\"per_second\": %.0f, \"p50_ms\": %.1f, \"p99_ms\": %.1f, \"errors\": %ld, \"first_error\": \"%s\", ",
         count / seconds, samples[count / 2].millis, samples[count * 99 / 100].millis, errors, first_error);
  printf("\"requests\": %ld, \"redirects\": %ld, \"longest_ms\": %.0f, ", count, redirects, samples[count - 1].millis);
  printf("\"p999_ms\": %.1f, \"p99_ms_by_second\": {", samples[count * 999 / 1000].millis);
  qsort(samples, count, sizeof *samples, by_second);
  for (long first = 0, end = 0; first < count; first = end) {
    while (end < count && (int)samples[end].due == (int)samples[first].due) end++;
    printf("%s\"%d\": %.0f", first ? ", " : "", (int)samples[first].due, samples[first + (end - first) * 99 / 100].millis);
  }
  puts("}}");
}

int main(int argc, char **argv) {
  int work = 0, callers = 50;
  for (int option; (option = getopt(argc, argv, "c:mrv:")) > 0;) {
    if (option == 'c') callers = atoi(optarg);
    if (option == 'v') value_bytes = atoi(optarg);
    if (option == 'r') make_random_text();
    is_cluster |= option == 'm';
  }
  argc -= optind - 1, argv += optind - 1;
  if (callers < 1 || callers > MAX_CONNECTIONS) fail("-c must be from 1 to 2000");
  if (value_bytes < 1 || value_bytes > VALUE_BYTES) fail("-v must be from 1 to 200");
  while (argc > 6 && work <= FILL && strcmp(argv[1], WORKS[work])) work++;
  if (argc <= 6 || work > FILL) fail("usage: application [OPTION...] WORK RATE SECONDS KEYS WAITAOF PORT...");
  double rate = atof(argv[2]), seconds = atof(argv[3]);
  keys = atol(argv[4]), waitaof = atoi(argv[5]), ports = argv + 6, port_count = argc - 6, poller = epoll_create1(0);
  signal(SIGPIPE, SIG_IGN);
  signal(SIGINT, interrupt);
  srandom(getpid());
  for (int i = 0; i < value_bytes; i++) value[i] = 'a' + random() % 26;
  struct connection *idle[callers];
  int idlers = callers;
  for (int i = 0; i < callers; i++) idle[i] = connections + i;
  for (int i = 0; i < callers && !is_cluster; i++) open_connection(idle[i]);
  if (is_cluster) fetch_leaders();
  struct sample *samples = malloc(MAX_REQUESTS * sizeof *samples);
  long sent = 0, done = 0;
  double start = now(), answered = start, time = start;
  for (int goes_on = 1; goes_on || idlers < callers; time = now()) {
    while ((goes_on = !is_interrupted && sent < MAX_REQUESTS &&
                      (work == FILL ? filled < keys : time < start + seconds)) &&
           idlers && (!rate || start + sent / rate <= time)) {
      struct connection *c = idle[--idlers];
      c->due = rate ? start + sent / rate : time;
      long key = compose(c, work == MIX ? any_of_mix() : work);
      if (is_cluster) c->slot = slot_of(key);
      send_request(c);
      sent++;
    }
    struct epoll_event ready[callers];
    for (int count = epoll_wait(poller, ready, callers, 1); count-- > 0;) {
      struct connection *c = users[ready[count].data.fd];
      if (receive(c)) {
        answered = now();
        samples[done++] = (struct sample){c->due - start, (answered - c->due) * 1000};
        idle[idlers++] = c;
      }
    }
    if (time > answered + PATIENCE) fail("the server does not answer");
  }
  report(samples, done, time - start);
}
