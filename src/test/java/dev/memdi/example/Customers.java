package dev.memdi.example;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.memdi.Codec;
import dev.memdi.KeyValues;
import dev.memdi.TypedMap;

/** Keeps each customer as JSON, under a key such as customer:ada. */
final class Customers {
  record Customer(String email, int points) {}

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Codec<Customer> CODEC =
      new Codec<>(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, Customer.class));

  private final TypedMap<Customer> customers;

  Customers(KeyValues store) {
    this.customers = store.map("customer:", CODEC);
  }

  /** Returns false if the name is taken. */
  boolean register(String name, String email) {
    return customers.putIfAbsent(name, new Customer(email, 0)) == null;
  }

  /** Loses no points, however many servers do this at once. */
  void reward(String name, int points) {
    customers.computeIfPresent(
        name, (key, old) -> new Customer(old.email(), old.points() + points));
  }
}
