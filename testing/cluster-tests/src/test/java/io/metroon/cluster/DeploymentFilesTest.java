package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files for Kubernetes, Docker, systemd and Prometheus, as their validators see them. */
@Tag("full")
class DeploymentFilesTest {
    private static final String NPM =
            "cp \"$DEPLOY\"/../testing/cluster-tests/validators/* .; npm ci --silent --no-audit --no-fund --ignore-scripts --prefer-offline";

    @AutoClose
    private final Program shell = new Program("validators");

    private String run(String commands) throws Exception {
        Map<String, String> deploy =
                Map.of("DEPLOY", DocumentsTest.CHECKOUT.resolve("deploy").toString());
        return shell.ended(shell.start(deploy, "bash", "-o", "pipefail", "-euc", commands), 3);
    }

    @Test
    void theChart_passesLint_andMakesValidObjects_forEachWayToStart() throws Exception {
        Program.require("helm", "npm", "node");
        run(NPM + "; cp -r \"$DEPLOY/helm/metroon\" chart; helm lint --strict chart");
        String template = "helm template metroon chart --kube-version 1.31.0 --set ";
        for (String values : new String[] {
            "start=init,s3.port=9000",
            "start=replace,env.METROON_DISK_HEADROOM_MIB=1024",
            "start=add,nodes=4,storage.className=fast"
        }) {
            assertThat(run(template + values + " | node schemas.mjs").lines())
                    .contains("StatefulSet", "Service", "PodDisruptionBudget");
        }
        String secrets = "'extraVolumes[0].name=s3,extraVolumes[0].secret.secretName=s3,extraVolumeMounts[0].name=s3,"
                + "extraVolumeMounts[0].mountPath=/etc/s3,envFrom[0].secretRef.name=keys'";
        assertThat(run(template + secrets + " | tee objects | node schemas.mjs; cat objects"))
                .contains("secretName: s3", "mountPath: /etc/s3", "name: keys")
                .doesNotContain("subPathExpr:");
        assertThat(run("! " + template + "nodes=three | node schemas.mjs")).contains("replicas must be integer");
    }

    @Test
    void theSidecarOfTheChart_followsASecretThatKubernetesReplaces() throws Exception {
        run("""
            mkdir -p secrets/first/node-1 secrets/second/node-1 own
            echo old >secrets/first/node-1/node.crt; echo new >secrets/second/node-1/node.crt
            ln -s first secrets/..data; ln -s ..data/node-1 secrets/node-1
            timeout 100 sh -c "$(sed 's/sleep 10/sleep 0.1/' "$DEPLOY/helm/metroon/files/copy-settings.sh")" copy secrets/node-1 own &
            await() { timeout 60 sh -c "until grep -qs $1 own/node.crt && test -e own/.copied; do sleep 0.1; done"; }
            await old
            ln -s second secrets/next; mv -T secrets/next secrets/..data
            await new
            kill $!
            """);
    }

    @Test
    void theContainerFile_andTheComposeFile_areValid() throws Exception {
        Program.require("docker-compose", "npm", "node");
        run(NPM);
        assertThat(run("node_modules/.bin/dockerfile-utils lint \"$DEPLOY/container/Dockerfile\""))
                .isBlank();
        assertThat(run("docker-compose -f \"$DEPLOY/container/compose.yaml\" config --services")
                        .lines())
                .contains("files-1", "files-2", "files-3");
    }

    @Test
    void theUnit_isValid_andItsExposureIsAtMostTwoOfTen() throws Exception {
        Program.require("systemd-analyze");
        // The command of a unit must exist.
        run("sed s,/usr/bin/metroon,/bin/true, \"$DEPLOY/distribution/debian/metroon.service\" >metroon.service");
        assertThat(run("systemd-analyze verify ./metroon.service")).doesNotContain("metroon.service");
        run("systemd-analyze security --offline=true --threshold=20 ./metroon.service");
    }

    @Test
    void theAlerts_fireAsTheirTestsSay() throws Exception {
        Program.require("promtool");
        run("cd \"$DEPLOY/monitoring\"; promtool check rules alerts.yml; promtool test rules alerts.test.yml");
    }
}
