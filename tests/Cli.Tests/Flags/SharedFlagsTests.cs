using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Cli.Flags;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Membership;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: a master that joins gets the rules of the others, and the keys do not travel.</summary>
internal sealed class SharedFlagsTests
{
    [Test]
    public void Encryption_IsPassedToMasters_AsAPathAlone()
    {
        IReadOnlyList<string> shared =
            Parse($"{EncryptionFlags.ReloadFlag} {FlagNames.EncryptionFile} keys.yaml").ReadShared().ToWords();
        Assert.That(
            shared,
            Is.EquivalentTo(
                [$"{FlagNames.EncryptionFile}={Path.GetFullPath("keys.yaml")}", $"{EncryptionFlags.ReloadFlag}=true"]));
        Assert.That(UpFlags.Shared.ForNodes(shared), Is.Empty);
        Assert.That(UpFlags.Shared.CopiedFiles, Does.Not.Contain(FlagNames.EncryptionFile));
    }

    /// <summary>Machines of earlier releases store and exchange these, and digests in this order.</summary>
    [TestCase(FlagSharing.Masters, """
        store-endpoints api-port peer-port service-cluster-ip-range service-node-port-range cluster-cidr
        load-balancer-range disable-controllers disable-scheduler disable-provisioner
        horizontal-pod-autoscaler-sync-period horizontal-pod-autoscaler-downscale-stabilization
        horizontal-pod-autoscaler-tolerance tls-san kubelet-insecure-tls quota-backend-bytes event-ttl
        etcd-compaction-interval ingress-controller api-virtual-ip component-metrics history-retention history-size
        auto-replace
        """)]
    [TestCase(FlagSharing.AllMachines, """
        cluster-domain cluster-dns dns pod-network network-policy service-proxy pod-mtu
        """)]
    [TestCase(FlagSharing.CopiedFile, """
        etcd-cafile etcd-certfile etcd-keyfile
        """)]
    [TestCase(FlagSharing.Optional, """
        audit-log-maxsize audit-log-maxage audit-log-maxbackup audit-log-compress audit-webhook-batch-max-wait
        max-requests-inflight max-mutating-requests-inflight enable-priority-and-fairness audit-log-path
        """)]
    [TestCase(FlagSharing.ComparedFile, """
        token-auth-file authentication-config authorization-config oidc-ca-file requestheader-client-ca-file
        service-account-key-file audit-policy-file admission-control-config-file encryption-provider-config
        """)]
    [TestCase(FlagSharing.ComparedKubeconfig, """
        authentication-token-webhook-config-file authorization-webhook-config-file audit-webhook-config-file
        """)]
    [TestCase(FlagSharing.ComparedValue, """
        anonymous-auth oidc-issuer-url oidc-client-id oidc-username-claim oidc-username-prefix oidc-groups-claim
        oidc-groups-prefix oidc-required-claim oidc-signing-algs requestheader-allowed-names
        requestheader-username-headers requestheader-uid-headers requestheader-group-headers
        requestheader-extra-headers-prefix authentication-token-webhook-version authentication-token-webhook-cache-ttl
        authorization-mode authorization-webhook-version authorization-webhook-cache-authorized-ttl
        authorization-webhook-cache-unauthorized-ttl service-account-issuer api-audiences service-account-jwks-uri
        service-account-max-token-expiration service-account-extend-token-expiration enable-admission-plugins
        disable-admission-plugins allow-privileged default-not-ready-toleration-seconds
        default-unreachable-toleration-seconds encryption-provider-config-automatic-reload gateway-api
        released-volume-retention
        """)]
    public void Sets_AreThoseOfEarlierReleases(FlagSharing sharing, string names)
    {
        SharedFlag[] flags = [.. UpFlags.Shared.All.Where(flag => flag.Sharing == sharing)];
        Assert.That(
            flags.Select(static flag => flag.Name[2..]),
            flags[0].IsCompared ? Is.EqualTo(names.Split()) : Is.EquivalentTo(names.Split()));
    }

    [TestCase("false", "--authentication-config", "--authorization-config")]
    [TestCase("True", "--authentication-config", "--authorization-config", FlagNames.EncryptionFile)]
    public void ReloadedFiles_AreThoseOfEarlierReleases(string reloads, params string[] names) => Assert.That(
        from flag in UpFlags.Shared.All
        where flag.IsReloaded?.Invoke([new(EncryptionFlags.ReloadFlag, reloads)]) == true
        select flag.Name,
        Is.EqualTo(names));

    [Test]
    public void Digests_AreThoseOfEarlierReleases()
    {
        DirectoryInfo root = Directory.CreateTempSubdirectory("keelson-digests-");
        string key = Path.Combine(root.CreateSubdirectory("pki").FullName, "service-accounts.key");
        File.WriteAllText(key, "key");
        Dictionary<string, string> digests = UpFlags.Shared.Digest(root.FullName, FlagSet.Parse(
            ["--api-audiences=a", "--api-audiences=b", "--audit-webhook-config-file=/x", $"--token-auth-file={key}"]));
        root.Delete(recursive: true);
        Assert.That(digests.Select(static pair => $"{pair.Key}={pair.Value}"), Is.EqualTo(
        [
            "--token-auth-file=363f80bf1732afccfbc83349ca42d4eb",
            "--audit-webhook-config-file=227aa19c71656ad66279630a2d916b72",
            "--api-audiences=afa96e2b2da1c0142739e6cbaeadfd53",
        ]));
    }

    /// <summary>A flag that is added later must not be forgotten.</summary>
    [Test]
    public void EveryFlagOfRequests_IsShared()
    {
        var command = new Command("up");
        AdmissionFlags.AddTo(command);
        Array.ForEach<Action<Command>>(
            [AccessFlags.AddTo, AuditFlags.AddTo, EncryptionFlags.AddTo, FlowFlags.AddTo], add => add(command));
        Assert.That(command.Options.Select(option => UpFlags.Shared.Find(option.Name)?.IsOptional), Is.All.True);
    }

    [TestCase("--service-account-issuer=https://new --service-account-issuer=https://old")]
    [TestCase("--audit-policy-file=/policy.yaml --audit-log-path=- --anonymous-auth=false")]
    public void Rules_ArePassedAsTheyWereGiven(string line) =>
        Assert.That(Parse(line).ReadShared().ToWords(), Is.EqualTo(line.Split(' ')));

    [Test]
    public void Master_NeedsTheFilesOfTheCluster_UntilItGivesThemUp()
    {
        var master = new MachineFile
        {
            IsMaster = true,
            HasJoined = true,
            Name = "m2",
            Address = "10.0.0.2",
            Servers = [],
            Introducers = [],
            Flags = ["--api-port=1", "--audit-policy-file=/no/such"],
        };
        Assert.That(
            () => InheritedFlags.RequireFiles(UpFlags.Shared, "", master, master.Cluster.Flags),
            Throws.TypeOf<IOException>().With.Message.Contains("finds no file /no/such"));
        Assert.That(
            InheritedFlags.Drop(UpFlags.Shared, master, ["audit-policy-file"]).Flags, Is.EqualTo(["--api-port=1"]));
        Assert.That(() => InheritedFlags.Drop(UpFlags.Shared, master, ["api-port"]), Throws.TypeOf<IOException>());
    }

    [TestCase("", 1)]
    [TestCase("=false", 0)]
    public void Reloading_WithoutAFile_IsAMistake(string value, int errors) =>
        Assert.That(Parse(EncryptionFlags.ReloadFlag + value).Errors, Has.Count.EqualTo(errors));

    private static ParseResult Parse(string line)
    {
        var command = new Command("up");
        UpFlags.AddTo(command);
        return command.Parse(line);
    }
}
