/**
 * The stored format of backups.
 *
 * <pre>
 *   file   = "memdi-backup" | version 2 bytes | records of api.codec.CheckedRecords, numbered from 0
 *
 *   6 header        number of keyspaces | for each: name text | shards
 *                   then made at, signed milliseconds since 1970
 *   8 header        the same, and for each keyspace its settings: number | for each: name | value
 *   9 header        like 8, and then the setup of the cluster: the text of an admin.json.SetupJson
 *   2 shard         number | revision | made at        once for each shard, in order, followed by:
 *   3 page          0 | keys   or   1 | uncompressed length | keys, compressed (zstd)
 *   7 collections   the same; the value of a key is an api.codec.CollectionPart
 *   4 end of shard  number of its keys
 *   5 end           total number of keys                the last; without it, the file is truncated
 * </pre>
 *
 * Version 8 has a record 9 as its header. Version 7 has an index with options that memdi 0.4 lacks;
 * memdi 0.5 wrote these as version 6. Version 6 has JSON documents, Bloom filters or search
 * indexes, and is otherwise like 5. Version 5 has lists, sorted sets, streams or TTLs of fields,
 * and either header. Version 4 has a record 8 in place of 6: the keyspaces besides {@code default}
 * have the parameters of the route that creates them. Version 3 has collections, and so may version
 * 4. Version 1 has a single keyspace. In place of record 6, it has record 1: name text | shards |
 * made at. Numbers are varints. The keys of a page have the format of {@code
 * api.codec.ResultCodec}. A {@link dev.memdi.recovery.backup.BackupReader.DamagedException} reports
 * what is wrong with a file, and where.
 */
@NullMarked
package dev.memdi.recovery.backup;

import org.jspecify.annotations.NullMarked;
