# Stands in for the official base image of Pulumi. It also has the Kubernetes plugin, in the home
# that deploy/Containerfile uses, so that the build downloads none.
ARG PYTHON_IMAGE
FROM ${PYTHON_IMAGE}
COPY bin /pulumi/bin
COPY plugins /opt/pulumi/home/plugins
ENV PATH=/pulumi/bin:$PATH
