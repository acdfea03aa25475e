openapi: 3.1.0
info:
  title: memdi
  version: 0.7.0
  summary: A distributed in-memory key-value store
  description: >
    Every node serves all routes and forwards operations to the leader of the key's shard. Keys and
    values are any bytes. In a path, a key is one percent-encoded segment, so a slash in a key is
    written %2F. In JSON, bytes that are valid UTF-8 are a text field (`value`); other bytes are base64
    in a field with the suffix Base64 (`valueBase64`). In a query, `+` is a space.


    An error is `application/problem+json` with a stable `type` and an `outcome`. The outcome is
    `refused` if the operation was not executed and never will be, and `unknown` if it may have been
    executed. Unknown query parameters and JSON fields are rejected.


    A body may be compressed, with `Content-Encoding: gzip`.


    `HEAD` works wherever `GET` does, and `OPTIONS` lists the methods of a route in `Allow`.


    Every route answers 403 (`foreign-origin`) to requests that a browser sends for a web page of another site.


    Where a node has users, every route but the health checks answers 401 (`unauthenticated`) to anonymous
    clients, and 403 (`denied`) to users who may not do this.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
servers:
  - url: http://127.0.0.1:3001
tags:
  - name: keys
    description: Single keys, and lists of keys in order
  - name: collections
    description: The members of sets and the fields of hashes
  - name: many
    description: Several keys in one request
  - name: watch
    description: Changes as they happen
  - name: cluster
    description: Status and administration
  - name: probes
    description: Health checks and metrics
  - name: access
    description: Users and their permissions
  - name: console
    description: The web console
  - name: plain
    description: The routes of mmapd

paths:
  /kv/{key}:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    get:
      operationId: get
      tags: [keys]
      summary: Get the value of a key
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchRead'
        - $ref: '#/components/parameters/ifNoneMatchRead'
      responses:
        '200':
          description: The value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/octet-stream: {}
            application/json:
              schema: {description: 'The document, if the key holds a JSON document'}
        '300':
          description: A leaderless keyspace has several values that were written at once
          headers:
            Memdi-Context: {$ref: '#/components/headers/Memdi-Context'}
          content:
            application/json:
              schema:
                type: object
                required: [versions, context]
                properties:
                  versions:
                    type: array
                    description: The last one first
                    items:
                      type: object
                      properties:
                        value: {type: string}
                        valueBase64: {type: string, format: byte}
                        revision: {type: integer, format: int64}
                        revisionText: {$ref: '#/components/schemas/RevisionText'}
                  context: {type: string}
        '304':
          description: The client already has this revision
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
    head:
      operationId: head
      tags: [keys]
      summary: Get the headers of a key without its value
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchRead'
        - $ref: '#/components/parameters/ifNoneMatchRead'
      responses:
        '200':
          description: The key exists; Content-Length is the length of its value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '304':
          description: The client already has this revision
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '400': {description: The request is invalid}
        '404': {description: The key does not exist}
        '412': {description: If-Match does not list the revision of the key}
        '413': {description: The key is too long}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {description: Too many requests are waiting}
        '503': {description: No node can serve the request now}
        '504': {description: The request timed out}
    put:
      operationId: put
      tags: [keys]
      summary: Set a key to the body
      parameters:
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/context'
      requestBody:
        description: The value as raw bytes; its Content-Type is not stored
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: The key existed and has been overwritten
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '201':
          description: The key has been created
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}
    delete:
      operationId: delete
      tags: [keys]
      summary: Delete a key
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/context'
      responses:
        '204':
          description: The key existed and was deleted
          headers:
            Memdi-Revision: {$ref: '#/components/headers/Memdi-Revision'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /kv/{key}/incr:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    post:
      operationId: increment
      tags: [keys]
      summary: Add to an integer value
      description: A key that does not exist counts as 0. The TTL does not change.
      parameters:
        - name: by
          in: query
          description: The number to add; may be negative
          schema: {type: integer, format: int64, default: 1}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The new value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Updated'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv/{key}/append:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    post:
      operationId: append
      tags: [keys]
      summary: Append the body to a value
      description: >
        A key that does not exist counts as empty. The TTL does not change. The new value must not
        exceed the size limit of values.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        description: The value as raw bytes; its Content-Type is not stored
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: The new value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Updated'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv/{key}/type:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    get:
      operationId: type
      tags: [keys]
      summary: Read the type and the TTL of any key
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The key exists; `ttlMillis` is missing if it does not expire
          headers:
            Memdi-Revision: {$ref: '#/components/headers/Memdi-Revision'}
          content:
            application/json:
              schema:
                type: object
                required: [type]
                properties:
                  type: {enum: [string, hash, set]}
                  ttlMillis: {type: integer, format: int64}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /kv/{key}/expire:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    post:
      operationId: expire
      tags: [keys]
      summary: Set or remove the TTL of any key, and leave its content
      parameters:
        - name: ttl
          in: query
          required: true
          description: The new TTL, such as 30s; `never` removes it
          schema:
            oneOf:
              - enum: [never]
              - $ref: '#/components/schemas/Duration'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The new TTL, if there is one
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema:
                type: object
                properties:
                  ttlMillis: {type: integer, format: int64}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /kv/{key}/cas:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    post:
      operationId: compareAndSet
      tags: [keys]
      summary: Set a key if it has the expected value (compare-and-set)
      parameters:
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/CompareAndSet'}
      responses:
        '200':
          description: The new value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Updated'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv/{key}/members:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    get:
      operationId: members
      tags: [collections]
      summary: List the members of a set in order, or count them
      description: A key that does not exist is an empty set.
      parameters:
        - $ref: '#/components/parameters/elementLimit'
        - $ref: '#/components/parameters/elementAfter'
        - $ref: '#/components/parameters/elementCount'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A page, or a count
          headers:
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/Members'
                  - $ref: '#/components/schemas/Count'
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
    post:
      operationId: changeMembers
      tags: [collections]
      summary: Add members to a set, and remove others
      description: >
        The first member creates the key, and the last one that is removed deletes it. Without
        `ttl`, the key keeps its TTL. Where there are leaders, all of it is done or nothing. In a
        leaderless keyspace, each member is changed by itself.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/elementTtl'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChangeMembers'}
      responses:
        '200':
          description: How many were added and removed
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedElements'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv/{key}/members/{member}:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
      - $ref: '#/components/parameters/member'
    get:
      operationId: isMember
      tags: [collections]
      summary: Ask whether a set has a member
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '204':
          description: It has
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /kv/{key}/fields:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
    get:
      operationId: fields
      tags: [collections]
      summary: List the fields of a hash in order, or count them
      description: A key that does not exist is an empty hash.
      parameters:
        - $ref: '#/components/parameters/elementLimit'
        - $ref: '#/components/parameters/elementAfter'
        - $ref: '#/components/parameters/elementCount'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A page, or a count
          headers:
            Memdi-Ttl-Millis: {$ref: '#/components/headers/Memdi-Ttl-Millis'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/Fields'
                  - $ref: '#/components/schemas/Count'
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
    post:
      operationId: changeFields
      tags: [collections]
      summary: Set fields of a hash, and remove others
      description: >
        The first field creates the key, and the last one that is removed deletes it. Without
        `ttl`, the key keeps its TTL. Where there are leaders, all of it is done or nothing. In a
        leaderless keyspace, each field is changed by itself.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/elementTtl'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ChangeFields'}
      responses:
        '200':
          description: How many were added and removed
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ChangedElements'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv/{key}/fields/{field}:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
      - $ref: '#/components/parameters/field'
    get:
      operationId: field
      tags: [collections]
      summary: Get the value of a field of a hash
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The value
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/octet-stream: {}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /kv/{key}/fields/{field}/incr:
    parameters:
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/keyName'
      - $ref: '#/components/parameters/field'
    post:
      operationId: incrementField
      tags: [collections]
      summary: Add to an integer in a field of a hash
      description: A field that does not exist counts as 0. The TTL of the key does not change.
      parameters:
        - name: by
          in: query
          description: The number to add; may be negative
          schema: {type: integer, format: int64, default: 1}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The new value
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Updated'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /kv:
    get:
      operationId: scan
      tags: [keys]
      summary: List keys in order with their values, or count them
      description: >
        Within a shard, a page is a consistent snapshot. Different pages are not: a key that changes
        between two pages appears with its current value.
      parameters:
        - name: prefix
          in: query
          description: Only keys that start with these bytes
          schema: {type: string, default: ''}
        - name: limit
          in: query
          description: The maximum number of entries in the page, up to memdi.limits.scan
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
        - name: after
          in: query
          description: Only keys after this one; pass `next` of the previous page unchanged
          schema: {type: string}
        - name: match
          in: query
          description: >
            Only keys that match this glob pattern of Redis. `limit` then counts the examined keys, and
            is memdi.limits.scan by default. Can not be combined with count.
          schema: {type: string, maxLength: 256}
        - name: type
          in: query
          description: Only keys of this type. `limit` then works as with match, and `show` is `names` by default.
          schema: {enum: [string, hash, set, list, zset, stream, ReJSON-RL, MBbloom--]}
        - name: sizes
          in: query
          description: 'true: add `elements` to each collection except JSON documents. `show` is then `names` by default.'
          schema: {type: boolean, default: false}
        - name: largest
          in: query
          description: >
            Only this many keys of the page, those with the most `memoryBytes` first. `limit` then works
            as with match, and `show` is `names` by default. Can not be combined with sizes.
          schema: {type: integer, minimum: 1}
        - name: show
          in: query
          description: >
            `values` leaves out hashes and sets. `all` lists them too, and adds `type` to each entry.
            `names` is like `all` without the values.
          schema: {enum: [values, all, names], default: values}
        - name: count
          in: query
          description: 'true: return only the number of keys; can not be combined with limit or after'
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A page, or a count
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: '#/components/schemas/Page'
                  - $ref: '#/components/schemas/Count'
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /prefixes:
    get:
      operationId: measurePrefixes
      tags: [keys]
      summary: Sum the memory of keys by prefix
      description: >
        Measures each key that the user may read as MEMORY USAGE does, in all databases that the user
        can select, unless `database` names one. Keys are grouped by their next part, which ends with
        `:` or `/`. The scan is no snapshot, and ends when the client disconnects.
      parameters:
        - name: prefix
          in: query
          description: Only keys that start with these bytes, grouped by what follows
          schema: {type: string, default: ''}
        - name: limit
          in: query
          description: How many prefixes to name
          schema: {type: integer, minimum: 1, maximum: 100, default: 20}
        - name: type
          in: query
          description: Only keys of this type
          schema: {enum: [string, hash, set, list, zset, stream, ReJSON-RL, MBbloom--]}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: >
            Lines of JSON, each with the sums so far. The last has `done: true`, or only a `problem`.
          content:
            application/x-ndjson:
              schema:
                allOf: [{$ref: '#/components/schemas/KeySum'}]
                properties:
                  done: {type: boolean}
                  prefixes:
                    type: array
                    description: The largest first
                    items:
                      allOf: [{$ref: '#/components/schemas/KeySum'}]
                      properties:
                        prefix: {type: string, description: 'What its keys share, up to a separator'}
                        prefixBase64: {type: string, contentEncoding: base64}
                        databases: {type: array, items: {type: integer}}
                  others: {$ref: '#/components/schemas/KeySum', description: The keys of smaller prefixes}
                  ungrouped: {$ref: '#/components/schemas/KeySum', description: The keys with no further separator}
                  problem: {type: string, description: Why the scan has failed}
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /databases:
    get:
      operationId: countDatabases
      tags: [keys]
      summary: Count the keys of each database
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The keys that the user may read, in each database that the user can select
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema:
                type: object
                required: [keys]
                properties:
                  keys: {type: array, items: {type: integer, format: int64}, description: By the number of the database}
                  internal: {type: integer, format: int64, description: The keys that hold scripts and their clocks; 0 unless the user may read all keys}
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /batch:
    post:
      operationId: batch
      tags: [many]
      summary: Execute several operations atomically, under conditions
      description: >
        In a leaderless keyspace, the keys need a common hash tag, as in `{user:7}name` and
        `{user:7}mail`. If every condition holds and every operation is possible, all operations are
        executed in order, at one revision in each shard. Each sees the effects of the earlier ones. Otherwise
        nothing changes.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Batch'}
      responses:
        '200':
          description: One result for each operation or key, in the same order
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Results'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /mget:
    post:
      operationId: getMany
      tags: [many]
      summary: Get the values of several keys
      description: The values are a consistent snapshot, unless the read is local or the keyspace is leaderless.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/GetMany'}
      responses:
        '200':
          description: One result for each key, in the same order
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Results'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

  /mset:
    post:
      operationId: setMany
      tags: [many]
      summary: Set several keys
      description: Sets all keys or none, unless the keyspace is leaderless.
      parameters:
        - name: atomic
          in: query
          description: With false, each shard sets its keys by itself, which is faster. A leaderless keyspace refuses true
          schema: {type: boolean}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SetMany'}
      responses:
        '200':
          description: One result for each operation or key, in the same order
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Results'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /command:
    post:
      operationId: runCommand
      tags: [many]
      summary: Run a Redis command on keys
      description: >-
        All or nothing where there are leaders. A leaderless keyspace runs the commands on keys that
        it runs in the Redis protocol. A blocking command waits until the request's timeout at most,
        and then replies with null. A condition needs leaders, and a command that writes one key.
      parameters:
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Command'}
      responses:
        '200':
          description: The reply of the command
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
          content:
            application/json:
              schema:
                type: object
                required: [reply]
                properties:
                  reply:
                    description: >
                      A string, an integer, null, an object with valueBase64, or a list of these. A map is
                      a list of pairs, and a floating-point number is a string.
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /resp:
    post:
      operationId: runResp
      tags: [many]
      summary: Open one connection of the Redis protocol, as the console and the command line do
      description: Each command needs the same permissions as on the Redis port. End the requests with QUIT.
      parameters:
        - name: heartbeat
          in: query
          description: 'true: send a line feed after each 15 s without replies, so that the connection stays open'
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
      requestBody:
        required: true
        description: Requests in the Redis protocol, at most 1 MiB
        content:
          application/octet-stream:
            schema: {}
      responses:
        '200':
          description: The replies in the Redis protocol. The stream ends with the connection, or when more than 4 MiB would wait for the client
          content:
            application/octet-stream:
              schema: {}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '409': {$ref: '#/components/responses/impossible'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '429': {$ref: '#/components/responses/busy'}

  /strings:
    post:
      operationId: restoreStrings
      tags: [many]
      summary: Write strings from a backup
      description: >
        For memdi restore. Each string replaces its key, with all siblings. A page has at most
        4,096 strings. Programs use /mset.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {}
      responses:
        '204':
          description: All strings were written
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '409': {$ref: '#/components/responses/impossible'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /collections:
    post:
      operationId: restoreCollections
      tags: [many]
      summary: Write collections from a backup
      description: >
        For memdi restore. A key is replaced by its first part; later parts add to it. Programs read and
        write collections with Redis commands. A condition needs a body with one key, and leaders.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {}
      responses:
        '204':
          description: All parts were written. After a condition, the ETag is the key's revision
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '409': {$ref: '#/components/responses/impossible'}
        '412': {$ref: '#/components/responses/conditionFailed'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /present:
    post:
      operationId: presentKeys
      tags: [many]
      summary: Find out which keys of a backup exist
      description: For memdi restore. The body is a page of a backup, with at most 4,096 keys.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {}
      responses:
        '200':
          description: One byte for each key, which is 1 if the key exists, and otherwise 0
          content:
            application/octet-stream:
              schema: {}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /import:
    get:
      operationId: importLimits
      tags: [many]
      summary: Read the limits that an import checks first
      responses:
        '200':
          description: The longest key and the largest value, in bytes
          content:
            application/json:
              schema:
                type: object
                required: [key, value]
                properties:
                  key: {type: integer}
                  value: {type: integer}
                  level:
                    type: integer
                    description: The lowest feature level of the nodes, or 0 if it is unknown
        '400': {$ref: '#/components/responses/invalid'}
    post:
      operationId: importWrites
      tags: [many]
      summary: Execute the writes of an import
      description: >
        For memdi import, memdi restore --only-missing and memdi standby. The body has writes that run at
        the same time, in the binary format of the nodes. It needs a keyspace with leaders. A standby takes
        only requests with the header Memdi-Standby, which needs `operate`. Programs use /command and /batch.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {}
      responses:
        '200':
          description: The outcome of each write
          content:
            application/octet-stream:
              schema: {}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '409': {$ref: '#/components/responses/impossible'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /revisions:
    post:
      operationId: raiseRevisions
      tags: [many]
      summary: Raise the revisions of a keyspace
      description: >
        For memdi restore. All later revisions of the keyspace are higher than `above`, and than the
        node's time in microseconds. It needs the permission to write all keys of the keyspace, and
        `operate` if `above` is more than a day ahead of that time. It is refused
        for a leaderless keyspace.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - name: above
          in: query
          description: The highest revision that was used before
          schema: {type: integer, format: int64, minimum: 0, maximum: 8000000000000000, default: 0}
        - $ref: '#/components/parameters/timeout'
      responses:
        '204':
          description: Every shard has committed it
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /watch:
    get:
      operationId: watch
      tags: [watch]
      summary: Watch changes as server-sent events
      description: >
        The stream has events `change` and `gap`, and does not end by itself. All changes of one
        revision are in one event. Events of one shard are in order; there is no order between shards.
        The `id` of an event is an opaque resume token. Sent as `Last-Event-ID` or `from` with the same
        prefix, it continues exactly after that event. If the history no longer has these changes, an
        event `gap` reports the missing revisions, and the available changes follow. If the shard has no
        such revisions at all, `to` is less than `from`, and the watch continues from `to`. IDs also
        arrive without an event, so that the token of an idle watch stays current. A comment comes at
        least every 15 seconds.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/database'
        - name: prefix
          in: query
          description: Only keys that start with these bytes
          schema: {type: string, default: ''}
        - name: from
          in: query
          description: >
            A resume token, or `start` for the whole available history. By default, the watch starts at the present.
          schema: {type: string}
        - name: Last-Event-ID
          in: header
          description: A resume token; takes precedence over `from`
          schema: {type: string}
      responses:
        '200':
          description: The stream
          content:
            text/event-stream:
              schema:
                description: The data of an event
                oneOf:
                  - $ref: '#/components/schemas/Change'
                  - $ref: '#/components/schemas/Gap'
        '400': {$ref: '#/components/responses/invalid'}
        '422': {$ref: '#/components/responses/unprocessable'}

  /status:
    get:
      operationId: status
      tags: [cluster]
      summary: Get the status of this node and its replicas
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: This node
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Node'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster:
    get:
      operationId: cluster
      tags: [cluster]
      summary: Get the status of the cluster as this node sees it
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Nodes and shards
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Cluster'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/health:
    get:
      operationId: health
      tags: [cluster]
      summary: Say whether the cluster is well
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: One sentence, and everything that is wrong
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterHealth'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/load:
    get:
      operationId: load
      tags: [cluster]
      summary: Report what each node does
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: What each node that answered did since the last question
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Load'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/memory:
    get:
      operationId: memory
      tags: [cluster]
      summary: Report the memory account of each node
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The account of each node that answered within a second
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Accounts'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/history:
    get:
      operationId: loadHistory
      tags: [cluster]
      summary: Report the load of each node in the last ten minutes
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: A sample for every five seconds since this node started, at most 120, the oldest first
          content:
            application/json:
              schema:
                type: object
                required: [samples]
                properties:
                  samples:
                    type: array
                    items:
                      allOf:
                        - $ref: '#/components/schemas/Load'
                        - type: object
                          required: [ageMillis]
                          properties:
                            ageMillis: {type: integer, format: int64}
        '400': {$ref: '#/components/responses/invalid'}

  /cluster/losses:
    get:
      operationId: losses
      tags: [cluster]
      summary: List writes that replicas had to remove from their logs
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The removed writes of each node since its process started, and the nodes that did not answer
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Losses'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/moves:
    get:
      operationId: moves
      tags: [cluster]
      summary: List the replicas that are moving to another node
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The moves that have not ended
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Moves'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}
    post:
      operationId: moveReplica
      tags: [cluster]
      summary: Move a replica of a shard to another node
      parameters:
        - {name: shard, in: query, required: true, description: The number of the shard, schema: {type: integer}}
        - {name: from, in: query, required: true, description: The node that loses its replica, schema: {type: string}}
        - {name: to, in: query, required: true, description: The node that gets one, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The catalog has the change, and the shard carries it out
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/moves/{n}:
    delete:
      operationId: takeBackMove
      tags: [cluster]
      summary: Cancel the move of a shard's replica
      parameters:
        - {name: n, in: path, required: true, description: The number of the shard, schema: {type: integer}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The catalog has the change, and the shard carries it out
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/erasure:
    get:
      operationId: erasure
      tags: [cluster]
      summary: The latest erasure
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Its state, with each node's progress or problem
          content:
            application/json:
              schema:
                type: object
                required: [state]
                properties:
                  state: {type: string, enum: [none, running, done, failed]}
                  nodes: {type: array, items: {type: string}}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}
    post:
      operationId: erase
      tags: [cluster]
      summary: Erase deleted values from all nodes' files
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The erasure has begun
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/catalog:
    get:
      operationId: catalog
      tags: [cluster]
      summary: Whether the catalog can be changed, and which nodes have a cached catalog
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The state of the catalog
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Catalog'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/catalog/rebuild:
    post:
      operationId: rebuildCatalog
      tags: [cluster]
      summary: Rebuild a lost catalog from the newest cached catalog
      description: Takes up to 50 seconds. A catalog that has a leader is left as it is.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The catalog can be changed again
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/users:
    get:
      operationId: users
      tags: [cluster]
      summary: List the users of the cluster and of the node's file, without their hashes
      responses:
        '200':
          description: The users, by name
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Users'}

  /cluster/users/{name}:
    post:
      operationId: changeUser
      tags: [cluster]
      summary: Add or change a user of the cluster
      parameters:
        - {name: name, in: path, required: true, description: The name of the user, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
        - {name: expect, in: query, description: Whether there must be such a user, schema: {type: string, enum: [any, new, existing], default: any}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rules]
              properties:
                rules:
                  type: array
                  description: Rules as in ACL SETUSER. They apply in order, after the user's present ones
                  items: {type: string, examples: [role=writer]}
      responses:
        '202':
          description: All reachable nodes know the user
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: removeUser
      tags: [cluster]
      summary: Remove a user of the cluster, and close its connections
      parameters:
        - {name: name, in: path, required: true, description: The name of the user, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: No reachable node has the user any more
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/settings:
    get:
      operationId: settings
      tags: [cluster]
      summary: List the settings that were changed for the whole cluster
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The settings, and the nodes that have another value in force
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Settings'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/setup:
    get:
      operationId: setup
      tags: [cluster]
      summary: Read the settings, quotas and users that backups and archives store
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: What operators have changed while the cluster ran
          content:
            application/json:
              schema:
                type: object
                required: [cluster, closed, settings, quotas]
                properties:
                  cluster: {type: string, description: Its ID; empty if that is unknown}
                  closed: {type: boolean, description: Whether a client must authenticate to read keys}
                  settings: {type: object, additionalProperties: {type: string}}
                  quotas:
                    type: object
                    description: The limits of each keyspace, as in /cluster/keyspaces
                    additionalProperties: {type: object}
                  users:
                    type: [object, "null"]
                    description: The rules of each user, with the hashes, if the caller has `manage`. It lacks those of a user file
                    additionalProperties: {type: array, items: {type: string}}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/settings/{key}:
    put:
      operationId: changeSetting
      tags: [cluster]
      summary: Change a setting on all nodes while they run
      parameters:
        - {name: key, in: path, required: true, description: The full name of the setting, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        description: The value, as in a configuration file
        content:
          text/plain:
            schema: {type: string, examples: [9s]}
      responses:
        '202':
          description: All nodes follow
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: resetSetting
      tags: [cluster]
      summary: Give a setting back to the configuration of each node
      parameters:
        - {name: key, in: path, required: true, description: The full name of the setting, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: All nodes follow
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/operations:
    get:
      operationId: operations
      tags: [cluster]
      summary: List what was done to the cluster, by its operators and by itself
      parameters:
        - name: from
          in: query
          description: The first revision; the next of an earlier answer continues it
          schema: {type: integer, format: int64, default: 0}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The operations that this node has heard of, the oldest first
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Operations'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/placement:
    get:
      operationId: placement
      tags: [cluster]
      summary: Show where the replicas are and should be, and how full the nodes are
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The nodes and shards, and what the balancer is doing
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Placement'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/keyspaces:
    get:
      operationId: keyspaces
      tags: [cluster]
      summary: List the keyspaces and their settings, as this node knows them
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The keyspaces, in order
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Keyspaces'}
        '400': {$ref: '#/components/responses/invalid'}

  /cluster/keyspaces/{name}:
    put:
      operationId: createKeyspace
      tags: [cluster]
      summary: Create a keyspace while the cluster runs
      description: >-
        Settings that are not given are those of the keyspace `default`. With `mode=leaderless`,
        that holds only for the durability, and the others have the same defaults as in the configuration;
        `shards`, `on-majority-loss` and quotas are refused. Repeating the request changes nothing.
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - {name: mode, in: query, description: How the nodes agree on the keys, schema: {type: string, enum: [leader, leaderless], default: leader}}
        - {name: copies, in: query, description: Leaderless; how many nodes have each key, schema: {type: integer, minimum: 1}}
        - {name: merge, in: query, description: Leaderless; what becomes of values that were written at once, schema: {type: string, enum: [last, siblings]}}
        - {name: blind, in: query, description: With siblings; what a write does that has no context, schema: {type: string, enum: [beside, replace, refuse]}}
        - name: shards
          in: query
          description: The number of its shards, from 1 to 1024, or auto
          schema: {type: string}
        - {name: grow, in: query, description: Whether it gets more shards by itself; by default only with auto, schema: {type: boolean}}
        - {name: durability, in: query, description: Where its data is, schema: {type: string, enum: [memory, async, sync]}}
        - name: engine
          in: query
          description: Its storage engine; memory, rocksdb or the name of a class. With an engine, the default durability is sync
          schema: {type: string, default: memory}
        - name: eviction
          in: query
          description: Which keys it deletes when it is nearly full. A leaderless keyspace takes only noeviction
          schema: {type: string, enum: [noeviction, allkeys-lru, allkeys-lfu, allkeys-random, volatile-lru, volatile-lfu, volatile-random, volatile-ttl]}
        - name: redeliver
          in: query
          description: Whether the popped elements of a node that dies go back. Only for a keyspace with leaders
          schema: {type: string, enum: ["on", "off"]}
        - name: on-majority-loss
          in: query
          description: What a shard does if a majority of its voters may have lost writes
          schema: {type: string, enum: [wait, continue]}
        - {name: ack, in: query, description: The default for writes, schema: {type: string, enum: [one, leader, quorum, disk, all]}}
        - {name: read, in: query, description: The default for reads, schema: {type: string, enum: [linearizable, local, one, quorum, all]}}
        - $ref: '#/components/parameters/quotaBytes'
        - $ref: '#/components/parameters/quotaKeys'
        - $ref: '#/components/parameters/quotaWrites'
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The keyspace exists; the message says if it does not serve yet
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: dropKeyspace
      tags: [cluster]
      summary: Drop a keyspace that was created while the cluster ran, or delete the unused data of one
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The keyspace is gone, and the nodes delete its data
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/keyspaces/{name}/engine:
    put:
      operationId: changeEngine
      tags: [cluster]
      summary: Give a storage engine to a keyspace that was created without one
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - {name: engine, in: query, required: true, description: rocksdb or the name of a class, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: Each node moves its data into the engine at its next start
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/keyspaces/{name}/freeze:
    put:
      operationId: freezeKeyspace
      tags: [cluster]
      summary: Freeze a keyspace with leaders
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: All shards refuse reads and writes with 423 (frozen). A backup has all acknowledged writes
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: thawKeyspace
      tags: [cluster]
      summary: Thaw a keyspace
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: All shards serve clients again
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/keyspaces/{name}/resharding:
    put:
      operationId: reshardKeyspace
      tags: [cluster]
      summary: Give a keyspace with leaders more or fewer shards
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - {name: shards, in: query, description: 'The number of shards from 1 to 1024, or auto to turn automatic growth on', schema: {type: string}}
        - {name: postpone, in: query, description: 'In place of shards: starts no automatic growth for this time, such as 6h', schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The resharding runs in the background, and is retried after failures
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReshardingVerdict'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: cancelResharding
      tags: [cluster]
      summary: Cancel a resharding that has not switched yet
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The resharding is cancelled, or will be
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReshardingVerdict'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/keyspaces/{name}/resharding/plan:
    get:
      operationId: planResharding
      tags: [cluster]
      summary: Check a resharding without starting it
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - {name: shards, in: query, required: true, description: The number of shards, schema: {type: integer, minimum: 1, maximum: 1024}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The second copy fits
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ReshardingVerdict'}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/reshardings:
    get:
      operationId: reshardings
      tags: [cluster]
      summary: Show the shards of each keyspace with leaders, and the progress of reshardings
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The keyspaces as this node's cached catalog has them; none before it has read the catalog
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Reshardings'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/keyspaces/{name}/quota:
    put:
      operationId: limitKeyspace
      tags: [cluster]
      summary: Change the quota of a keyspace
      description: At least one limit is needed. Those that are not given are taken away.
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/quotaBytes'
        - $ref: '#/components/parameters/quotaKeys'
        - $ref: '#/components/parameters/quotaWrites'
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The nodes apply the quota as soon as they hear of it
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: removeQuota
      tags: [cluster]
      summary: Take the quota of a keyspace away
      parameters:
        - {name: name, in: path, required: true, description: The name of the keyspace, schema: {type: string}}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The nodes apply no quota as soon as they hear of it
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/shards:
    get:
      operationId: shardOfKey
      tags: [cluster]
      summary: Find the shard of a key
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - name: key
          in: query
          required: true
          description: The key; it may not exist
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The shard, its leader and its replicas
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Shard'}
        '400': {$ref: '#/components/responses/invalid'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/shards/{n}/leader:
    parameters:
      - name: n
        in: path
        required: true
        description: The number of the shard, starting at 0
        schema: {type: integer, minimum: 0}
    post:
      operationId: transferLeadership
      tags: [cluster]
      summary: Transfer the leadership of a shard to a node
      parameters:
        - name: node
          in: query
          required: true
          description: The name of the new leader
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: Started, or already completed
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/primary:
    post:
      operationId: changePrimary
      tags: [cluster]
      summary: Make a node the primary
      parameters:
        - name: node
          in: query
          required: true
          description: The name of the new primary
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The node is the primary
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/archive/log:
    post:
      operationId: archiveLog
      tags: [cluster]
      summary: Read the committed log entries of a keyspace's shards
      description: >-
        For memdi archive. The body has a position in each shard.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '200':
          description: One page of entries for each shard
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/archive/point:
    post:
      operationId: archivePoint
      tags: [cluster]
      summary: Take a restore point of a keyspace
      description: >-
        For memdi archive. The keyspace pauses for a moment. Returns 409 for a leaderless keyspace.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The time, and a position in each shard
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/archive/base:
    post:
      operationId: archiveBase
      tags: [cluster]
      summary: Take a restore point, and download the whole state at it
      description: >-
        For memdi archive. The keyspace pauses for a moment. Returns 409 for a leaderless keyspace.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The point, and the chunks of each shard's snapshot
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/copy:
    get:
      operationId: copyOfKeyspace
      tags: [cluster]
      summary: Download all shards of a keyspace at one point in time
      description: >-
        The snapshots of the shards in order, each in the format of /cluster/shards/{n}/copy. The keyspace
        pauses for a moment while they are opened. Returns 409 for a leaderless keyspace.
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The snapshots
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/invalid'}
        '409': {$ref: '#/components/responses/impossible'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/shards/{n}/copy:
    parameters:
      - name: n
        in: path
        required: true
        description: The number of the shard, starting at 0
        schema: {type: integer, minimum: 0}
    get:
      operationId: copyOfShard
      tags: [cluster]
      summary: Download a consistent snapshot of a shard for a backup
      description: >-
        A stream of records with checksums, for memdi backup: a header with the revision, pages of keys
        with their values and TTLs, and an end record. Without the end record, the snapshot is incomplete.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The snapshot
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}

  /cluster/nodes/{name}/stop:
    parameters:
      - {name: name, in: path, required: true, description: The name of the node, schema: {type: string}}
    post:
      operationId: stopNode
      tags: [cluster]
      summary: Stop the process of a node, which keeps its place
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The node transfers its leaderships and stops
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
                  obstacles:
                    type: array
                    description: Shards that can't serve without the node
                    items: {type: string}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/nodes/{name}/drain:
    parameters:
      - name: name
        in: path
        required: true
        description: The name of the node
        schema: {type: string}
    post:
      operationId: drainNode
      tags: [cluster]
      summary: Move all replicas away from a node, which stays in the cluster
      description: The balancer moves them in the background; repeat the request to see the progress.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The catalog has the change
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
                  obstacles:
                    type: array
                    items: {type: string}
                    description: Replicas that can't move now, and why; missing if there are none
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}
    delete:
      operationId: takeBackDrain
      tags: [cluster]
      summary: Cancel a drain; the node keeps its remaining replicas and may get others
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: The catalog has the change
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /cluster/nodes/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: The name of the node
        schema: {type: string}
    delete:
      operationId: removeNode
      tags: [cluster]
      summary: Move the replicas of a node to other nodes, and remove it from the cluster
      description: >-
        The removal runs in the background; repeat the request to see its progress. Replicas that
        have no other place are removed with the node.
      parameters:
        - name: gone
          in: query
          description: >-
            Whether the node's process has ended for good. If the node does not answer, it is then
            removed from the cluster at once, even if shards still need it.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/timeout'
      responses:
        '202':
          description: Started, or already completed
          content:
            application/json:
              schema:
                type: object
                required: [message]
                properties:
                  message: {type: string}
                  obstacles:
                    type: array
                    items: {type: string}
                    description: Replicas that can't move now, and why; missing if there are none
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '409': {$ref: '#/components/responses/impossible'}
        '504': {$ref: '#/components/responses/unknown'}

  /registry:
    get:
      operationId: registry
      tags: [cluster]
      summary: List the nodes that have reported themselves, and those of this node's cluster
      responses:
        '200':
          description: The nodes
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Registry'}
    post:
      operationId: report
      tags: [cluster]
      summary: Report a node, so that others find it
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RegisteredNode'}
      responses:
        '200':
          description: All nodes
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Registry'}
        '400': {$ref: '#/components/responses/invalid'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '429': {$ref: '#/components/responses/busy'}

  /health:
    get:
      operationId: isHealthy
      tags: [probes]
      summary: The same as /health/ready without parameters, for tools that expect this path
      responses:
        '200':
          description: The node is ready
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /health/live:
    get:
      operationId: live
      tags: [probes]
      summary: Check whether the process is alive
      responses:
        '200':
          description: The process is alive
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}

  /health/ready:
    get:
      operationId: ready
      tags: [probes]
      summary: Check whether the node has caught up with all its shards, so that the next one may restart
      parameters:
        - name: ignore
          in: query
          description: Leave out shards on disk that have lost their majority
          schema: {type: string, enum: [majority-lost]}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The node is ready
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /health/serving:
    get:
      operationId: serving
      tags: [probes]
      summary: Check whether clients should be sent to the node
      parameters:
        - name: keyspace
          in: query
          description: The keyspace that the clients use. Without it, any will do
          schema: {type: string}
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The node can serve at least one shard, or a leaderless keyspace
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '400': {$ref: '#/components/responses/invalid'}
        '404':
          description: The node is stopping, and still drains its connections (not-ready)
          content:
            application/problem+json:
              schema: {$ref: '#/components/schemas/Problem'}
        '503': {$ref: '#/components/responses/unavailable'}

  /health/stoppable:
    get:
      operationId: stoppable
      tags: [probes]
      summary: Check whether every shard keeps its majority if the node stops
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: Each shard of the node has a majority of sound, caught-up replicas elsewhere
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Health'}
        '400': {$ref: '#/components/responses/invalid'}
        '503': {$ref: '#/components/responses/unavailable'}

  /metrics:
    get:
      operationId: metrics
      tags: [probes]
      summary: Get metrics in the text format of Prometheus
      responses:
        '200':
          description: The metrics of this node
          content:
            text/plain:
              schema: {type: string}

  /access/me:
    get:
      operationId: me
      tags: [access]
      summary: Report what the client may do
      responses:
        '200':
          description: The permissions of the user, or of clients that have not authenticated
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Rights'}

  /:
    get:
      operationId: root
      tags: [console]
      summary: Lead browsers to the web console
      responses:
        '307': {description: Location is the page of the console}

  /console:
    get:
      operationId: console
      tags: [console]
      summary: Get the page of the web console
      responses:
        '200':
          description: The page
          content:
            text/html: {}

  /console/{file}:
    get:
      operationId: consoleFile
      tags: [console]
      summary: Get a script, style or picture of the web console
      parameters:
        - {name: file, in: path, required: true, description: The name of the file, schema: {type: string}}
      responses:
        '200':
          description: The file
          content:
            text/javascript: {}
            text/css: {}
            image/svg+xml: {}
        '308': {description: 'The path ends with a slash; Location is that of the page'}
        '404': {$ref: '#/components/responses/notFound'}

  /set/{key}:
    parameters:
      - $ref: '#/components/parameters/key'
    post:
      operationId: plainSet
      tags: [plain]
      summary: Set a key to the value in a form
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/ack'
        - $ref: '#/components/parameters/timeout'
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [value]
              additionalProperties: false
              properties:
                value: {type: string}
      responses:
        '200':
          description: '"OK" and a line feed'
          headers:
            Memdi-Ack: {$ref: '#/components/headers/Memdi-Ack'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            text/plain:
              schema: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '408': {$ref: '#/components/responses/bodyTimeout'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '415': {$ref: '#/components/responses/unsupportedEncoding'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}
        '507': {$ref: '#/components/responses/full'}

  /get/{key}:
    parameters:
      - $ref: '#/components/parameters/key'
    get:
      operationId: plainGet
      tags: [plain]
      summary: Get the value of a key as plain text
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/databases'
        - $ref: '#/components/parameters/read'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          description: The value
          headers:
            Memdi-Staleness-Millis: {$ref: '#/components/headers/Memdi-Staleness-Millis'}
            Memdi-Copies: {$ref: '#/components/headers/Memdi-Copies'}
          content:
            text/plain:
              schema: {type: string}
        '400': {$ref: '#/components/responses/invalid'}
        '404': {$ref: '#/components/responses/notFound'}
        '413': {$ref: '#/components/responses/tooLarge'}
        '422': {$ref: '#/components/responses/unprocessable'}
        '429': {$ref: '#/components/responses/busy'}
        '503': {$ref: '#/components/responses/unavailable'}
        '504': {$ref: '#/components/responses/unknown'}

security:
  - {}
  - basic: []
  - bearer: []

components:
  securitySchemes:
    basic: {type: http, scheme: basic, description: A user and its secret}
    bearer: {type: http, scheme: bearer, description: A generated secret alone}
  parameters:
    key:
      name: key
      in: path
      required: true
      description: The key, percent-encoded; at least one byte and at most memdi.limits.key
      schema: {type: string}
    keyName:
      name: name
      in: query
      description: The key, if the path has `-` in its place. No URL has a path for `.`, `..` or the empty key
      schema: {type: string}
    member:
      name: member
      in: path
      required: true
      description: The member, percent-encoded
      schema: {type: string}
    field:
      name: field
      in: path
      required: true
      description: The name of the field, percent-encoded
      schema: {type: string}
    elementLimit:
      name: limit
      in: query
      description: The maximum number of entries in the page, up to memdi.limits.scan
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    elementAfter:
      name: after
      in: query
      description: Only entries after this one; pass `next` of the previous page unchanged
      schema: {type: string}
    elementTtl:
      name: ttl
      in: query
      description: The new TTL of the key, such as 30s; `never` removes it
      schema:
        oneOf:
          - enum: [keep, never]
          - $ref: '#/components/schemas/Duration'
        default: keep
    elementCount:
      name: count
      in: query
      description: 'true: return only the number of entries; can not be combined with limit or after'
      schema: {type: boolean, default: false}
    keyspace:
      name: keyspace
      in: query
      description: The name of a keyspace
      schema: {type: string, default: default}
    database:
      name: database
      in: query
      description: A numbered database of Redis. Others than 0 need the permission to SELECT, and a keyspace with leaders
      schema: {type: integer, minimum: 0, maximum: 15, default: 0}
    quotaBytes:
      name: bytes
      in: query
      description: The largest size of all keys and values together, as in 1GiB
      schema: {type: string}
    quotaKeys:
      name: keys
      in: query
      description: The largest number of keys
      schema: {type: integer, format: int64, minimum: 1}
    quotaWrites:
      name: writes-per-second
      in: query
      description: The largest number of writes in a second
      schema: {type: integer, format: int64, minimum: 1}
    read:
      name: read
      in: query
      description: >
        The consistency of a read. `linearizable` sees every write that was acknowledged before it;
        `local` returns what this node's replica has. A leaderless keyspace has `one`, `quorum` and
        `all`: how many replicas are asked. The default is the keyspace's.
      schema: {type: string, enum: [linearizable, local, one, quorum, all]}
    ack:
      name: ack
      in: query
      description: >
        What a write waits for: the memory of the leader, a majority, or the disks of a majority. A
        leaderless keyspace has `one`, the node that takes the write, `quorum` and `all`. An ack that
        is not available is rejected. The default is the keyspace's.
      schema: {type: string, enum: [leader, quorum, disk, one, all]}
    timeout:
      name: timeout
      in: query
      description: >
        How long the request may take, such as 250ms or 5s; at most one minute. The default is
        memdi.requests.timeout.
      schema: {$ref: '#/components/schemas/Duration'}
    ttl:
      name: ttl
      in: query
      description: >
        The TTL of the key, such as 30s; `keep` keeps the current one. By default, and with
        `never`, the key does not expire.
      schema:
        oneOf:
          - enum: [keep, never]
          - $ref: '#/components/schemas/Duration'
    databases:
      name: Memdi-Databases
      in: header
      description: >-
        Lets the request name the keys of all Redis databases with their stored prefixes, and adds these
        databases to a count. Without it, the request sees only the database of the parameter database.
      schema: {type: string, enum: [all]}
    ifMatch:
      name: If-Match
      in: header
      description: Write only if the key exists (`*`) or has one of these revisions; a weak ETag never matches
      schema: {type: string}
    ifMatchRead:
      name: If-Match
      in: header
      description: ETags of the revisions that the client accepts
      schema: {type: string}
    ifNoneMatchWrite:
      name: If-None-Match
      in: header
      description: Write only if the key does not exist (`*`) or has none of these revisions
      schema: {type: string}
    context:
      name: Memdi-Context
      in: header
      description: In a leaderless keyspace, replace only what the read with this context has seen
      schema: {type: string}
    ifNoneMatchRead:
      name: If-None-Match
      in: header
      description: ETags of the revisions that the client already has
      schema: {type: string}

  headers:
    ETag:
      description: The revision of the key, in quotes; compare it only for equality
      schema: {type: string, pattern: '^"\d+"$'}
    Memdi-Ack:
      description: The ack that the write has reached
      schema: {type: string, enum: [leader, quorum, disk, one, all]}
    Memdi-Revision:
      description: The revision of the key or of its deletion, as in the events of a watch
      schema: {type: integer, format: int64}
    Memdi-Ttl-Millis:
      description: The remaining TTL of the key; absent if the key does not expire
      schema: {type: integer, format: int64}
    Memdi-Staleness-Millis:
      description: How old the data of a local read may be; absent on linearizable reads
      schema: {type: integer, format: int64}
    Memdi-Context:
      description: What the read has seen of the key; only in leaderless keyspaces
      schema: {type: string}
    Memdi-Copies:
      description: How many replicas of a leaderless keyspace have the write, or were asked by the read, as in 2/3
      schema: {type: string}
    Retry-After:
      description: Seconds
      schema: {type: integer}

  responses:
    invalid:
      description: The request is invalid (invalid), its keys must share a shard here (cross-shard), or the keyspace is unknown (no-such-keyspace)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    notFound:
      description: The key, shard or node does not exist (not-found)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    bodyTimeout:
      description: The body did not arrive within a minute (body-timeout), or the node stopped before it had accepted the request (unavailable)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    impossible:
      description: This is not possible now (impossible)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    conditionFailed:
      description: The condition does not hold (condition-failed)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    tooLarge:
      description: A key, a value, a list or the whole response exceeds its limit (too-large)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    unsupportedEncoding:
      description: The body has a Content-Encoding other than gzip (unsupported-encoding)
      headers:
        Accept-Encoding:
          description: The supported encodings of bodies
          schema: {const: gzip}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    unprocessable:
      description: >
        The key holds a hash or a set (wrong-type), the value is not an integer (not-an-integer), it
        would overflow (overflow), the ack is not available (ack-unavailable), or the keyspace has no
        leaders (needs-leader)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    busy:
      description: Too many requests are waiting (busy)
      headers:
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    full:
      description: >
        The data memory is full (full), a storage engine's disk is full (disk-full), or the quota of
        the keyspace is used up (quota), and the write would need more.
        Reads, deletes and writes that shrink a value still work.
      headers:
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    unavailable:
      description: No node can serve the request now (unavailable), or this node is not ready (not-ready)
      headers:
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    unknown:
      description: The operation may have been executed, or may still be (unknown)
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}

  schemas:
    Registry:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items: {$ref: '#/components/schemas/RegisteredNode'}
    RegisteredNode:
      type: object
      required: [name, port]
      properties:
        name: {type: string, minLength: 1, maxLength: 255}
        host:
          type: string
          description: Where other nodes reach it. In a report, the default is the client's address.
        port: {type: integer, minimum: 1, maximum: 65535}
        cluster:
          type: string
          maxLength: 255
          description: The name of its cluster, which is the address of the oldest node in it; missing if it is in none
        clusterName:
          type: string
          maxLength: 255
          description: Its memdi.cluster.name, if it has one. A report is answered with the nodes that have the same.
    Duration:
      type: string
      description: One or more numbers with a unit (ms, s, m or min, h, d, or their full names), the largest unit first
      pattern: '^(\d[\d,]*(\.\d+)? ?[a-z]+ ?)+$'
      examples: [250ms, 30s, 1h30m, 7d]
    Problem:
      type: object
      required: [type, title, status, detail, outcome]
      properties:
        type:
          type: string
          enum:
            - urn:memdi:invalid
            - urn:memdi:no-such-keyspace
            - urn:memdi:cross-shard
            - urn:memdi:unauthenticated
            - urn:memdi:denied
            - urn:memdi:foreign-origin
            - urn:memdi:not-found
            - urn:memdi:no-such-route
            - urn:memdi:method-not-allowed
            - urn:memdi:body-timeout
            - urn:memdi:impossible
            - urn:memdi:siblings
            - urn:memdi:context-missing
            - urn:memdi:condition-failed
            - urn:memdi:too-large
            - urn:memdi:unsupported-encoding
            - urn:memdi:wrong-type
            - urn:memdi:not-an-integer
            - urn:memdi:overflow
            - urn:memdi:ack-unavailable
            - urn:memdi:needs-leader
            - urn:memdi:frozen
            - urn:memdi:standby
            - urn:memdi:busy
            - urn:memdi:full
            - urn:memdi:disk-full
            - urn:memdi:quota
            - urn:memdi:internal
            - urn:memdi:not-ready
            - urn:memdi:unavailable
            - urn:memdi:unknown
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: What is wrong}
        outcome:
          type: string
          enum: [refused, unknown]
          description: Certainly not executed, or possibly executed
        revision:
          type: integer
          format: int64
          description: 'Only for condition-failed: the revision of the key, or 0 if it does not exist'
        revisionText: {$ref: '#/components/schemas/RevisionText'}
    RevisionText:
      type: string
      pattern: '^\d+$'
      description: The revision as a string; only present from 2^53 on, where JavaScript rounds the number
    Updated:
      type: object
      required: [revision]
      properties:
        value: {type: string}
        valueBase64: {type: string, contentEncoding: base64}
        revision: {type: integer, format: int64}
        revisionText: {$ref: '#/components/schemas/RevisionText'}
    CompareAndSet:
      type: object
      additionalProperties: false
      description: Needs one field of each pair
      properties:
        expected: {type: [string, 'null'], description: 'null expects that the key does not exist'}
        expectedBase64: {type: string, contentEncoding: base64}
        new: {type: string}
        newBase64: {type: string, contentEncoding: base64}
    Page:
      type: object
      required: [entries]
      properties:
        entries:
          type: array
          items:
            type: object
            required: [revision]
            properties:
              key: {type: string}
              keyBase64: {type: string, contentEncoding: base64}
              type: {enum: [string, hash, set, list, zset, stream, ReJSON-RL, MBbloom--]}
              value: {type: string}
              valueBase64: {type: string, contentEncoding: base64}
              elements: {type: integer, format: int64, description: 'With sizes: the length of a collection'}
              memoryBytes: {type: integer, format: int64, description: 'With largest: the reply of MEMORY USAGE'}
              revision: {type: integer, format: int64}
              revisionText: {$ref: '#/components/schemas/RevisionText'}
              ttlMillis: {type: integer, format: int64}
        examined: {type: integer, description: 'With match, type or largest: the keys of this page, also those that are left out'}
        next: {$ref: '#/components/schemas/Next'}
    KeySum:
      type: object
      properties:
        keys: {type: integer, format: int64}
        memoryBytes: {type: integer, format: int64}
    Members:
      type: object
      required: [members]
      properties:
        members: {type: array, items: {type: string}}
        membersBase64:
          type: array
          description: The members that are not UTF-8; missing if there are none
          items: {type: string, contentEncoding: base64}
        next: {$ref: '#/components/schemas/Next'}
    ChangeMembers:
      type: object
      additionalProperties: false
      description: Needs at least one member, and none may be added and removed
      properties:
        add: {type: array, maxItems: 1000, items: {type: string}}
        addBase64: {type: array, maxItems: 1000, items: {type: string, contentEncoding: base64}}
        remove: {type: array, maxItems: 1000, items: {type: string}}
        removeBase64: {type: array, maxItems: 1000, items: {type: string, contentEncoding: base64}}
    Fields:
      type: object
      required: [fields]
      properties:
        fields: {type: object, additionalProperties: {type: string}}
        fieldsBase64:
          type: object
          description: >
            The fields whose name or value is not UTF-8, with both in base64; missing if there are none
          additionalProperties: {type: string, contentEncoding: base64}
        next: {$ref: '#/components/schemas/Next'}
    ChangeFields:
      type: object
      additionalProperties: false
      description: Needs at least one field, and none may be set and removed
      properties:
        set: {type: object, maxProperties: 1000, additionalProperties: {type: string}}
        setBase64:
          type: object
          maxProperties: 1000
          description: Names and values are both in base64
          additionalProperties: {type: string, contentEncoding: base64}
        remove: {type: array, maxItems: 1000, items: {type: string}}
        removeBase64: {type: array, maxItems: 1000, items: {type: string, contentEncoding: base64}}
    ChangedElements:
      type: object
      required: [added, removed]
      properties:
        added: {type: integer, format: int64, description: How many did not exist before}
        removed: {type: integer, format: int64, description: How many existed}
    Next:
      type: string
      description: >
        Value for `after`, already encoded; absent only on the last page. A page may have fewer
        entries than its limit. For members and fields, it is never empty
    Count:
      type: object
      required: [count]
      properties:
        count: {type: integer, format: int64}
    Key:
      oneOf:
        - type: string
        - type: object
          additionalProperties: false
          properties:
            key: {type: string}
            keyBase64: {type: string, contentEncoding: base64}
    GetMany:
      type: object
      additionalProperties: false
      required: [keys]
      properties:
        keys:
          type: array
          minItems: 1
          maxItems: 1000
          items: {$ref: '#/components/schemas/Key'}
    Set:
      type: object
      additionalProperties: false
      properties:
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        value: {type: string}
        valueBase64: {type: string, contentEncoding: base64}
        ttl: {type: string}
    Command:
      type: object
      additionalProperties: false
      required: [words]
      properties:
        words:
          description: The name of the command, and then its arguments
          type: array
          minItems: 1
          items:
            oneOf:
              - type: string
              - type: object
                additionalProperties: false
                properties:
                  value: {type: string}
                  valueBase64: {type: string}
    SetMany:
      type: object
      additionalProperties: false
      required: [sets]
      properties:
        sets:
          type: array
          minItems: 1
          maxItems: 1000
          items: {$ref: '#/components/schemas/Set'}
    Batch:
      type: object
      additionalProperties: false
      required: [operations]
      properties:
        conditions:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/Condition'}
        operations:
          type: array
          minItems: 1
          maxItems: 1000
          items: {$ref: '#/components/schemas/Operation'}
    Condition:
      type: object
      additionalProperties: false
      description: A key, and exactly one of exists, revision and holds
      properties:
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        exists: {type: boolean}
        revision:
          type: [integer, string]
          minimum: 0
          pattern: '^\d+$'
          description: A number, or its digits as a string
        holds: {type: string}
        holdsBase64: {type: string, contentEncoding: base64}
    Operation:
      type: object
      additionalProperties: false
      required: [op]
      properties:
        op: {type: string, enum: [set, delete, incr, append]}
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        value: {type: string, description: Only for set and append}
        valueBase64: {type: string, contentEncoding: base64}
        ttl: {type: string, description: Only for set}
        by: {type: integer, format: int64, default: 1, description: Only for incr}
    Results:
      type: object
      required: [results]
      properties:
        results:
          type: array
          items:
            type: object
            properties:
              key: {type: string}
              keyBase64: {type: string, contentEncoding: base64}
              found: {type: boolean, description: Only for a get}
              problem: {type: string, description: 'Why a key that is there has no value: it holds a hash or a set'}
              value: {type: string, description: 'Only for a get, an incr and an append'}
              valueBase64: {type: string, contentEncoding: base64}
              revision: {type: integer, format: int64}
              revisionText: {$ref: '#/components/schemas/RevisionText'}
              ttlMillis: {type: integer, format: int64}
              created: {type: boolean, description: Only for a set}
              existed: {type: boolean, description: Only for a delete}
    Change:
      type: object
      required: [shard, revision, changes]
      properties:
        shard: {type: integer}
        revision: {type: integer, format: int64}
        revisionText: {$ref: '#/components/schemas/RevisionText'}
        changes:
          type: array
          items:
            type: object
            description: A key with its new value; or deleted, which includes expired keys
            properties:
              key: {type: string}
              keyBase64: {type: string, contentEncoding: base64}
              value: {type: string}
              valueBase64: {type: string, contentEncoding: base64}
              deleted: {const: true}
    Gap:
      type: object
      description: The history no longer has the changes from revision `from` until before `to`
      required: [shard, from, to]
      properties:
        shard: {type: integer}
        from: {type: integer, format: int64}
        to: {type: integer, format: int64}
    NodeId:
      type: object
      required: [node, incarnation]
      properties:
        node: {type: string}
        incarnation: {type: string, pattern: '^[0-9a-f]{1,16}$'}
    Peer:
      type: object
      required: [node, incarnation, voter, lag]
      properties:
        node: {type: string}
        incarnation: {type: string}
        voter: {type: boolean}
        lag: {type: [integer, 'null'], description: Number of missing log entries; only the leader knows it}
    Node:
      type: object
      required: [node, incarnation, version, uptimeMillis, ready, readiness, shards]
      properties:
        node: {type: string}
        incarnation: {type: string}
        version: {type: string}
        uptimeMillis: {type: integer, format: int64}
        ready: {type: boolean}
        readiness: {type: string}
        memory:
          type: object
          description: The memory that the data of all shards uses on this node, and its limit, in bytes
          properties:
            used: {type: integer, format: int64}
            limit: {type: integer, format: int64}
        engine: {$ref: '#/components/schemas/EngineUsage'}
        shards:
          type: array
          items:
            type: object
            properties:
              shard: {type: integer}
              keyspace: {type: [string, 'null'], description: Null if the node does not know it yet, or if memdi uses the shard for itself}
              role: {type: string, enum: [unborn, learner, follower, candidate, leader]}
              recall:
                type: string
                enum: [complete, partial, damaged, majority-lost]
                description: >
                  `complete`: the replica has all entries that it has acknowledged. `partial`: after a
                  crash, it may lack some. `damaged`: its log was damaged and is in quarantine until the
                  replica has recovered. `majority-lost`: so many replicas of the shard may lack entries
                  that no leader can be elected without the risk of a loss.
              term: {type: integer, format: int64}
              votedFor:
                oneOf:
                  - $ref: '#/components/schemas/NodeId'
                  - type: 'null'
              leader:
                oneOf:
                  - $ref: '#/components/schemas/NodeId'
                  - type: 'null'
              commitIndex: {type: integer, format: int64}
              appliedIndex: {type: integer, format: int64}
              lastIndex: {type: integer, format: int64}
              keys: {type: integer, format: int64}
              peers:
                type: array
                items: {$ref: '#/components/schemas/Peer'}
    Cluster:
      type: object
      required: [nodes, shards]
      properties:
        nodes:
          type: array
          items:
            type: object
            properties:
              node: {type: string}
              incarnation: {type: string}
              address: {type: string}
              http: {type: [string, 'null']}
              state: {type: string}
              reachable: {type: boolean}
              holdsData: {type: boolean, description: False for a node without data; missing otherwise}
        shards:
          type: array
          items: {$ref: '#/components/schemas/Shard'}
        primary: {type: string, description: The name of the primary; missing while the node knows none}
        warnings:
          type: array
          description: Ports of the answering node that everyone can use, if there are any
          items: {type: string}
    Shard:
      type: object
      required: [shard, leader, term, commitIndex, replicas]
      properties:
        shard: {type: integer}
        keyspace: {type: [string, 'null']}
        leader:
          oneOf:
            - $ref: '#/components/schemas/NodeId'
            - type: 'null'
        term: {type: integer, format: int64}
        commitIndex: {type: integer, format: int64}
        replicas:
          type: array
          items: {$ref: '#/components/schemas/Peer'}
    Keyspaces:
      type: object
      required: [keyspaces]
      properties:
        unused:
          type: array
          description: Keyspaces with data on disk that the configuration lacks or has in memory; missing if there are none
          items:
            type: object
            required: [keyspace, nodes]
            properties:
              keyspace: {type: string}
              nodes: {type: array, items: {type: string}, description: The nodes that have such data}
        keyspaces:
          type: array
          items:
            type: object
            required: [keyspace, firstShard, shards, durability, onMajorityLoss, ack, read]
            properties:
              keyspace: {type: string}
              firstShard: {type: integer, description: The number of the keyspace's first shard}
              shards: {type: integer, description: The number of shards or partitions}
              grow: {type: boolean, description: True if it gets more shards by itself; otherwise missing}
              mode:
                type: string
                enum: [leader, leaderless]
                description: How the nodes agree on the keys
              copies: {type: integer, description: How many nodes have each key of a leaderless keyspace; missing if all have}
              merge:
                type: string
                enum: [last, siblings]
                description: What becomes of values that were written at once; only of leaderless keyspaces
              blind: {type: string, enum: [beside, replace, refuse], description: What a write without a context does; only with siblings}
              keys:
                type: integer
                format: int64
                description: The number of keys of a leaderless keyspace, as this node has them
              bytes: {type: integer, format: int64, description: The size of these keys and their values}
              durability: {type: string, enum: [memory, async, sync]}
              engine: {type: string, description: The storage engine on this node; missing for memory}
              eviction: {type: string, description: "The eviction policy, such as allkeys-lru; missing for noeviction, unless that was set at run time"}
              redeliver: {type: string, enum: ["on", "off"], description: "Missing for a leaderless keyspace"}
              state: {type: string, enum: [frozen, partly-frozen, paused, writes-paused, standby], description: "Missing if it serves all requests, or if no replica answers"}
              onMajorityLoss: {type: string, enum: [wait, continue]}
              ack: {type: string, enum: [one, leader, quorum, disk, all], description: The default for requests}
              read: {type: string, enum: [linearizable, local, one, quorum, all], description: The default for requests}
              quota:
                type: object
                description: The limits of the keyspace; missing if it has none
                properties:
                  bytes: {type: integer, format: int64}
                  keys: {type: integer, format: int64}
                  writesPerSecond: {type: integer, format: int64}
    ReshardingVerdict:
      type: object
      required: [message]
      properties:
        message: {type: string}
        obstacles:
          type: array
          description: What delays the resharding or may disturb clients. A plan also lists the space that each node needs
          items: {type: string}

    Reshardings:
      type: object
      required: [keyspaces]
      properties:
        keyspaces:
          type: array
          items:
            type: object
            required: [keyspace, shards, target, auto, phase, summary, percent, copiedBytes, totalBytes, failures, retiredShards]
            properties:
              keyspace: {type: string}
              shards: {type: integer, description: The shards that serve clients}
              target: {type: integer, description: The number that the keyspace will have}
              auto: {type: boolean, description: Whether it grows by itself}
              phase: {type: string, enum: [idle, waiting, copying, switching, cancelling]}
              summary: {type: string, description: One line for operators}
              percent: {type: integer}
              copiedBytes: {type: integer}
              totalBytes: {type: integer}
              obstacle: {type: string, description: Why the next step or the drop of retired shards waits}
              failures: {type: integer, description: The failed attempts for this target}
              lastFailure: {type: string}
              pauseMillis: {type: integer, description: How long the last switch delayed requests}
              retiredShards: {type: integer, description: Replaced shards that still take space}
              warning: {type: string, description: The space for automatic growth runs out}

    Moves:
      type: object
      required: [moves]
      properties:
        moves:
          type: array
          items:
            type: object
            required: [shard, from, to]
            properties:
              shard: {type: integer}
              keyspace: {type: [string, 'null']}
              from: {type: array, items: {type: string}, description: Nodes that lose their replica}
              to: {type: array, items: {type: string}, description: Nodes that get one}
              lag:
                type: integer
                format: int64
                description: Log entries that the new replica still lacks; missing while it has no data
              why:
                type: string
                description: The reason; copies if a replica was missing, stalled if an earlier move was cancelled
                examples: [operator, copies, drain, zones, full, space, stalled]
              percent: {type: integer, description: How much of its data the new replica has}
              copied:
                type: integer
                format: int64
                description: Bytes of the snapshot that have arrived; missing unless one is sent
              bytes: {type: integer, format: int64, description: The size of what the snapshot holds}
              bytesPerSecond: {type: integer, format: int64, description: The speed of the last seconds}
              waitsFor: {type: string, description: What has to happen next, examples: [the snapshot]}
    Catalog:
      type: object
      required: [answers, message, generation, copies, silent]
      properties:
        answers: {type: boolean, description: Whether it has a leader}
        message: {type: string, description: What to do if it has none}
        generation: {type: integer, description: A rebuilt catalog has a higher number}
        copies:
          type: array
          description: Those of the nodes that answer, the newest first
          items:
            type: object
            required: [node, generation, revision]
            properties:
              node: {type: string}
              generation: {type: integer}
              revision: {type: integer, format: int64, description: 0 if the node has no cached catalog}
        silent:
          type: array
          description: The nodes that did not answer
          items: {type: string}
    Users:
      type: object
      required: [open, users]
      properties:
        open: {type: boolean, description: Whether clients that have not authenticated have any permission at this node}
        users:
          type: array
          items:
            type: object
            required: [name, source, flags, rules]
            properties:
              name: {type: string}
              source: {type: string, enum: [cluster, file]}
              flags: {type: array, items: {type: string, enum: ['on', 'off', nopass]}}
              rules: {type: array, description: 'For keys, channels and commands', items: {type: string}}
    Settings:
      type: object
      required: [settings]
      properties:
        settings:
          type: array
          items:
            type: object
            required: [key, value, differing]
            properties:
              key: {type: string, description: Its full name, examples: [memdi.requests.timeout]}
              value: {type: string}
              differing:
                type: array
                description: The nodes that have another value in force, such as one from their command line
                items:
                  type: object
                  required: [node, value]
                  properties:
                    node: {type: string}
                    value: {type: string}
    Placement:
      type: object
      description: What is unknown is null
      required: [epoch, nodes, shards, balancer]
      properties:
        epoch:
          type: integer
          format: int64
          description: The revision of this node's cached catalog; 0 while it has none
        nodes:
          type: array
          items:
            type: object
            required: [node, zone, state, since, reachable, memory, disk, holds, leads]
            properties:
              node: {type: string}
              zone: {type: [string, 'null'], description: What fails together with the node}
              state: {type: [string, 'null'], description: 'in, draining, restarting (after a planned stop), down or gone'}
              since: {type: [string, 'null'], format: date-time}
              reachable: {type: boolean, description: Whether the node that answers can reach it}
              memory: {$ref: '#/components/schemas/Space'}
              disk: {$ref: '#/components/schemas/Space'}
              holds: {type: integer, description: How many shards have a replica there}
              leads: {type: integer, description: How many shards it leads}
              holdsData: {type: boolean, description: False for a node without data; missing otherwise}
              drained:
                type: boolean
                description: >-
                  Whether nothing more can move away from the node; missing unless it is draining
        shards:
          type: array
          items:
            type: object
            required: [shard, keyspace, seats, members, leader, why, since, keys, bytes]
            properties:
              shard: {type: integer}
              keyspace: {type: [string, 'null']}
              seats:
                type: array
                items: {type: string}
                description: The nodes that should hold the replicas; empty if nothing was decided
              members: {type: array, items: {type: string}, description: The nodes that hold them}
              leader: {type: [string, 'null']}
              why: {type: [string, 'null'], description: 'Why the replica assignment or the leader changed last: as for moves, or another word such as adopted or leaders'}
              since: {type: [string, 'null'], format: date-time}
              keys: {type: [integer, 'null'], format: int64}
              bytes: {type: [integer, 'null'], format: int64, description: The size of keys and values}
        balancer:
          type: [object, 'null']
          required: [node, cause, detail, obstacles]
          properties:
            node: {type: [string, 'null'], description: The node that decides}
            cause: {type: [string, 'null'], description: As in moving or blocked}
            detail: {type: [string, 'null'], description: A sentence for operators}
            obstacles:
              type: array
              items: {type: string}
              description: What should move and can't, a sentence each
    Space:
      type: object
      description: Bytes
      required: [used, capacity]
      properties:
        used: {type: [integer, 'null'], format: int64}
        capacity: {type: [integer, 'null'], format: int64}
    Operations:
      type: object
      required: [operations, next]
      properties:
        operations:
          type: array
          items:
            type: object
            required: [revision, at, node, action, target]
            properties:
              revision:
                type: integer
                format: int64
                description: Its place in the order of all operations
              at: {type: string, format: date-time, description: By the clock of the node that recorded it}
              node: {type: string, description: The node that recorded it}
              user: {type: string, description: The user who gave the command}
              action: {type: string, examples: [join, leave, crash, down, restart, new-primary, remove-node, transfer-leadership]}
              target: {type: string, description: The node or shard that it concerned}
        next: {type: integer, format: int64, description: Where to continue}
    ClusterHealth:
      type: object
      required: [well, summary, problems, affectedKeyspaces, silentNodes]
      properties:
        well: {type: boolean}
        summary: {type: string, description: "For people, and it may change: the worst problem, and what still works"}
        problems:
          type: array
          description: Everything that is wrong, the worst first
          items: {type: string}
        affectedKeyspaces:
          type: array
          description: The keyspaces in which requests can fail
          items: {type: string}
        silentNodes:
          type: array
          description: The members that did not answer within a second, and absent nodes that shards still count on
          items: {type: string}
        primary: {type: string, description: The name of the primary; missing while the node knows none}
        warnings:
          type: array
          description: What an operator should know, although the cluster may be well. Missing if there are none
          items: {type: string}
        reshardings:
          type: array
          description: A line for each unfinished resharding. Missing if there are none
          items: {type: string}
        zoneAtRisk:
          type: boolean
          description: True if the loss of one zone would stop a shard, a partition or the catalog, and otherwise missing. A warning names the zone
        engines:
          type: array
          description: The nodes that answered and have a storage engine. Missing if there are none
          items: {$ref: '#/components/schemas/EngineUsage'}
    EngineUsage:
      type: object
      description: The space that a node's storage engines take, in bytes. Missing if no keyspace has an engine
      required: [node, memory, disk, free, reserve, full, keyspaces]
      properties:
        node: {type: string}
        memory: {type: integer, format: int64, description: Caches and buffers}
        disk: {type: integer, format: int64, description: All stores}
        free: {type: integer, format: int64, description: The free space of the disk}
        reserve: {type: integer, format: int64, description: The space that must stay free}
        full: {type: boolean, description: Whether the disk has only its reserve left}
        keyspaces:
          type: array
          items:
            type: object
            required: [keyspace, engine, disk]
            properties:
              keyspace: {type: string}
              engine: {type: string}
              disk: {type: integer, format: int64, description: The stores of the keyspace on this node}
    Accounts:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [node, data, children]
            properties:
              node: {type: string}
              data: {$ref: '#/components/schemas/UsedOf'}
              children:
                type: array
                description: The other uses of the heap
                items:
                  type: object
                  required: [child, used, limit, waits, refusals]
                  properties:
                    child: {type: string, description: 'The name, such as replies'}
                    used: {type: integer, format: int64, description: The bytes in use}
                    limit: {type: integer, format: int64, description: The bytes that the child may hold now}
                    waits: {type: integer, format: int64, description: How often work has waited for this memory since the node started}
                    refusals: {type: integer, format: int64, description: 'How often work was refused, dropped or disconnected for lack of this memory'}
    Load:
      type: object
      required: [nodes]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [node, seconds, requestsPerSecond, latencyMillis, processors, heap, memory, disk, leads]
            properties:
              node: {type: string}
              seconds: {type: number, description: How long ago the last question was}
              requestsPerSecond: {type: number, description: "Requests of clients with any protocol, without HTTP for monitoring and the console"}
              latencyMillis:
                type: object
                description: How long requests took for which the node had to ask a shard's leader
                properties:
                  median: {type: [number, 'null']}
                  p99: {type: [number, 'null']}
              processors: {type: number, description: How many processors the node's process kept busy}
              heap: {$ref: '#/components/schemas/UsedOf'}
              memory: {$ref: '#/components/schemas/UsedOf'}
              disk: {type: integer, format: int64, description: About how many bytes its logs and snapshots take}
              leads:
                type: array
                description: The shards that the node leads
                items:
                  type: object
                  required: [shard, keys, bytes]
                  properties:
                    shard: {type: integer}
                    keys: {type: integer, format: int64}
                    bytes: {type: integer, format: int64}
    Rights:
      type: object
      required: [user, roles, cluster, keyspaces, channels]
      properties:
        user: {type: [string, 'null'], description: Null if the client has not authenticated}
        roles: {type: array, items: {type: string}}
        cluster: {type: array, items: {type: string, enum: [status, operate, manage]}}
        keyspaces:
          type: array
          description: The keyspaces of which the client may read or write something
          items:
            type: object
            required: [keyspace, read, write]
            properties:
              keyspace: {type: string}
              read: {$ref: '#/components/schemas/Beginnings'}
              write: {$ref: '#/components/schemas/Beginnings'}
        channels:
          type: object
          required: [publish, subscribe]
          properties:
            publish: {$ref: '#/components/schemas/Beginnings'}
            subscribe: {$ref: '#/components/schemas/Beginnings'}
    Beginnings:
      type: array
      description: What the names begin with that the permission applies to; an empty text means all names
      items: {type: string}
    UsedOf:
      type: object
      required: [used, limit]
      properties:
        used: {type: integer, format: int64}
        limit: {type: integer, format: int64}
    Losses:
      type: object
      required: [nodes, silent]
      properties:
        nodes:
          type: array
          items:
            type: object
            required: [node, incarnation, lost, dropped, writes]
            properties:
              node: {type: string}
              incarnation: {type: string}
              lost:
                type: integer
                format: int64
                description: The number of writes that the node's replicas have judged lost since its process started
              dropped:
                type: integer
                format: int64
                description: The number of writes that are missing from the list, because there were too many
              writes:
                type: array
                items: {$ref: '#/components/schemas/Loss'}
        silent:
          type: array
          description: Nodes that did not answer
          items: {$ref: '#/components/schemas/NodeId'}
    Loss:
      type: object
      required: [shard, revision, state, removedAt, why]
      properties:
        shard: {type: integer}
        keyspace: {type: [string, 'null'], description: Null if the node that received the request does not know it yet, or if memdi uses the shard for itself}
        key: {type: string}
        keyBase64: {type: string, description: Replaces key if the key is not UTF-8}
        revision:
          type: integer
          format: int64
          description: The revision of the write in the log that it was removed from
        revisionText: {$ref: '#/components/schemas/RevisionText'}
        state:
          type: string
          enum: [lost, undecided]
          description: undecided means that the write may have been executed at another revision, or may still be
        removedAt: {type: string, format: date-time, description: By the wall clock of the node}
        why: {type: string}
    Health:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [live, ready, serving, stoppable]}
