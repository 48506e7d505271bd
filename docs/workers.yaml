# Workers for `orrery check --queue`. finding-bugs.md explains how to use it.
apiVersion: v1
kind: Secret
metadata:
  name: orrery-queue
stringData:
  url: postgres://orrery:PASSWORD@postgres.example.com/orrery
---
apiVersion: batch/v1
kind: Job
metadata:
  name: orrery-workers
spec:
  # The number of pods. They end by themselves when there is no work.
  parallelism: 10
  backoffLimit: 10
  ttlSecondsAfterFinished: 3600
  podFailurePolicy:
    rules:
      # A drained node is no failure: other workers take over.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
      # The image has another version of Orrery than the check command.
      - action: FailJob
        onExitCodes:
          operator: In
          values: [3]
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: worker
          image: registry.example.com/orrery
          # As many threads as the pod has CPUs.
          args: [worker, --workers, "2", --until-idle, 5m]
          env:
            - name: ORRERY_QUEUE
              valueFrom:
                secretKeyRef:
                  name: orrery-queue
                  key: url
          resources:
            requests:
              cpu: "2"
              memory: 1Gi
            limits:
              memory: 2Gi
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
