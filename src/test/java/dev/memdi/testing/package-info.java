/** Support for all tests: the profile of the build, waiting, and the rules of a test run. */
@org.jspecify.annotations.NullMarked
package dev.memdi.testing;
