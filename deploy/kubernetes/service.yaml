# The update service, with the account of rbac.yaml. Check the places that are marked with EDIT.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orrery
  namespace: orrery
data:
  # The service reads this only when it starts.
  policy.yaml: |
    reboot:
      drain:
        delete_emptydir_data: true # EDIT: with false, a pod with an emptyDir keeps its data, and its node gets no reboot.
        force: false # With true, pods without a controller are evicted too, and nothing replaces them.
      # days: [Sat, Sun]
      # window_start: "02:00"
      # window_length: 4h
      # timezone: Europe/Berlin
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: orrery
  namespace: orrery
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 5Gi # The log takes up to 2 GB. Add room for payloads.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orrery
  namespace: orrery
spec:
  # A folder has one writer.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: orrery }
  template:
    metadata:
      labels: { app.kubernetes.io/name: orrery }
    spec:
      serviceAccountName: orrery
      # Otherwise a pod that it evicts can preempt it, and nobody ends the drain.
      priorityClassName: system-cluster-critical # EDIT: some clusters, such as GKE, need a ResourceQuota for this class.
      # Only the service lifts the cordon of its node, and its volume may be usable nowhere else.
      tolerations:
        - { key: node.kubernetes.io/unschedulable, operator: Exists, effect: NoSchedule }
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: orrery
          image: localhost/orrery # EDIT: the name under which you pushed the image.
          args:
            - update-service
            - --data=/var/lib/orrery
            - --listen=0.0.0.0:8000
            - --service-account
            - --drain-policy=/etc/orrery/policy.yaml
            - --keep-pod=$(POD_UID)
          env:
            - name: POD_UID
              valueFrom:
                fieldRef: { fieldPath: metadata.uid }
          ports:
            - { name: http, containerPort: 8000 }
          # There is no liveness probe: /health fails on a full disk, which no restart mends.
          readinessProbe:
            httpGet: { path: /health, port: http }
            timeoutSeconds: 10
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/orrery }
            - { name: policy, mountPath: /etc/orrery, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: orrery }
        - name: policy
          configMap: { name: orrery }
        - name: tmp
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: orrery
  namespace: orrery
spec:
  selector: { app.kubernetes.io/name: orrery }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# FleetLock has no authentication, so pods must not reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orrery
  namespace: orrery
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: orrery }
  policyTypes: [Ingress]
  ingress:
    - from:
        - ipBlock: { cidr: 192.0.2.0/24 } # EDIT: the addresses from which your nodes reach pods.
      ports:
        - { port: http }
