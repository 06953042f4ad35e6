# Stack of the Pulumi Kubernetes Operator, with the fields that deploy/overlays/pulumi-operator uses.
# Written for tests from the list of its fields; the operator ships its own, which has more.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: stacks.pulumi.com
spec:
  group: pulumi.com
  scope: Namespaced
  names: {kind: Stack, listKind: StackList, plural: stacks, singular: stack}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              required: [stack]
              properties:
                stack: {type: string}
                serviceAccountName: {type: string}
                projectRepo: {type: string}
                branch: {type: string}
                commit: {type: string}
                repoDir: {type: string}
                shallow: {type: boolean}
                backend: {type: string}
                envRefs:
                  type: object
                  additionalProperties:
                    type: object
                    required: [type]
                    properties:
                      type: {type: string, enum: [Env, FS, Secret, Literal]}
                      env:
                        type: object
                        required: [name]
                        properties:
                          name: {type: string}
                      secret:
                        type: object
                        required: [key, name]
                        properties:
                          name: {type: string}
                          key: {type: string}
                      literal:
                        type: object
                        required: [value]
                        properties:
                          value: {type: string}
                continueResyncOnCommitMatch: {type: boolean}
                resyncFrequencySeconds: {type: integer, format: int64}
                retryMaxBackoffDurationSeconds: {type: integer, format: int64}
                refresh: {type: boolean}
                runProgram: {type: boolean}
                destroyOnFinalize: {type: boolean}
                workspaceTemplate:
                  type: object
                  properties:
                    spec:
                      type: object
                      properties:
                        image: {type: string}
                        podTemplate:
                          type: object
                          properties:
                            metadata:
                              type: object
                              properties:
                                labels:
                                  type: object
                                  additionalProperties: {type: string}
                                annotations:
                                  type: object
                                  additionalProperties: {type: string}
                            spec:
                              # A PodSpec: the operator merges it into its own.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
