# Asks every minute whether each node can be drained now. It only lists objects, and reads no Secret.
# The namespace orrery must exist. Check the places that are marked with EDIT.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: orrery-gate
  namespace: orrery
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: orrery-gate
# The gate stays shut if it may not list pods, budgets, workloads, webhooks, storage or controllers. Kinds that the cluster lacks do no harm.
rules:
  - apiGroups: [""]
    resources:
      - limitranges
      - namespaces
      - nodes
      - persistentvolumeclaims
      - persistentvolumes
      - pods
      - replicationcontrollers
      - resourcequotas
      - services
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cluster-autoscaler-status, default-controller-env]
    verbs: [list]
  - { apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list] }
  - { apiGroups: [apps], resources: [daemonsets, deployments, replicasets, statefulsets], verbs: [list] }
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
    verbs: [list]
  - { apiGroups: [scheduling.k8s.io], resources: [priorityclasses], verbs: [list] }
  - { apiGroups: [storage.k8s.io], resources: [csinodes], verbs: [list] }
  - { apiGroups: [metrics.k8s.io], resources: [nodes, pods], verbs: [list] }
  - { apiGroups: [karpenter.sh], resources: [nodepools], verbs: [list] }
  - { apiGroups: [kubevirt.io], resources: [virtualmachineinstances], verbs: [list] }
  - { apiGroups: [longhorn.io], resources: [replicas, volumes], verbs: [list] }
  - { apiGroups: [longhorn.io], resources: [settings], resourceNames: [node-drain-policy], verbs: [list] }
  # The controllers whose flags the gate takes.
  - { apiGroups: [tuppr.home-operations.com], resources: [kubernetesupgrades, talosupgrades], verbs: [list] }
  - { apiGroups: [upgrade.cattle.io], resources: [plans], verbs: [list] }
  - { apiGroups: [machineconfiguration.openshift.io], resources: [machineconfigpools], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: orrery-gate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: orrery-gate
subjects:
  - kind: ServiceAccount
    name: orrery-gate
    namespace: orrery
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: orrery-gate
  namespace: orrery
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    spec:
      # A shut gate exits with 1, or with 3 if it cannot tell. That is an answer, and the next Job asks again.
      backoffLimit: 0
      activeDeadlineSeconds: 600
      template:
        metadata:
          labels: { app.kubernetes.io/name: orrery-gate }
        spec:
          serviceAccountName: orrery-gate
          restartPolicy: Never
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: gate
              image: localhost/orrery # EDIT: the name under which you pushed the image.
              args: [plan, drain, --gate, --service-account]
              # `kubectl describe pod` then shows the end of the answer.
              terminationMessagePolicy: FallbackToLogsOnError
              resources:
                requests: { cpu: 100m, memory: 256Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: tmp
              emptyDir: {}
