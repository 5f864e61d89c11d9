using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the manual's commands for a Kubernetes cluster work as they are written.</summary>
internal sealed partial class ClusterPageTests : PageFixture
{
    private const string Readme = "README.md";
    private const string Operators = "docs/kubernetes/operators.md";
    private const string Running = "docs/kubernetes/running.md";
    private const string Reference = "docs/kubernetes/reference.md";
    private const string RemoteNodes = "docs/kubernetes/remote-nodes.md";
    private const string Availability = "docs/kubernetes/high-availability.md";
    private const string Exposing = "docs/kubernetes/exposing.md";
    private const string Status = "docs/operations/status.md";
    private const string Monitoring = "docs/operations/monitoring.md";
    private const string Access = "docs/operations/api-access.md";
    private const string Encryption = "docs/operations/encryption.md";
    private const string AuditLog = "docs/operations/audit-log.md";
    private const string Backups = "docs/operations/backups.md";
    private const string Troubleshooting = "docs/operations/troubleshooting.md";
    private const string Upgrading = "docs/operations/upgrading.md";
    private const string Ready = "Ctrl+C";
    private const string AsAdministrator = "export KUBECONFIG=/var/lib/keelson/admin.kubeconfig";
    private const string InClone = "export KUBECONFIG=data/admin.kubeconfig";
    private const string AsInAPod = "KUBECONFIG= KUBERNETES_SERVICE_HOST=127.0.0.1 KUBERNETES_SERVICE_PORT=6443";

    /// <summary>The files that a node gives a pod of the operator's service account.</summary>
    private static readonly string[] MountAccount =
    [
        "account=/var/run/secrets/kubernetes.io/serviceaccount && mkdir -p $account",
        "kubectl create token greeter >$account/token && printf default >$account/namespace",
        "cp data/pki/serving-ca.crt $account/ca.crt",
    ];

    [Test]
    [Follows(Readme)]
    [Follows(Operators)]
    public void MakeRun_ServesKubectl_AndTheOperator()
    {
        PageMachine machine = Boot();
        // A clone whose build is done. Its nodes are simulated, because no image can be pulled here.
        machine.Run(
            $"cp -r '{PeerPrograms.Root}'/{{Makefile,eng,Directory.*,global.json}} .",
            "mkdir src out && ln -s /opt/keelson out/keelson",
            "source eng/environment.sh && source_hash >out/keelson.sources");
        const string IsCurrent = "source eng/environment.sh && source_hash | cmp - out/keelson.sources";
        Assert.That(machine.Try("touch src/New.cs", IsCurrent).ExitCode, Is.EqualTo(1));
        machine.Run("rm src/New.cs");
        machine.Replacements["make run"] = "make run RUNTIME=none";
        // This test would otherwise start all the others.
        machine.Replacements["make test"] = "make --dry-run test";
        ManualPage readme = ManualPage.Read(Readme);
        Assert.That(
            machine.Start(readme.Commands.First(), Ready).Output, Does.Contain("API server  https://127.0.0.1:6443"));
        machine.Run(readme.Commands.ElementAt(1));
        machine.Follow(readme.Section("Run Kubernetes"));
        Assert.That(
            machine.Run("etcdctl --endpoints unix://$PWD/data/store.sock get --prefix --keys-only /registry/deploy"),
            Does.Contain("/registry/deployments/default/web\n"));
        ManualPage store = readme.Section("Replace etcd");
        string configuration = Path.GetFileName(TestContext.CurrentContext.TestDirectory);
        if (!machine.Try("test -e out/keelson/keelson-store").Succeeded)
        {
            // A build for the .NET runtime has it in another folder.
            machine.Replacements["out/keelson/keelson-store"] =
                $"dotnet '{PeerPrograms.Root}/artifacts/bin/Keelson.StoreProgram/{configuration}/keelson-store.dll'";
        }

        machine.Start(store.Commands.First());
        machine.Await("etcdctl endpoint health");
        machine.Follow(store, store.Commands.Skip(1));

        ManualPage operators = ManualPage.Read(Operators);
        string build = Path.Combine(PeerPrograms.Root, "artifacts/bin/Keelson.Samples.Operator", configuration);
        string[] account = [.. operators.Section("In a pod").Commands];
        machine.Replacements["dotnet run --project samples/Operator -- --manifests"] =
            $"dotnet '{build}/Keelson.Samples.Operator.dll' --manifests";
        machine.Run([InClone, .. account, .. MountAccount]);
        machine.Replacements["dotnet run --project samples/Operator -- --kubeconfig data/admin.kubeconfig"] =
            $"{AsInAPod} dotnet '{build}/Keelson.Samples.Operator.dll' &>/var/log/services";
        string output = machine.Run([InClone, .. operators.Commands.Except(account)]);
        Assert.That(WithoutNumbers(output.Split('\n')), Is.SupersetOf(WithoutNumbers(operators.Output)));
    }

    [Test]
    [Follows(Access, "Add a user")]
    [Follows(Encryption, "Encryption at rest")]
    [Follows(AuditLog, "Audit log")]
    [Follows(Exposing, "Load balancers")]
    public void Cluster_IsEncrypted_Audited_AndBalancesLoad()
    {
        PageMachine machine = Boot();
        ManualPage encryption = ManualPage.Read(Encryption).Section("Encryption at rest");
        ManualPage audit = ManualPage.Read(AuditLog).Section("Audit log");
        machine.Write("encryption.yaml", encryption.Blocks("yaml").Single());
        machine.Write("policy.yaml", audit.Blocks("yaml").Single());
        machine.Run(
            "mkdir /etc/keelson",
            "sed \"s|KEY|$(head -c 32 /dev/urandom | base64)|\" encryption.yaml >/etc/keelson/encryption.yaml");

        RunningCommand up = machine.Start(audit.Commands.Single(), Ready);
        ManualPage user = ManualPage.Read(Access).Section("Add a user");
        machine.Follow(user, [InClone, .. user.Commands, "kubectl create secret generic sample --from-literal a=b"]);
        machine.Interrupt(up);
        Assert.That(machine.Run("cat audit/audit.log"), Does.Contain("\"username\":\"ann\""));

        up = machine.Start(ManualPage.Read(Exposing).Section("Load balancers").Commands.Single(), Ready);
        machine.Run(
            InClone,
            "kubectl create service loadbalancer web --tcp 80",
            "kubectl wait service/web --for=jsonpath='{.status.loadBalancer.ingress[0].ip}'=10.0.0.240");
        machine.Interrupt(up);

        machine.Start(encryption.Commands.First(), Ready);
        machine.Run([InClone, .. encryption.Commands.Skip(1)]);
        Assert.That(
            machine.Run("etcdctl --endpoints unix://$PWD/data/store.sock get /registry/secrets/default/sample"),
            Does.Contain("k8s:enc:secretbox:v1:first:"));
    }

    [Test]
    [Follows(Reference, "Everything in one process", "As a systemd service", "Shell completion")]
    [Follows(Running, "From another machine")]
    [Follows(Backups, "A Kubernetes cluster")]
    public void Machine_RunsByHand_ThenAsAService_AndIsBackedUp()
    {
        PageMachine machine = BootWithRuntime();
        ManualPage byHand = ManualPage.Read(Reference).Section("Everything in one process");
        RunningCommand up = machine.Start(byHand.Commands.First(), Ready);
        Assert.That(machine.Run(byHand.Commands.Skip(1)), Does.Contain("\nm1 "));
        machine.Interrupt(up);

        machine.Follow(ManualPage.Read(Reference).Section("As a systemd service"));
        machine.Run(AsAdministrator, "kubectl create configmap kept", "systemctl is-enabled keelson");
        machine.Follow(ManualPage.Read(Running).Section("From another machine"));
        machine.Follow(ManualPage.Read(Backups).Section("A Kubernetes cluster"));
        machine.Run("systemctl stop keelson", "keelson restore cluster.tar --data-dir /var/lib/keelson");
        machine.Run("! systemctl is-failed keelson", "ls /var/lib/keelson/replaced-*/store");
        machine.Start("keelson up --data-dir /var/lib/keelson", Ready);
        machine.Run(AsAdministrator, "kubectl get configmap kept");

        machine.Follow(ManualPage.Read(Reference).Section("Shell completion"));
        Assert.That(machine.Run("COMP_LINE='keelson bac' COMP_POINT=11 keelson-complete"), Is.EqualTo("backup\n"));
    }

    [Test]
    [Follows(Upgrading, "Convert a hostPath volume")]
    public void HostPathVolume_BecomesLocal_AndKeepsItsClaimAndData()
    {
        PageMachine machine = BootWithRuntime();
        machine.Start("keelson up --data-dir /var/lib/keelson", Ready);
        machine.Write("old.yaml", """
            apiVersion: v1
            kind: PersistentVolume
            metadata:
              name: old
              finalizers: [volumes.keelson/directory]
              annotations:
                pv.kubernetes.io/provisioned-by: volumes.keelson/directory
                volume.kubernetes.io/selected-node: m1
            spec:
              accessModes: [ReadWriteOnce]
              capacity: {storage: 1Gi}
              hostPath: {path: /var/lib/keelson/node/volumes/old, type: DirectoryOrCreate}
              persistentVolumeReclaimPolicy: Delete
              nodeAffinity:
                required: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [m1]}]}]}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: db}
            spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
            """);
        const string UntilBound = "kubectl wait pv/old pvc/db --for=jsonpath={.status.phase}=Bound";
        string[] convert =
            [AsAdministrator, "pv=old", .. ManualPage.Read(Upgrading).Section("Convert a hostPath volume").Commands];
        machine.Run(
            AsAdministrator, "mkdir -p /var/lib/keelson/node/volumes/old/db", "kubectl create -f old.yaml", UntilBound);

        machine.Run(convert);

        Assert.That(machine.Try(convert).ExitCode, Is.Not.Zero, "a second run changes nothing");
        Assert.That(
            machine.Run(
                AsAdministrator,
                UntilBound,
                "ls -d $(kubectl get pv old -o jsonpath={.spec.local.path})/db",
                "kubectl get pv old -o yaml"),
            Does.Contain("ReclaimPolicy: Delete").And.Contain("volumes.keelson/created: \"true\""));
    }

    [Test]
    [Follows(Reference, "As separate processes")]
    public void Processes_ScheduleAPod_OnTheirNode()
    {
        PageMachine machine = BootWithRuntime();
        string[] commands = [.. ManualPage.Read(Reference).Section("As separate processes").Commands];
        // The command's second store member is a machine that is off.
        machine.Start("etcd --listen-client-urls http://10.0.0.1:2379 --advertise-client-urls http://10.0.0.1:2379");
        machine.Start(commands[0], Ready);
        machine.Run("cp /var/lib/keelson/admin.kubeconfig /var/lib/keelson/pki/* .");
        Array.ForEach(commands[1..], command => machine.Start(command));

        machine.Run(AsAdministrator, "kubectl create deployment web --image=localhost/web");
        machine.Await("kubectl --kubeconfig admin.kubeconfig get pods -o wide | grep ' m1 '");
        ManualPage user = ManualPage.Read(Access).Section("Add a user");
        machine.Follow(user, [AsAdministrator, .. user.Commands]);
    }

    [Test]
    [Follows(RemoteNodes, "Nodes in other networks")]
    public void Master_WithAPublicAddress_NamesItToNodes()
    {
        PageMachine machine = BootForSetup();
        machine.Follow(ManualPage.Read(RemoteNodes).Section("Nodes in other networks"));
        Assert.That(machine.Run("keelson token create"), Does.Contain("join 203.0.113.7:6443,10.0.0.1:6443 "));
    }

    [Test]
    [Follows(Reference, "Several machines")]
    [Follows(Availability, "Two masters and an arbiter")]
    [Follows(Status, "Status")]
    [Follows(Troubleshooting)]
    public void Machines_Join_AndAreMonitored()
    {
        PageMachine[] machines = [BootWithRuntime(), BootWithRuntime(), BootWithRuntime(), BootWithRuntime()];
        string[] commands = [.. ManualPage.Read(Reference).Section("Several machines").Commands];
        machines[0].Replacements["keelson up"] = "keelson up --listen-metrics-urls http://10.0.0.1:2381";
        machines[1].Replacements["--master"] = "--master --listen-metrics-urls http://10.0.0.2:2381";
        machines[2].Replacements["--master"] = "--master --listen-metrics-urls http://10.0.0.3:2381";
        machines[0].Start(commands[0], Ready);
        Join(machines[3], commands[3], machines[0].Run(commands[1]));
        string invitation = machines[0].Run(commands[2]);
        Join(machines[1], commands[4], invitation);
        RunningCommand third = Join(machines[2], commands[4], invitation);
        PageMachine arbiter = Boot();
        // These machines have no systemd, and so no installed directory.
        arbiter.Replacements["setup join"] = "join";
        machines[0].Replacements["--arbiter"] = "--arbiter --data-dir /var/lib/keelson";
        string[] ofArbiter = [.. ManualPage.Read(Availability).Section("Two masters and an arbiter").Commands];
        Join(arbiter, ofArbiter[1], machines[0].Run(ofArbiter[0]));
        machines[0].Run("keelson leave m5 --data-dir /var/lib/keelson");

        ManualPage status = ManualPage.Read(Status).Section("Status");
        machines[1].Await(status.Commands.Single());
        RequireAllScraped(machines[0]);
        machines[2].Interrupt(third);
        ProcessResult result = machines[1].Try(status.Commands.Single());
        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(WithoutNumbers(result.Output.Split('\n')), Is.SupersetOf(WithoutNumbers(status.Output)));

        machines[3].Follow(ManualPage.Read(Troubleshooting));
        machines[3].Await("keelson status | grep 'this one is ready'");
    }

    /// <param name="machine">Where the command runs.</param>
    /// <param name="command">The page's, with dots for the secrets.</param>
    /// <param name="printed">The output of <c>keelson token create</c>, which has them.</param>
    private static RunningCommand Join(PageMachine machine, string command, string printed)
    {
        foreach (Match secret in Secret().Matches(printed))
        {
            machine.Replacements[$"{secret.Groups["flag"]}…"] = secret.Value;
        }

        return machine.Start(command, Ready);
    }

    private static void RequireAllScraped(PageMachine machine)
    {
        ManualPage page = ManualPage.Read(Monitoring);
        machine.Write("prometheus.yml", "global: {scrape_interval: 1s}\n" + page.Blocks("yaml").Single());
        machine.Replacements["O=developers"] = "O=system:monitoring";
        machine.Run(
        [
            AsAdministrator, .. ManualPage.Read(Access).Section("Add a user").Commands,
            "mv ann.crt prometheus.crt && mv ann.key prometheus.key",
            $"cp /var/lib/keelson/pki/serving-ca.crt '{PeerPrograms.Root}/docs/operations/monitoring/alerts.yml' .",
        ]);
        machine.Start("prometheus --config.file prometheus.yml --storage.tsdb.path metrics");
        machine.Await("promtool query instant http://localhost:9090 'sum(up)' | grep '=> 6 '");
    }

    /// <summary>Ages and process IDs differ from run to run. A line of dots stands for others.</summary>
    private static IEnumerable<string> WithoutNumbers(IEnumerable<string> lines) =>
        lines.Except(["…"]).Select(static line => LastNumber().Replace(line, ""));

    [GeneratedRegex(@"(?<flag>--token |--ca-hash sha256:|--key )\S+")]
    private static partial Regex Secret();

    [GeneratedRegex(@"\d+s?$")]
    private static partial Regex LastNumber();
}
