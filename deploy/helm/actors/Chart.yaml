apiVersion: v2
name: actors
description: Locks, leaders, entities, sagas and events on Microsoft Orleans
type: application
version: 0.9.0
appVersion: 0.9.0
# The sleep action of preStop needs 1.30.
kubeVersion: ">=1.30.0-0"
