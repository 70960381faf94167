import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Installations and upgrades, and what the chart must render for them. Each starts with an empty namespace. */
final class Scenarios {
    private static final String NODES = "StatefulSet/balsa spec template";
    private static final String POD = NODES + " spec";
    private static final String NODE = POD + " containers balsa";
    private static final String CLAIMS = "StatefulSet/balsa spec volumeClaimTemplates";
    private static final String APART =
            POD + " affinity podAntiAffinity requiredDuringSchedulingIgnoredDuringExecution";
    private static final String CHECK = "Pod/balsa-pre-upgrade spec containers prepare env CHECK_RESTART value";
    private static final String GROUPS = "Pod/balsa-groups spec containers groups env WANTED_GROUPS value";
    private static final String CONF = "ConfigMap/balsa data balsa.conf";
    private static final String SCRAPE = "ServiceMonitor/balsa spec endpoints 0";
    private static final String MONITORED = "metrics: {serviceMonitor: {enabled: true}}";

    interface Scenario {
        void run() throws Exception;
    }

    private final Cluster cluster;
    private final Function<String, Release> helm;
    private final Path cases;

    /** @param helm renders values, which are given as YAML */
    Scenarios(Cluster cluster, Function<String, Release> helm, Path cases) {
        this.cluster = cluster;
        this.helm = helm;
        this.cases = cases;
    }

    Map<String, Scenario> all() {
        Map<String, Scenario> all = new LinkedHashMap<>();
        all.put("machines", this::machines);
        all.put("zones", this::zones);
        all.put("upgrade check", this::upgradeCheck);
        all.put("scaling", this::scaling);
        all.put("volumes", this::volumes);
        all.put("groups", this::groups);
        all.put("previous chart", this::previousChart);
        all.put("no lookups", this::noLookups);
        all.put("certificates", this::certificates);
        all.put("metrics", this::metrics);
        all.put("extensions", this::extensions);
        all.put("directives", this::directives);
        all.put("rotation", this::rotation);
        all.put("tier", this::tier);
        all.put("tier in an emptyDir", this::tierInEmptyDir);
        all.put("tier and storage", this::tierAndStorage);
        return all;
    }

    private void tier() {
        Release without = apply("{}");
        equal(without.get(NODES), apply("tier: {volume: ephemeral}").get(NODES));
        Release shared = apply("tier: {size: 1.5Gi}");
        equal(without.get(CONF) + "tier-max-bytes 1610612736\n", shared.get(CONF));
        equal(without.get(POD), shared.get(POD));
        equal("yes", shared.get(CHECK));

        Release own = apply("{tier: {size: 1T, volume: ephemeral, className: local}, storage: {size: 7T}}");
        contains("tier-max-bytes 1000000000000\ntier-dir /tier\n", own.get(CONF));
        equal("/tier", own.get(NODE + " volumeMounts tier mountPath"));
        equal("2096Gi local", claim(own, POD + " volumes tier ephemeral volumeClaimTemplate"));
        equal(without.get(NODE + " resources"), own.get(NODE + " resources"));
    }

    private void tierInEmptyDir() {
        String tier = "tier: {size: 4Gi, volume: emptyDir}\n";
        String request = NODE + " resources requests ephemeral-storage";
        Release release = apply(tier + "backup: {to: 's3://bucket/prod', verify: {schedule: '0 3 * * *'}}");
        equal("{}", release.get(POD + " volumes tier emptyDir"));
        equal("9Gi", release.get(request));
        equal("1Gi", release.get(NODE + " resources requests memory"));
        equal("", release.get("CronJob/balsa-verify spec jobTemplate spec template spec containers verify"
                + " resources requests ephemeral-storage"));
        equal("20Gi", apply(tier + "resources: {requests: {ephemeral-storage: 20Gi}}").get(request));
        // Kubernetes takes a limit as the request, and rejects a request above it.
        equal("", apply(tier + "resources: {limits: {ephemeral-storage: 8Gi}}").get(request));
    }

    private void tierAndStorage() {
        refused("{tier: {size: 100Gi}, storage: {size: 400G}}", "the tier's files alone take up to 400Gi");
        refused("tier: {size: 100Gi, volume: emptyDir}", "two snapshots alone take up to 200Gi");
        apply("{tier: {size: 100Gi, volume: emptyDir}, storage: {size: 200Gi}}");
        apply("{tier: {size: 100Gi}, storage: {size: 0.4Ti}}");
    }

    private void rotation() {
        Release release = apply("{auth: {clusterSecretKey: new, alternateSecretKey: old}, backup: {to: 's3://bucket/prod',"
                + " keySecret: keys, keyNames: [new, old], verify: {schedule: '0 3 * * *'}}}");
        String variables = "StatefulSet/balsa spec template spec containers balsa env ";
        equal("/etc/balsa/auth/new", release.get(variables + "BALSA_CLUSTER_SECRET_FILE value"));
        equal("/etc/balsa/auth/old", release.get(variables + "BALSA_CLUSTER_ALTERNATE_SECRET_FILE value"));
        contains("backup-key-file /etc/balsa/backup/new:/etc/balsa/backup/old", release.objects().toString());
        contains("--key-file=/etc/balsa/backup/new:/etc/balsa/backup/old",
                release.get("CronJob/balsa-verify spec jobTemplate spec template spec containers verify args"));
    }

    private void directives() {
        Release release = apply("{networkPolicy: {enabled: true}, config: {sentinel-port: 26379,"
                + " latency-tracking-info-percentiles: 99.9, maxmemory: 4000000000}}");
        equal("26379", release.get("Service/balsa-nodes spec ports sentinel port"));
        equal("26379", release.get("StatefulSet/balsa spec template spec containers balsa ports sentinel containerPort"));
        contains("sentinel", release.get("NetworkPolicy/balsa spec ingress 0 ports"));
        contains("percentiles 99.9", release.objects().toString());
        contains("maxmemory 4000000000", release.objects().toString());
    }

    private void machines() {
        Release release = apply("affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
                + " [{topologyKey: rack}]}}");
        equal("rack", release.get(APART + " 0 topologyKey"));
        equal("kubernetes.io/hostname", release.get(APART + " 1 topologyKey"));
        equal("balsa", release.get(APART + " 1 labelSelector matchLabels app.kubernetes.io/instance"));
        equal("node", release.get(APART + " 1 labelSelector matchLabels app.kubernetes.io/component"));
        cluster.install(Release.parse("""
                {apiVersion: v1, kind: Pod, metadata: {name: balsa-0}, spec: {nodeName: a}}
                ---
                {apiVersion: v1, kind: Pod, metadata: {name: balsa-2}, spec: {nodeName: a}}"""));
        refused("{}", "balsa-0 and balsa-2 both run on the machine a");
        equal("", apply("podAntiAffinity: preferred").get(APART));
    }

    private void zones() {
        Release release = apply("topologySpread: {zones: required}");
        contains("topology.kubernetes.io/zone", release.get(NODE + " env BALSA_ZONE valueFrom fieldRef fieldPath"));
        equal("DoNotSchedule", release.get(POD + " topologySpreadConstraints 1 whenUnsatisfiable"));
        equal("3", release.get(POD + " topologySpreadConstraints 1 minDomains"));
        // The environment would override the file.
        equal("", apply("config: {zone: a}").get(NODE + " env BALSA_ZONE"));
    }

    private void upgradeCheck() {
        contains("--wait=75", apply("{}").get(NODE + " lifecycle preStop exec command"));
        equal("", helm.apply("storage: {size: 20Gi}").get(CHECK));
        equal("yes", helm.apply("image: {tag: next}").get(CHECK));
        equal("", helm.apply("{image: {tag: next}, upgrade: {force: true}}").get(CHECK));
    }

    private void scaling() {
        String proxies = "Deployment/balsa-proxy spec template";
        Release one = apply("{replicas: 1, proxy: {replicas: 1}}");
        Release five = apply("{replicas: 5, proxy: {replicas: 1}}");
        equal(one.get(NODES), five.get(NODES));
        equal(one.get(proxies), five.get(proxies));
        contains("balsa-4.balsa-nodes", five.get(CONF));
        refused("replicas: 1", "cannot shrink to one node");
        Release three = apply("upgrade: {force: true}");
        equal("3", three.get("Pod/balsa-pre-upgrade spec containers prepare env REPLICAS value"));
        equal("3", three.get("Pod/balsa-pre-rollback spec containers prepare env REPLICAS value"));
    }

    private void volumes() {
        Release first = apply("storage: {size: 50Gi, className: fast}");
        equal("50Gi fast", claim(first, CLAIMS + " 0"));
        Release larger = apply("storage: {size: 80Gi, className: fast}");
        equal(first.get("StatefulSet/balsa"), larger.get("StatefulSet/balsa"));
        equal("80Gi fast", claim(larger, "PersistentVolumeClaim/data-balsa-0"));
        String otherClass = "{replicas: 5, storage: {size: 90Gi, className: faster}}";
        Release more = apply(otherClass);
        equal(first.get(CLAIMS), more.get(CLAIMS));
        equal("80Gi fast", claim(more, "PersistentVolumeClaim/data-balsa-2"));
        equal("90Gi faster", claim(more, "PersistentVolumeClaim/data-balsa-3"));
        cluster.delete("StatefulSet/balsa");
        equal("90Gi faster", claim(apply(otherClass), CLAIMS + " 0"));
    }

    private void groups() {
        Release two = apply("groups: 2");
        equal("", apply("groups: 2").get(GROUPS));
        Release three = apply("groups: 3");
        equal("3", three.get(GROUPS));
        equal(two.get(NODES), three.get(NODES));
        equal(two.get(CONF), three.get(CONF));
        // Also when the upgrade is repeated after a failure.
        apply("groups: 2");
        equal("2", apply("groups: 2").get(GROUPS));
        refused("initialGroups: 3", "this cluster was created with groups=2");
        cluster.delete("StatefulSet/balsa");
        equal(two.get(CONF), apply("groups: 3").get(CONF));
    }

    private void previousChart() throws IOException {
        Release previous = previous();
        cluster.install(previous);
        String values = "{groups: 2, storage: {size: 50Gi, className: fast}, " + MONITORED
                + ", tls: {enabled: true%s}}";
        refused(values.formatted(", reissue: true"), "tls.reissue needs a CA that the nodes and clients already trust");
        Release upgraded = apply(values.formatted(""));
        equal(previous.get(CLAIMS), upgraded.get(CLAIMS));
        equal("yes", upgraded.get(CHECK));
        equal("", upgraded.get(GROUPS));
        equal("balsa-auth", upgraded.get(SCRAPE + " basicAuth password name"));
        String certificate = "Secret/balsa-tls data tls.crt";
        equal(previous.get(certificate), upgraded.get(certificate));
        equal("previous CA\n" + decode(upgraded, "Secret/balsa-ca data tls.crt"),
                decode(upgraded, "Secret/balsa-tls data ca.crt"));
        Release reissued = apply(values.formatted(", reissue: true"));
        contains("BEGIN CERTIFICATE", decode(reissued, certificate));
        equal(upgraded.get("Secret/balsa-client-tls"), reissued.get("Secret/balsa-client-tls"));
    }

    private void noLookups() throws IOException {
        cluster.disconnect();
        Release release = helm.apply("{storage: {size: 50Gi, className: fast}, " + MONITORED + "}");
        equal(previous().get(CLAIMS), release.get(CLAIMS));
        equal("yes", release.get(CHECK));
        equal("true", release.get("Pod/balsa-pre-upgrade spec volumes auth secret optional"));
        equal("", release.get(GROUPS));
        equal("", release.get("Secret/balsa-metrics"));
        release = helm.apply("{groups: 3, initialGroups: 1, storage: {claimTemplate: {size: 50Gi, className: fast}}}");
        equal("50Gi fast", claim(release, CLAIMS + " 0"));
        equal("3", release.get(GROUPS));
        contains("\ngroups 1\n", release.get(CONF));
    }

    private void certificates() throws Exception {
        Release first = apply("tls: {enabled: true}");
        Certificate ca = certificate(first, "Secret/balsa-client-tls data ca.crt");
        certificate(first, "Secret/balsa-client-tls data tls.crt").verify(ca.getPublicKey());
        equal("false", String.valueOf(first.get(POD).contains("balsa-ca")));
        Release second = apply("tls: {enabled: true, extraNames: [db.example.org]}");
        X509Certificate node = certificate(second, "Secret/balsa-tls data tls.crt");
        node.verify(ca.getPublicKey());
        for (String name : List.of("balsa.shop.svc.cluster.local", "*.balsa-nodes.shop.svc.cluster.local",
                "*.balsa-nodes.shop.svc", "db.example.org")) {
            contains(" " + name + "]", node.getSubjectAlternativeNames().toString());
        }
    }

    private void metrics() {
        apply("{}");
        Release release = apply(MONITORED);
        equal("balsa-metrics", release.get(SCRAPE + " basicAuth password name"));
        equal("balsa-metrics", release.get(NODE + " env METRICS_PASSWORD valueFrom secretKeyRef name"));
        // A node refuses user lines next to an ACL file.
        release = apply("{users: {existingSecret: acl},"
                + " metrics: {existingSecret: own, serviceMonitor: {enabled: true}}}");
        equal("own", release.get(SCRAPE + " basicAuth password name"));
        equal("", release.get(NODE + " env BALSA_USER"));
    }

    private void extensions() throws IOException {
        Release release = apply(Files.readString(cases.resolve("good/extensions.yaml")));
        String nodes = "StatefulSet/db spec template spec";
        equal("balsa-$1", release.get("ServiceMonitor/db spec endpoints 0 relabelings 0 replacement"));
        contains("role-arn", release.get("ServiceAccount/db metadata annotations"));
        contains("@sha256:", release.get(nodes + " containers balsa image"));
        for (String part : List.of("initContainers first", "containers shipper", "volumes backups",
                "containers balsa volumeMounts backups", "containers balsa envFrom 0 configMapRef")) {
            contains("name", release.get(nodes + " " + part));
        }
        release.objects().forEach(object -> equal("shop", release.get(Release.id(object) + " metadata labels team")));
        equal("shop", release.get("StatefulSet/db spec template metadata labels team"));
        for (String pod : List.of(nodes, "Deployment/db-proxy spec template spec", "Pod/db-pre-upgrade spec",
                "Pod/db-pre-rollback spec", "Pod/db-groups spec", "Pod/db-restore spec", "Pod/db-test spec")) {
            equal(pod.contains("pre-") ? "" : "db", release.get(pod + " serviceAccountName"));
            equal("true", release.get(pod + " securityContext runAsNonRoot"));
            for (String id : List.of("runAsUser", "runAsGroup", "fsGroup")) {
                equal("", release.get(pod + " securityContext " + id));
            }
            equal("ssd", release.get(pod + " nodeSelector disk"));
            equal("db", release.get(pod + " tolerations 0 key"));
            contains("memory", release.get(pod + " containers 0 resources limits"));
        }
        contains("\"s3://bucket/old\",\"--at=14:03:20\",\"--key-file=/etc/balsa/backup/key\"]",
                release.get("Pod/db-restore spec containers restore args"));
        equal("old-key", release.get("Pod/db-restore spec volumes backup secret secretName"));
        equal("bucket-keys", release.get("Pod/db-restore spec containers restore envFrom 1 secretRef name"));
    }

    private Release apply(String values) {
        Release release = helm.apply(values);
        cluster.install(release);
        return release;
    }

    private Release previous() throws IOException {
        return Release.parse(Files.readString(cases.resolve("previous-release.yaml")));
    }

    private void refused(String values, String message) {
        try {
            helm.apply(values);
        } catch (IllegalStateException e) {
            contains(message, e.getMessage());
            return;
        }
        throw new AssertionError(values + " was not refused");
    }

    private static String claim(Release release, String path) {
        return release.get(path + " spec resources requests storage") + " "
                + release.get(path + " spec storageClassName");
    }

    private static String decode(Release release, String path) {
        return new String(Base64.getDecoder().decode(release.get(path)), StandardCharsets.UTF_8);
    }

    private static X509Certificate certificate(Release release, String path) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(Base64.getDecoder().decode(release.get(path))));
    }

    private static void equal(String expected, String actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected '" + expected + "', but found '" + actual + "'");
        }
    }

    private static void contains(String expected, String actual) {
        if (!actual.contains(expected)) {
            throw new AssertionError("expected '" + expected + "' in '" + actual + "'");
        }
    }
}
