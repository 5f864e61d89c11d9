using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the manual's commands for keys and for backups in S3 work as they are written.</summary>
internal sealed class KeyPageTests : PageFixture
{
    private const string Certificates = "docs/operations/certificates.md";
    private const string Encryption = "docs/operations/encryption.md";
    private const string Backups = "docs/operations/backups.md";
    private const string Data = "/var/lib/keelson";
    private const string Ready = "Ctrl+C";

    /// <summary>
    /// kubectl with the files as they are at each call: reads and writes at each master, and a call to each node.
    /// </summary>
    private const string Load = """
        bash -c 'echo started; until [ -e stop ]; do
          kubectl get --raw /api/v1/nodes/m3/proxy/healthz --server https://10.0.0.1:6443 &&
          kubectl get --raw /api/v1/nodes/m2/proxy/healthz --server https://10.0.0.1:6443 &&
          kubectl label --overwrite secret sample n=$RANDOM --server https://10.0.0.2:6443 || echo FAILED; sleep 0.3
        done; echo ended'
        """;

    [Test]
    [Follows(Certificates, "Rotate the CAs")]
    [Follows(Encryption, "Encrypt Secrets")]
    public void Rotation_FailsNoRequest_SurvivesCrashes_AndLocksOldCredentialsOut()
    {
        PageMachine[] machines = [BootWithRuntime(), BootWithRuntime(), BootWithRuntime()];
        (PageMachine first, PageMachine second, PageMachine node) = (machines[0], machines[1], machines[2]);
        string[] encrypt = [.. ManualPage.Read(Encryption).Section("Encrypt Secrets").Commands];
        string[] rotate = [.. ManualPage.Read(Certificates).Section("Rotate the CAs").Commands];
        const string Flags = "--container-runtime-endpoint /run/containerd/containerd.sock --ignore-checks";
        first.Run($"keelson setup {Flags}");
        second.Run($"{first.Run("keelson token create --master").Trim()} {Flags}");
        node.Run($"{first.Run("keelson token create").Trim()} {Flags}");
        first.Profile = second.Profile = [$"export KUBECONFIG={Data}/admin.kubeconfig"];
        first.Run(
            "kubectl create secret generic sample --from-literal a=b && kubectl create token default >token",
            $"keelson kubeconfig >old && cp -r {Data}/pki old-pki",
            "kubectl run idle --image none --overrides '{\"spec\": {\"nodeName\": \"m3\"}}'");
        RunningCommand load = first.Start($"env KUBECONFIG={Data}/admin.kubeconfig {Load}", "started");

        const string Stored = $"etcdctl --endpoints unix://{Data}/store.sock get /registry/secrets/default/sample"
            + " | grep -ao 'k8s:enc:secretbox:v1:k[0-9a-f]*'";
        first.Run(encrypt);
        string firstKey = second.Run(Stored);
        second.Run(encrypt);
        Assert.That(first.Run(Stored), Is.Not.EqualTo(firstKey));

        ProcessResult stopped = first.Try("keelson rotate cas");
        Assert.That(stopped.Errors, Does.Contain("may know only the old CA: default/idle"));
        first.Run("kubectl --kubeconfig old get nodes", "kubectl delete pod idle --force", "touch stop");
        Assert.That(load.WaitForOutput("ended"), Is.True);
        Assert.That(first.Try("keelson status").Output, Does.Contain("rotation"));
        node.Run("systemctl kill --signal KILL --kill-who main keelson");
        second.Run("systemctl kill --signal KILL --kill-who main keelson");
        first.Await("kubectl get --raw /api/v1/nodes/m3/proxy/healthz --server https://10.0.0.2:6443");
        first.Await("kubectl get --raw /api/v1/nodes/m2/proxy/healthz");
        first.Run("rm stop");
        RunningCommand laterLoad = first.Start($"env KUBECONFIG={Data}/admin.kubeconfig {Load}", "started");
        second.Run(rotate);
        first.Run("touch stop");
        Assert.That(laterLoad.WaitForOutput("ended"), Is.True);

        Assert.That(load.Output + laterLoad.Output, Does.Contain("labeled").And.Not.Contain("FAILED"));
        RequireLockedOut(first);
        Array.ForEach(machines, static machine => machine.Run("systemctl restart keelson"));
        // Two masters get a warning.
        Array.ForEach([first, second], static each => each.Await("(keelson status || true) | grep '^0 faults, 1 w'"));
        node.Await("keelson status");
    }

    [Test]
    [Follows(Backups, "Copies in S3")]
    public void Backup_GoesToS3Encrypted_AndIsRestoredOnAnotherMachine()
    {
        const string Restore = $"keelson restore s3://backups/cluster --data-dir {Data}";
        string weed = PeerPrograms.FromCondaForge("weed");
        (PageMachine master, PageMachine other) = (Boot(), Boot());
        ManualPage page = ManualPage.Read(Backups).Section("Copies in S3");
        string[] commands = [.. page.Commands];
        other.Write("s3.json", """
            {"identities": [{"name": "k", "actions": ["Admin"],
              "credentials": [{"accessKey": "id", "secretKey": "secret"}]}]}
            """);
        other.Start($"{weed} server -dir /var/tmp -ip 10.0.0.2 -master.telemetry=false -s3 -s3.config s3.json");
        other.Await("curl -sf -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u id:secret http://10.0.0.2:8333/backups"
            + " -H x-amz-content-sha256:UNSIGNED-PAYLOAD");
        foreach (PageMachine machine in (PageMachine[])[master, other])
        {
            machine.Write(
                "config.yaml", page.Blocks("yaml").Single().Replace("https://s3.example.com", "http://10.0.0.2:8333"));
            machine.Write("s3", "[default]\naws_access_key_id = id\naws_secret_access_key = secret\n");
            machine.Run("mkdir /etc/keelson && mv config.yaml s3 /etc/keelson");
        }

        other.Write("key", master.Run(commands[0], "cat /etc/keelson/backup.key"));
        RunningCommand up = master.Start("keelson up --backup-interval 2s --backup-keep 1", Ready);
        master.Run(
            "export KUBECONFIG=data/admin.kubeconfig",
            "kubectl create secret generic kept --from-literal a=findme",
            "kubectl create configmap kept --from-literal a=findme",
            "for n in $(seq 12); do head -c 700k /dev/urandom >big",
            "kubectl create configmap big$n --from-file big; done",
            // The second begins after these writes, and is copied before the third begins.
            "touch mark seen; until [ $(sort -u seen | wc -l) -ge 3 ]",
            "do find data/backups -maxdepth 1 -name '*.tar' -newer mark >>seen || true; sleep 0.2; done",
            "test -z \"$(grep -rl findme data/backups)\"");
        master.Interrupt(up);
        Assert.That(up.Output, Does.Not.Contain("backup failed"));

        other.Run("test -z \"$(grep -rl findme /var/tmp)\"", commands[0]);
        Assert.That(other.Try(Restore).Errors, Does.Contain("encrypted with another key"));
        other.Run("cp key /etc/keelson/backup.key", Restore);
        up = other.Start($"keelson up --data-dir {Data} --continuous-backup s3", Ready);
        other.Run($"export KUBECONFIG={Data}/admin.kubeconfig", "kubectl get configmap/big12 secret/kept");

        // The same folder now gets a continuous backup, which is newer than the copies in it.
        other.Run($"KUBECONFIG={Data}/admin.kubeconfig kubectl create configmap later --from-literal a=findme");
        other.Interrupt(up);
        other.Run("test -z \"$(grep -rl findme /var/tmp)\"");
        Assert.That(master.Run(Restore), Does.Contain("from timeline-"));
        master.Start($"keelson up --data-dir {Data} --config ''", Ready);
        master.Run($"export KUBECONFIG={Data}/admin.kubeconfig", "kubectl get configmap/later secret/kept");
    }

    /// <summary>Each is tried by a client that trusts any server.</summary>
    private static void RequireLockedOut(PageMachine machine)
    {
        const string Get = "curl -ks -o /dev/null -w '%{http_code} '";
        Assert.That(
            machine.Run(
                $"{Get} --cert old-pki/admin.crt --key old-pki/admin.key https://10.0.0.2:6443/api",
                $"{Get} -H \"Authorization: Bearer $(<token)\" https://10.0.0.1:6443/api",
                $"{Get} --cert old-pki/node-client.crt --key old-pki/node-client.key https://10.0.0.3:10250/pods",
                $"{Get} --cert old-pki/node-client.crt --key old-pki/node-client.key https://10.0.0.2:10250/pods",
                $"{Get} --cert old-pki/store-peer.crt --key old-pki/store-peer.key https://10.0.0.2:2380/ || true",
                $"{Get} -H \"Authorization: Bearer $(kubectl create token default)\" https://10.0.0.2:6443/api"),
            Is.EqualTo("401 401 401 401 000 200 \n"));
        machine.Run(
            "test $(keelson token list | wc -l) = 1",
            "kubectl get configmap -A -o yaml >maps",
            "test $(grep -cF \"$(sed -sn 2p old-pki/*-ca.crt)\" maps) = 0");
    }
}
