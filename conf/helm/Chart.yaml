apiVersion: v2
name: memdi
description: A replicated key-value store that speaks the Redis protocol
type: application
version: 0.7.0
# The first release in which ValidatingAdmissionPolicy is stable.
kubeVersion: ">=1.30.0-0"
