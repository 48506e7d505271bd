# Three instances of PostgreSQL under the operator CloudNativePG. In this folder, with Docker and the programs of Kubernetes
# (docs/reference/containers.md):
#
#   npm install pg
#   curl -fLo operator.yaml https://raw.githubusercontent.com/cloudnative-pg/cloudnative-pg/release-1.30/releases/cnpg-1.30.0.yaml
#   operator=$(awk '$1 == "image:" && $2 { print $2 }' operator.yaml)
#   postgres=${operator%/*}/postgresql:15
#   docker pull $operator && docker save -o operator.tar $operator
#   docker pull $postgres && docker save -o postgres.tar $postgres
#   orrery check --api --manifests operator.yaml --manifests db.yaml --image $operator=operator.tar \
#     --image postgres:15=postgres.tar --service db-rw --ports 5432 --client client.mjs
#
# This was tested with images built from the operator's source and Debian's PostgreSQL 15, and not with the published ones.
# Without postgresql.synchronous, a failover may lose writes.

# The operator would draw a password, which the client could not know.
apiVersion: v1
kind: Secret
metadata: { name: db-login, namespace: default }
type: kubernetes.io/basic-auth
stringData: { username: app, password: notes-password }
---
# The operator makes the Services db-rw, db-ro and db-r. The client needs db-rw, port 5432.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: { name: db, namespace: default }
spec:
  instances: 3
  imageName: postgres:15
  storage: { size: 1Gi }
  bootstrap:
    initdb:
      database: app
      owner: app
      secret: { name: db-login }
  postgresql:
    # Without this, a failover may lose writes that no standby has received.
    synchronous: { method: any, number: 1 }
