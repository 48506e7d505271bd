procfile: Procfile
ports: 27001-27003
client: sample:sentinel
rollout: policy.yml
