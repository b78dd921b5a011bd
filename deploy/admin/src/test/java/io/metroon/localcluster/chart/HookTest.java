package io.metroon.localcluster.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the hook decides, in states that a real cluster takes minutes to reach. Each test begins with three running nodes. */
@Tag("full")
@Tag("csi")
class HookTest implements Nodes {
    private static final String DRIVER = "enabled: true";

    @AutoClose
    private final ApiServer server = new ApiServer();

    private final Kubernetes api;
    private final Map<Integer, Boolean> members = new TreeMap<>();
    private final List<String> disks = new ArrayList<>();
    private int shrinks;

    HookTest(@TempDir Path account) throws Exception {
        api = server.client(account);
        passes("");
        run(3, "");
    }

    private void requireQuorum() throws IOException {
        if (server.all("pods").isEmpty()) {
            throw new IOException("no quorum");
        }
    }

    @Override
    public Map<Integer, Boolean> learners() throws IOException {
        requireQuorum();
        return members;
    }

    @Override
    public List<String> disksInUse() throws IOException {
        requireQuorum();
        return disks;
    }

    @Override
    public void shrink() throws IOException {
        requireQuorum();
        shrinks++;
    }

    private void run(int nodes, String disk) throws IOException {
        server.put(
                "statefulsets/m",
                "metadata: {annotations: {checksum/template: same, storage: small}}, spec: {replicas: " + nodes + "}");
        String volume = disk.isEmpty() ? "data" : "disk-" + disk;
        for (int node = 1; node <= nodes; node++) {
            server.put(
                    "pods/m-" + node,
                    "spec: {containers: [{readinessProbe: {}}], volumes: [{name: " + volume
                            + ", persistentVolumeClaim: {}}, {name: secrets, projected: {sources: [{secret: {name: m-cluster}}]}}]}, status: {conditions: [{status: 'True', type: Ready}]}");
            server.put("persistentvolumeclaims/" + volume + "-m-" + node, "status: {phase: Bound}");
            members.put(node, false);
        }
    }

    private void uninstall() {
        List.of("pods", "statefulsets", "daemonsets")
                .forEach(resource -> server.all(resource).clear());
    }

    private Hook hook(String values, String... csi) throws Exception {
        return new Hook(api, ApiServer.release(values, String.join(", ", csi)), line -> {});
    }

    private void passes(String values, String... csi) throws Exception {
        hook(values, csi).beforeChange(this);
    }

    private void refuses(String reason, String values, String... csi) {
        String before = shrinks + " " + server.objects;
        assertThatThrownBy(() -> passes(values, csi)).hasMessageContaining(reason);
        assertThat(shrinks + " " + server.objects).isEqualTo(before);
    }

    @Test
    void secrets_areMadeOnce_protected_andNeverExchangedUnderTheirVolumes() throws Exception {
        passes("");
        JsonNode made = server.get("secrets/m-cluster").deepCopy();
        assertThat(Kubernetes.text(server.get("secrets/m-login"), "ca.crt"))
                .contains("CERTIFICATE")
                .isEqualTo(Kubernetes.text(made, "ca.crt"));
        assertThat(server.get("secrets/m-cluster")
                        .withObjectProperty("metadata")
                        .remove("annotations")
                        .has("prune"))
                .isTrue();
        passes("");
        assertThat(server.get("secrets/m-cluster")).isEqualTo(made);
        server.put("secrets/other", "data: {ca.crt: YQ==, ca.key: YQ==, secret: YQ==}");
        refuses("of another cluster", "clusterSecret: other");
        refuses("has no key password", "loginSecret: other");
        server.objects.remove("secrets/m-cluster");
        uninstall();
        refuses("put it back", "");
        server.all("persistentvolumeclaims").clear();
        passes("");
    }

    @Test
    void aRestart_isRefusedWhileALowerPodIsMissingOrUnready() throws Exception {
        passes("checksum: other");
        server.objects.remove("pods/m-1");
        refuses("not ready: m-1", "checksum: other");
        refuses("not ready: m-1", "checksum: other, nodes: 5");
        refuses("not ready: m-1", "checksum: other, learners: [1]");
        passes("");
        passes("checksum: other, maintenance: true");
        server.objects.remove("statefulsets/m");
        server.put(
                "pods/m-1",
                "status: {conditions: [{type: Initialized, status: 'True'}, {type: Ready, status: 'False'}]}");
        refuses("not ready: m-1", "");
        run(3, "");
        server.objects.remove("pods/m-3");
        passes("checksum: other");
    }

    @Test
    void learners_mustNameTheRolesThatMembersHave() throws Exception {
        refuses("node 3 is a voter", "learners: [3]");
        passes("nodes: 5, learners: [4, 5]");
        run(5, "");
        members.putAll(Map.of(4, true, 5, true));
        refuses("node 5 is a learner", "nodes: 5, learners: [4]");
        server.objects.remove("pods/m-1");
        refuses("cost the quorum", "nodes: 5, learners: [4, 5], checksum: other");
    }

    @Test
    void learnersThatTheValuesDoNotName_doNotCountForTheQuorum() throws Exception {
        run(5, "");
        members.putAll(Map.of(4, true, 5, true));
        server.objects.remove("pods/m-1");
        refuses("cost the quorum", "nodes: 5, checksum: other");
    }

    @Test
    void growth_needsEmptyVolumes_andOnlyFewerNodesRemoveMembers() throws Exception {
        server.put("persistentvolumeclaims/data-m-4", "status: {phase: Pending}");
        server.put("persistentvolumeclaims/data-m-5", "status: {phase: Bound}");
        passes("nodes: 4");
        refuses("delete pvc data-m-5", "nodes: 5");
        members.put(5, false);
        passes("nodes: 5");
        assertThat(shrinks).isZero();
        passes("nodes: 2");
        assertThat(shrinks).isOne();
    }

    @Test
    void aDisk_goesOnlyWhenItIsKnownToBeDrained_alsoWithoutPods() throws Exception {
        passes("disks: [a]");
        run(3, "a");
        disks.add("2 /srv/metroon/a");
        refuses("node 2 still uses the disk a", "");
        server.objects.remove("pods/m-2");
        refuses("node 2 still uses the disk a", "nodes: 4");
        uninstall();
        refuses("may still have chunks", "");
        server.objects.remove("configmaps/m-record");
        refuses("may still have chunks", "");
        run(3, "a");
        disks.clear();
        passes("");
        uninstall();
        passes("");
    }

    @Test
    void aNewInstallation_needsAllNodesOfItsVolumes() throws Exception {
        passes("nodes: 5");
        run(5, "");
        uninstall();
        server.objects.remove("persistentvolumeclaims/data-m-5");
        refuses("nodes=5", "nodes: 4");
        server.objects.remove("configmaps/m-record");
        refuses("nodes=4", "");
        passes("nodes: 5, moved: true");
    }

    @Test
    void aRunningRelease_keepsItsStorage_itsNodes_andItsGuardAgainstCopies() {
        refuses("Larger or other volumes", "storage: large");
        refuses("would remove the nodes", "nodes: 0", DRIVER);
        refuses("moved=false", "moved: true");
        server.forbidden = "pods";
        refuses("answers 403", "");
    }

    private void useVolumeOn(String... workers) throws IOException {
        server.put(
                "daemonsets/m-csi-node",
                "spec: {template: {spec: {containers: [{args: [--name=d, --volumes=/volumes]}], volumes: [{hostPath: {path: /k}}]}}}");
        server.put(
                "persistentvolumes/pv",
                "spec: {csi: {driver: d, volumeHandle: pv}, accessModes: [ReadWriteOnce], claimRef: {namespace: team, name: db}}");
        for (String worker : workers) {
            server.put("nodes/" + worker, "metadata: {labels: {disk: ssd}}");
            server.put(
                    "pods/on-" + worker,
                    "metadata: {namespace: team}, status: {phase: Running}, spec: {nodeName: " + worker
                            + ", volumes: [{persistentVolumeClaim: {claimName: db}}]}");
        }
    }

    @Test
    void theDriver_staysWithItsVolumes() throws Exception {
        useVolumeOn("w1");
        refuses("team/db", "");
        assertThatThrownBy(hook("", "name: refused")::beforeUninstall).hasMessageContaining("team/db");
        refuses("must stay d", "", DRIVER, "name: e");
        refuses("must stay /volumes", "", DRIVER, "directory: /other");
        refuses("kubeletDirectory", "", DRIVER, "kubelet: /other");
        refuses("the worker w1", "", DRIVER, "nodeSelector: {disk: hdd}");
        passes("", DRIVER, "nodeSelector: {disk: ssd}", "directory: /volumes/");
        uninstall();
        hook("", DRIVER).beforeUninstall();
        refuses("must stay /volumes", "", DRIVER, "directory: /other");
        server.all("persistentvolumes").clear();
        passes("", DRIVER, "directory: /other");
    }

    @Test
    void theNodes_getNoClassOfTheirOwnDriver() throws Exception {
        server.put(
                "storageclasses/own",
                "provisioner: d, metadata: {annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}");
        refuses("own driver", "", DRIVER);
        refuses("own driver", "classes: [local, own]", DRIVER);
        passes("classes: [local]", DRIVER);
    }

    @Test
    void aVolumeThatIsSharedAgainstItsMode_getsAnEvent() throws Exception {
        useVolumeOn("w1");
        passes("", DRIVER);
        assertThat(server.all("events")).isEmpty();
        useVolumeOn("w2");
        passes("", DRIVER);
        assertThat(server.all("events").toString()).contains("SeveralWriters", "w1, w2", "team");
    }

    @Test
    void aVolumeWhoseReadWriteManyIsNotFirst_getsAnEvent() throws Exception {
        useVolumeOn("w1");
        server.get("persistentvolumes/pv")
                .withArray(JsonPointer.compile("/spec/accessModes"))
                .add("ReadWriteMany");
        passes("", DRIVER);
        assertThat(server.all("events").toString()).contains("OneWriter", "first access mode");
    }

    @Test
    void aSecret_isRecordedOnlyWhenTheNodesHaveAcceptedIt() throws Exception {
        server.objects.remove("configmaps/m-record");
        server.put("secrets/other", "data: {ca.crt: YQ==, ca.key: YQ==, secret: YQ==}");
        refuses("run with the secret m-cluster", "clusterSecret: other");
        uninstall();
        passes("clusterSecret: other");
        passes("");
        run(3, "");
        passes("");
        refuses("m-record", "clusterSecret: other");
    }

    @Test
    void theSecret_namesItsClusterOnceThatRuns() throws Exception {
        uninstall();
        passes("");
        assertThat(Kubernetes.text(server.get("secrets/m-cluster"), "cluster")).isEmpty();
        run(3, "");
        passes("");
        assertThat(Kubernetes.text(server.get("secrets/m-cluster"), "cluster")).isEqualTo("files/m");
    }

    @Test
    void aRestart_isRefusedWhileMembersHaveNoPods() throws Exception {
        run(5, "");
        uninstall();
        passes("maintenance: true");
        run(3, "");
        refuses("nodes=5", "checksum: other");
        refuses("nodes=5", "");
        passes("nodes: 5");
        members.keySet().removeAll(List.of(4, 5));
        passes("checksum: other");
    }

    @Test
    void aClass_cannotChange() throws Exception {
        server.put("storageclasses/m", "provisioner: d, reclaimPolicy: Delete");
        passes("", DRIVER);
        for (String change : List.of("name: e", "reclaimPolicy: Retain", "parameters: {versions: 1d}")) {
            refuses("kubectl delete storageclass m", "", DRIVER, change);
        }
        server.put("storageclasses/m", "provisioner: d, reclaimPolicy: Delete, parameters: {files: '9'}");
        passes("", DRIVER, "parameters: {files: '9'}");
        passes("", DRIVER, "reclaimPolicy: ''");
    }

    @Test
    void emptyVolumesWithTheSecretOfACluster_areOnlyForARestore() throws Exception {
        passes("");
        uninstall();
        server.all("persistentvolumeclaims").clear();

        refuses("kubectl patch secret m-cluster", "");
        passes("moved: true");
        passes("maintenance: true");
        server.get("secrets/m-cluster").withObjectProperty("data").remove("cluster");
        passes("");
    }
}
