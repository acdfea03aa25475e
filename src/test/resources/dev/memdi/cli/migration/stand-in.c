/*
 * A Redis module that stands in for those of JSON and Bloom filters, so that a real server saves,
 * loads and replicates values of their types. Each value is an opaque string.
 *
 *   STANDIN.SET key json|bloom value command args...   stores the value, and replicates the command
 *   STANDIN.GET key
 */
#include <stddef.h>
#include <stdint.h>

static int (*get_api)(const char *, void *);
static void *json, *bloom;

static void *find(const char *name) {
  void *function = NULL;
  get_api(name, &function);
  return function;
}

/* Redis' packages have no header, so each call states its function's type. */
#define API(result, name, ...) ((result (*)(__VA_ARGS__)) find("RedisModule_" #name))

static void *load(void *io, int version) {
  return version == 3 ? API(void *, LoadString, void *)(io) : NULL;
}

static void save(void *io, void *value) { API(void, SaveString, void *, void *)(io, value); }

static void release(void *value) { API(void, FreeString, void *, void *)(NULL, value); }

static const char *text(void *string) {
  return API(const char *, StringPtrLen, void *, size_t *)(string, NULL);
}

static void *open_key(void *context, void *name, int mode) {
  API(void, AutoMemory, void *)(context);
  return API(void *, OpenKey, void *, void *, int)(context, name, mode);
}

static int set(void *context, void **words, int count) {
  void *value = API(void *, CreateStringFromString, void *, void *)(NULL, words[3]);
  API(int, ModuleTypeSetValue, void *, void *, void *)(
      open_key(context, words[1], 3), text(words[2])[0] == 'j' ? json : bloom, value);
  API(int, Replicate, void *, const char *, const char *, ...)(
      context, text(words[4]), "v", words + 5, (size_t) (count - 5));
  return API(int, ReplyWithSimpleString, void *, const char *)(context, "OK");
}

static int get(void *context, void **words, int count) {
  void *value = API(void *, ModuleTypeGetValue, void *)(open_key(context, words[1], 1));
  return API(int, ReplyWithString, void *, void *)(context, value);
}

static void *add_type(void *context, const char *name) {
  struct {
    uint64_t version;
    void *load, *save, *rewrite, *usage, *digest, *release;
  } methods = {1, load, save, NULL, NULL, NULL, release};
  return API(void *, CreateDataType, void *, const char *, int, void *)(context, name, 3, &methods);
}

static void add_command(void *context, const char *name, void *function) {
  API(int, CreateCommand, void *, const char *, void *, const char *, int, int, int)(
      context, name, function, "write", 1, 1, 1);
}

int RedisModule_OnLoad(void *context, void **words, int count) {
  get_api = *(void **) context;
  API(void, SetModuleAttribs, void *, const char *, int, int)(context, "stand-in", 1, 1);
  json = add_type(context, "ReJSON-RL");
  bloom = add_type(context, "MBbloom--");
  add_command(context, "standin.set", set);
  add_command(context, "standin.get", get);
  /* Redis replicates only commands that it knows. */
  add_command(context, "json.set", get);
  add_command(context, "bf.add", get);
  return 0;
}
