package raft.shell.test;

import raft.harness.support.files.SecretVariables;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The manifest of a Kubernetes job that runs a {@link ShardJob}, and what the user must add to it.
 *
 * @param inPod the arguments of {@code ./raft} in each pod
 */
record KubernetesManifest(ShardJob job, String image, List<String> inPod) {
    String text() throws IOException {
        String secrets =
                job.secrets().stream().map(this::mapping).collect(Collectors.joining("\n"));
        return new JobTemplate("kubernetes.yml")
                .withPart("secrets", !job.secrets().isEmpty())
                .with("COMMAND", job.command())
                .with("OPTIONS", job.arguments())
                .with("NAME", job.command())
                .with("SHARDS", Integer.toString(job.shardCount()))
                .with("IMAGE", image)
                .with("ARGUMENTS", json(SecretVariables.withoutValues(inPod)))
                .with("CREATE_SECRET", createSecret())
                .with("SECRETS", secrets)
                .text();
    }

    private static String json(Object value) {
        return JsonMapper.shared().writeValueAsString(value);
    }

    private String secretName() {
        return "raft-" + job.command();
    }

    /** Returns a name that is valid as a key of a Secret and as a variable of the shell. */
    private static String key(String variable) {
        return variable.replaceAll("\\W|^(?=\\d)", "_");
    }

    private String mapping(String variable) {
        return """
        - name: %s
          valueFrom:
            secretKeyRef:
              name: %s
              key: %s\
        """
                .formatted(json(variable), secretName(), json(key(variable)));
    }

    /** The command fails if a variable is missing, and does not create an empty secret. */
    private String createSecret() {
        return "kubectl create secret generic "
                + secretName()
                + job.secrets().stream()
                        .map(variable ->
                                " --from-literal=%1$s=\"${%1$s:?}\"".formatted(key(variable)))
                        .collect(Collectors.joining());
    }

    /** Returns what the user must do before the job can run, one sentence each. */
    List<String> advice() {
        List<String> advice = new ArrayList<>();
        if (!job.secrets().isEmpty()) {
            advice.add("create the job's secret: " + createSecret());
        }
        for (String variable : job.variables()) {
            if (!ShardJob.isSecret(variable)) {
                advice.add(
                        "set " + variable + " under env: in the manifest, if the image lacks it");
            }
        }
        return advice;
    }
}
