package dev.memdi.api;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Marks what is public only for memdi's own packages. Applications should not use it. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
public @interface Internal {}
