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
