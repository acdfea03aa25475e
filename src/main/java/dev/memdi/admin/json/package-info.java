/**
 * The JSON of the admin routes, as one record for each response. A node writes these records, and
 * the command line reads them, both with {@link dev.memdi.admin.json.RecordJson}.
 *
 * <p>The names and the order of the components are those of the JSON fields, so they must not
 * change. docs/openapi.yaml describes each field.
 */
@NullMarked
package dev.memdi.admin.json;

import org.jspecify.annotations.NullMarked;
