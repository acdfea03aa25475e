/** The Java client of memdi. What is not exported may change at any time. */
module dev.memdi.client {
  requires static cache.api; // so it can't say that it provides JCache: name the class to Caching
  requires static java.management;
  requires static spring.beans;
  requires static spring.context;
  requires static spring.core;

  exports dev.memdi;
  exports dev.memdi.api;
  exports dev.memdi.jcache;
}
