package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files for Kubernetes, Docker, systemd and Prometheus, as their validators see them. */
@Tag("full")
@Tag("tools")
class DeploymentFilesTest {
    private static final String NPM =
            "cp \"$DEPLOY\"/../testing/cluster-tests/validators/* .; npm ci --silent --no-audit --no-fund --ignore-scripts --prefer-offline";

    private static final String WITH_DRIVER =
            "helm template metroon \"$DEPLOY/helm/metroon\" -n files --kube-version 1.31.0 --set csi.enabled=true --set ";

    @AutoClose
    private final Program shell = new Program("validators");

    private String run(String commands) throws Exception {
        Map<String, String> deploy =
                Map.of("DEPLOY", DocumentsTest.CHECKOUT.resolve("deploy").toString());
        return shell.ended(shell.start(deploy, "bash", "-o", "pipefail", "-euc", commands), 3);
    }

    @Test
    void theChart_passesLint_andMakesValidObjects() throws Exception {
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
        assertThat(run(template + "hookSeconds=7000")).contains("activeDeadlineSeconds: 7000\n");
        String secrets = "'extraVolumes[0].name=s3,extraVolumes[0].secret.secretName=s3,extraVolumeMounts[0].name=s3,"
                + "extraVolumeMounts[0].mountPath=/etc/s3,envFrom[0].secretRef.name=keys'";
        assertThat(run(template + secrets + " | tee objects | node schemas.mjs; cat objects"))
                .contains("secretName: s3", "mountPath: /etc/s3", "name: keys")
                .doesNotContain("subPathExpr:");
        for (String wrong : List.of("nodes=three", "nodes=0", "nodez=5", "storage.sise=1Gi", "resources.limit.cpu=1")) {
            assertThat(run("! " + template + wrong)).contains("values don't meet");
        }
        for (String usual : List.of(
                "imagePullSecrets[0].name",
                "nodeSelector.disk",
                "tolerations[0].key",
                "priorityClassName",
                "podAnnotations.a",
                "podLabels.a",
                "service.annotations.a",
                "ingress.enabled=true,ingress.host",
                "serviceMonitor.enabled=true,serviceMonitor.labels.a")) {
            assertThat(run(template + "'" + usual + "=marker'")).as(usual).contains("marker");
        }
        assertThat(run(template + "nodes=5,start=add | grep checksum/"))
                .as("no pod restarts")
                .isEqualTo(run(template + "nodes=3 | grep checksum/"));
        assertThat(run(template + "csi.enabled=true | grep checksum/"))
                .isEqualTo(run(template + "nodes=3 | grep checksum/"));
        assertThat(run(template + "csi.enabled=true --api-versions snapshot.storage.k8s.io/v1"))
                .contains("csi-snapshotter:", "VolumeSnapshotClass");
        String outside = template + "csi.enabled=true,csi.endpoints=https://a:8420";
        assertThat(run("! " + outside)).contains("csi.endpoints needs");
        assertThat(run(outside + ",csi.existingSecret=login | node schemas.mjs").lines())
                .contains("CSIDriver", "StorageClass", "DaemonSet", "Deployment")
                .doesNotContain("StatefulSet", "Service");
        // What "helm upgrade --reuse-values" leaves of a release of version 0.1.0.
        run("""
        echo '{image: {repository: m, pullPolicy: Always}, nodes: 3, start: init, s3: {port: 0}, storage: {size: 1Gi},
            javaOptions: "", resources: {}}' >chart/values.yaml
        """);
        assertThat(run(template + "nodes=3 | tee objects | node schemas.mjs; cat objects"))
                .contains("fsGroup: 10001", "requiredDuringScheduling");
        assertThat(run(template + "csi.enabled=true | tee objects | node schemas.mjs; cat objects"))
                .contains("StorageClass", "csi-provisioner:", "/var/lib/kubelet/plugins/csi.metroon.io");
    }

    @Test
    void theChart_refusesValuesThatWouldDoHarmOrNothing() throws Exception {
        Program.require("helm");
        String isDefault = "csi.storageClass.annotations.storageclass\\.kubernetes\\.io/is-default-class=true";
        String disk = "storage.disks[0].name=a,storage.disks[0].size=1Gi";
        for (Map.Entry<String, String> wrong : Map.of(
                        "storage.className=metroon",
                        "own driver",
                        isDefault,
                        "own driver",
                        disk + ",storage.disks[0].className=metroon",
                        "own driver",
                        disk + ",storage.className=fast," + isDefault,
                        "own driver",
                        disk + "," + disk.replace('0', '1'),
                        "twice",
                        "learners={4}",
                        "but nodes is 3",
                        "learners={1,2,3}",
                        "none would vote",
                        "env.METROON_NODE=1",
                        "follows from nodes")
                .entrySet()) {
            assertThat(run("! " + WITH_DRIVER + "'" + wrong.getKey() + "'")).contains(wrong.getValue());
        }
        run(WITH_DRIVER + "'storage.className=fast," + isDefault + "'");
    }

    @Test
    void theChart_isCompleteWhenItIsOnlyRendered() throws Exception {
        Program.require("helm");
        String render = WITH_DRIVER
                + "csi.sidecars.snapshotter=snap:1,podAnnotations.mesh=off,ingress.enabled=true,ingress.host=a,serviceMonitor.enabled=true";
        String all = run(render);
        assertThat(all).isEqualTo(run(render)).contains("snap:1", "Prune=false", "Replace=true", "cluster/cluster");
        List<String> objects = List.of(all.split("(?m)^---$", -1));
        assertThat(objects)
                .filteredOn(object -> object.matches("(?s).*\nkind: (?!Cluster|CSIDriver|\\w+Class).*"))
                .hasSizeGreaterThan(20)
                .allSatisfy(
                        object -> assertThat(object).containsPattern("\nmetadata:(\n.*\n)?.* namespace: \"files\""));
        assertThat(objects)
                .filteredOn(object -> object.contains("\nkind: Job"))
                .hasSize(3)
                .allMatch(job -> job.contains("\"mesh\""));
        assertThat(objects)
                .filteredOn(object -> object.contains("- csi\n"))
                .hasSize(3)
                .noneMatch(driver -> driver.contains("metroon-login"));
    }

    @Test
    void theHook_mayListVolumesOnlyIfADriverIsOrWasInstalled() throws Exception {
        Program.require("helm");
        String render = "helm template metroon found --kube-version 1.31.0 -s templates/hook.yaml";
        assertThat(run("cp -r \"$DEPLOY/helm/metroon\" found; " + render)).doesNotContain("ClusterRole");
        // As if the lookup had found the driver.
        assertThat(run("sed -i 's/(lookup /(list /' found/templates/hook.yaml; " + render))
                .contains("ClusterRoleBinding");
    }

    @Test
    void theSidecarOfTheChart_followsASecretThatKubernetesReplaces() throws Exception {
        run("""
            mkdir -p secrets/first/node-1 secrets/second/node-1 own
            echo old >secrets/first/node-1/node.crt; echo new >secrets/second/node-1/node.crt
            ln -s first secrets/..data; ln -s ..data/node-1 secrets/node-1
            timeout 100 sh -c "$(sed 's/sleep 10/sleep 0.1/' "$DEPLOY/helm/metroon/files/copy-settings.sh")" copy secrets 1 own &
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
        assertThat(run("sed 's/--from=build [^ ]*/./' \"$DEPLOY/../Dockerfile\""))
                .endsWith(run("sed 1d \"$DEPLOY/container/Dockerfile\""));
        assertThat(run("docker-compose -f \"$DEPLOY/../compose.yaml\" config --services")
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
