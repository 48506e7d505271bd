# Publishes deploy/Containerfile for each tag of a release. This workflow has never run.
name: Image

on:
  push:
    tags: ["v*"]

permissions:
  contents: read
  packages: write

env:
  # kubectl supports servers within one minor version of its own.
  KUBECTL: v1.34.3
  # Set this variable in the repository. A registry other than GitHub's own also needs the secret REGISTRY_TOKEN.
  REGISTRY: ${{ vars.REGISTRY }}

jobs:
  image:
    if: vars.REGISTRY
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: docker/setup-qemu-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ env.REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ secrets.REGISTRY_TOKEN || secrets.GITHUB_TOKEN }}
      - run: npm ci --ignore-scripts && mkdir image && npm pack --pack-destination image
      - name: Build, try and push each platform
        run: |
          image=$REGISTRY/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            url=https://dl.k8s.io/release/$KUBECTL/bin/linux/$arch/kubectl
            curl --fail --silent --show-error --location --output image/kubectl "$url"
            echo "$(curl --fail --silent --show-error --location "$url.sha256")  image/kubectl" | sha256sum --check
            docker build --pull --provenance=false --platform "linux/$arch" --file deploy/Containerfile --tag "$image-$arch" image
            docker run --rm --platform "linux/$arch" "$image-$arch" plan capacity sample:cluster
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
