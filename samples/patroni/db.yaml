# Three pods of PostgreSQL. Patroni elects the primary through the API of Kubernetes, and points the Service db at it.
# In this folder, with Docker and the programs of Kubernetes (docs/reference/containers.md):
#
#   npm install pg && docker build -t patroni:1 . && docker save -o patroni.tar patroni:1
#   orrery check --manifests db.yaml --image patroni:1=patroni.tar --client client.mjs --require outage=10s --seeds 2
#
# The settings under bootstrap.dcs decide how long writes fail:
# - A drained primary gives up its lock at SIGTERM, and a standby takes it at once.
# - With synchronous_mode, only a synchronous standby is promoted, and the primary chooses one every loop_wait. Without that
#   mode, a failover may lose writes, which fails the check.
# - The lock of a lost primary must expire. Its ttl must be at least loop_wait plus twice retry_timeout.
# - While the API is down, the primary steps down, unless failsafe_mode is true and it reaches all members.
apiVersion: v1
kind: ConfigMap
metadata: { name: patroni }
data:
  patroni.yml: |
    scope: db
    kubernetes:
      use_endpoints: true
      labels: { app: patroni }
      ports: [{ name: postgresql, port: 5432 }]
    restapi: { listen: "0.0.0.0:8008" }
    bootstrap:
      dcs:
        ttl: 30
        loop_wait: 3
        retry_timeout: 10
        synchronous_mode: true
        failsafe_mode: false
        postgresql: { use_pg_rewind: true, parameters: { shared_buffers: 16MB } }
      initdb: [data-checksums, { encoding: UTF8 }, { locale: C }]
    postgresql:
      listen: "0.0.0.0:5432"
      bin_dir: /usr/lib/postgresql/15/bin
      data_dir: /data/pg
      pgpass: /tmp/pgpass
      parameters: { unix_socket_directories: /tmp }
      basebackup: { checkpoint: fast }
      pg_hba: [local all all trust, host all all all password, host replication all all password]
      authentication:
        superuser: { username: postgres, password: postgres }
        replication: { username: standby, password: standby }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 3
  serviceName: db-config
  selector: { matchLabels: { app: patroni } }
  template:
    metadata: { labels: { app: patroni, cluster-name: db } }
    spec:
      serviceAccountName: patroni
      securityContext: { runAsUser: 65534, fsGroup: 65534, fsGroupChangePolicy: OnRootMismatch }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: patroni } } }
      containers:
        - name: patroni
          image: patroni:1
          command: [/usr/bin/patroni, /etc/patroni/patroni.yml]
          env:
            - { name: PATRONI_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: PATRONI_KUBERNETES_POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):8008" }
            - { name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):5432" }
          readinessProbe: { httpGet: { path: /readiness, port: 8008 }, periodSeconds: 3 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/patroni }
      volumes:
        - { name: config, configMap: { name: patroni } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: local-path, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: db, labels: { app: patroni, cluster-name: db } }
spec: { ports: [{ name: postgresql, port: 5432 }] }
---
apiVersion: v1
kind: Service
metadata: { name: db-config, labels: { app: patroni, cluster-name: db } }
spec: { clusterIP: None }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: db }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: patroni } } }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - { apiGroups: [""], resources: [endpoints], verbs: [create, get, list, patch, update, watch] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, patch, update, watch] }
  - { apiGroups: [""], resources: [services], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
