/** Where backups and archives are kept: a directory, or a bucket of S3 or a compatible store. */
@NullMarked
package dev.memdi.recovery.archive.store;

import org.jspecify.annotations.NullMarked;
