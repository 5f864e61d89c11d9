using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Processes;

namespace Keelson.Cli.Tests.Network;

/// <summary>Goal: the usual commands and the shipped manifest work where machines have no IPv4 address.</summary>
[NonParallelizable]
internal sealed class IPv6OnlyTests
{
    private static readonly string Root = Path.GetFullPath($"{AppContext.BaseDirectory}/../../../..");

    private readonly List<KeelsonProcess> _started = [];
    private TestLan _lan = null!;
    private NetworkNamespace[] _machines = [];
    private string _folder = "";

    [SetUp]
    public void Connect()
    {
        (_folder, _machines) = (Directory.CreateTempSubdirectory("keelson-six-").FullName, []);
        PacketCluster.IgnoreIfImpossible();
        _lan = new TestLan("fd77::fe/64", "fd78::fe/64");
        _machines = [new(), new(), new(), new()];
        foreach ((int index, NetworkNamespace machine) in _machines.Index())
        {
            // The last is behind the router, so its pods need a tunnel.
            _lan.Join(machine, $"fd{(index < 3 ? 77 : 78)}::{index + 1}/64");
        }
    }

    [TearDown]
    public void Disconnect()
    {
        Array.ForEach(_machines, static machine => machine.Dispose());
        _lan?.Dispose();
        foreach (string place in File.ReadAllLines("/proc/self/mounts").Select(static line => line.Split(' ')[1])
            .Where(place => place.StartsWith($"{_folder}/", StringComparison.Ordinal)).Reverse())
        {
            Subprocess.Run("umount", "--lazy", place).RequireSuccess();
        }

        Directory.Delete(_folder, recursive: true);
    }

    [Test]
    [Category("System")]
    public void DefaultAddress_IsALastingOne_AndDecidesTheRangesOfANewCluster()
    {
        NetworkNamespace machine = _machines[0];
        machine.Set("ipv6/conf/eth0/use_tempaddr", "2");
        machine.Ip("address change fd77::1/64 dev eth0 nodad mngtmpaddr valid_lft 9000 preferred_lft 9000");
        string[] FindRanges(params string[] given) =>
            machine.Run(() => ClusterFamily.FindRanges(_folder, FlagSet.Parse(given), IPAddress.Parse("fd77::1")))
                .ToWords();

        Assert.That(machine.Ip("address show"), Does.Contain("temporary"));
        Assert.That(
            machine.Run(() => AddressChoice.FindDefault([AddressFamily.InterNetworkV6])), Is.EqualTo("fd77::1"));
        Assert.That(FindRanges("--cluster-cidr=10.1.0.0/16"), Is.Empty);
        string[] first = FindRanges();
        Assert.That(first, Has.Length.EqualTo(2));
        MachineLife.In(_folder).Change(record => record with { LastFlags = first });
        Assert.That(FindRanges(), Is.EqualTo(first));
        MachineLife.In(_folder).Change(static record => record with { LastFlags = [] });
        Assert.That(FindRanges(), Is.Empty, "a cluster that began with IPv4 ranges keeps them");
    }

    [Test]
    [Category("Native")]
    public async Task ThreeMastersAndANode_RunTheShippedStatefulSet()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        await using TestContainerd first = await StartRuntimeAsync(0), last = await StartRuntimeAsync(3);
        try
        {
            await Start(0, first.Socket, "up", "--bind-address=0.0.0.0").WaitForLineAsync("Ctrl+C");
            await Start(1, "", CreateLine("--master")).WaitForLineAsync("Ctrl+C");
            await Start(2, "", CreateLine("--master")).WaitForLineAsync("Ctrl+C");
            await Start(3, last.Socket, CreateLine()).WaitForLineAsync("is registered");
            await UntilAsync("condition met", "wait", "--for=condition=Ready", "node/m0", "node/m3");
            WriteManifests();
            await UntilAsync("created", "apply", "-k", _folder);
            await UntilAsync("3/3", "get", "statefulset");
            await UntilAsync("m0", "get", "pods", "-o=jsonpath={..spec.nodeName}");
            await UntilAsync("m3", "get", "pods", "-o=jsonpath={..spec.nodeName}");

            foreach (string pod in (string[])["keelson-store-0", "keelson-store-1", "keelson-store-2"])
            {
                string[] run = ["exec", pod, "--", "busybox", "timeout", "20", "busybox"];
                await UntilAsync(
                    "revision",
                    [.. run, "wget", "-qO-", "--post-data={\"key\":\"aw==\"}", "keelson-store:2379/v3/kv/put"]);
                await UntilAsync("", [.. run, "nc", "kubernetes", "443", "-e", "busybox", "true"]);
            }

            Assert.That(Run(1, "status", "--timeout=30s").Text, Does.Contain("3 of 3 members running"));
        }
        finally
        {
            _started.ForEach(static process => process.Dispose());
        }
    }

    private async Task<TestContainerd> StartRuntimeAsync(int machine)
    {
        TestContainerd runtime = await TestContainerd.StartAsync(network: _machines[machine].Path);
        string[] program =
            KeelsonProcess.Program is [_, var library] ? [library[..^".dll".Length]] : KeelsonProcess.Program;
        runtime.Import("localhost/keelson:VERSION", program);
        return runtime;
    }

    /// <summary>The image has only a shell, so the program and its libraries come from this machine.</summary>
    private void WriteManifests()
    {
        string dotnet = Path.GetFullPath($"{Path.GetDirectoryName(typeof(object).Assembly.Location)}/../../..");
        string[] folders = ["/lib", "/lib64", "/usr/lib", dotnet, Path.GetDirectoryName(KeelsonProcess.Program[^1])!];
        string Each(Func<string, string> rest) =>
            string.Join(", ", folders.Select((folder, index) => $"{{name: host{index}, {rest(folder)}}}"));

        File.Copy($"{Root}/eng/package/store.yaml", $"{_folder}/store.yaml");
        File.WriteAllText($"{_folder}/kustomization.yaml", $$"""
            resources: [store.yaml]
            patches:
              - patch: |
                  apiVersion: apps/v1
                  kind: StatefulSet
                  metadata: {name: keelson-store}
                  spec:
                    template:
                      spec:
                        securityContext: {runAsUser: 65532}
                        volumes: [{{Each(static folder => $"hostPath: {{path: {folder}}}")}}]
                        containers:
                          - name: store
                            env: [{name: DOTNET_ROOT, value: {{dotnet}} }]
                            volumeMounts: [{{Each(static folder => $"mountPath: {folder}, readOnly: true")}}]
            """);
    }

    private KeelsonProcess Start(int machine, string runtime, params string[] words)
    {
        _started.Add(PacketCluster.Start(
            _machines[machine],
            [
                .. words, $"--data-dir={_folder}/m{machine}", $"--hostname-override=m{machine}",
                "--container-runtime-endpoint", runtime, "--resolv-conf=/dev/null", "--eviction-hard", "",
                "--image-gc-high-threshold=0",
            ]));
        return _started[^1];
    }

    private ProcessResult Run(int machine, params string[] words) => Subprocess.Run(
        "nsenter",
        [$"--net={_machines[machine].Path}", .. KeelsonProcess.Program, .. words, $"--data-dir={_folder}/m{machine}"]);

    /// <summary>The words of the printed line, from "join" on.</summary>
    private string[] CreateLine(params string[] flags) =>
        Run(0, ["token", "create", .. flags]).RequireSuccess().Split('\n')
            .Single(static line => line.StartsWith("keelson join", StringComparison.Ordinal)).Split(' ')[1..];

    private Task<ProcessResult> KubectlAsync(params string[] words) => Subprocess.RunAsync(
        "nsenter",
        [
            $"--net={_lan.Router.Path}", $"{Root}/.peers/bin/kubectl", $"--kubeconfig={_folder}/m2/admin.kubeconfig",
            $"--cache-dir={_folder}/cache", .. words,
        ]);

    /// <summary>Repeats kubectl until it succeeds, and prints the text.</summary>
    private async Task UntilAsync(string text, params string[] words)
    {
        var waited = Stopwatch.StartNew();
        while (await KubectlAsync(words) is var result && !(result.Succeeded && result.Output.Contains(text)))
        {
            if (waited.Elapsed > TimeSpan.FromMinutes(3))
            {
                Assert.Fail($"kubectl {string.Join(' ', words)}: {result.Text}\n"
                    + (await KubectlAsync("get", "events")).Text + string.Concat(_started.Select(each => each.Text)));
            }

            await Task.Delay(TimeSpan.FromSeconds(2));
        }
    }
}
