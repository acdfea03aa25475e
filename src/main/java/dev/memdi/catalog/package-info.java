/**
 * The cluster's metadata: nodes, replica assignments, keyspaces, settings and past operations. It
 * is kept in a keyspace of its own with one shard, so it is replicated and durable like any other
 * data. Nothing that serves clients depends on it.
 *
 * <pre>
 *   cluster                          id=n1/5f3a
 *   node/n1                          incarnation=5f3a  state=in
 *   node/n4                          incarnation=77c1  state=draining  leaves=yes
 *   shard/3                          seats=n1,n2,n4  was=n1,n2,n3
 *   partition/carts/3                seats=n1,n2,n4  former=n3
 *   keyspaces                        origin=5f3a  next=1028
 *   keyspace/carts                   first=1024  shards=4  durability=memory  founders=n1#5f3a@…
 *   operation/1766205000000/join/n1  at=1766205000000  node=n1  action=join  target=n1
 *   setting/memdi.requests.timeout   value=9s
 *   own-settings/n2                  memdi.requests.timeout=7s
 * </pre>
 *
 * <p>{@link dev.memdi.catalog.CatalogFollower} caches it on every node. {@link
 * dev.memdi.catalog.CatalogWriter} writes. {@link dev.memdi.catalog.SettingsFollower} applies
 * settings. The sub-packages have the entries, operators' commands, and the rebuild of a lost
 * catalog.
 */
@NullMarked
package dev.memdi.catalog;

import org.jspecify.annotations.NullMarked;
