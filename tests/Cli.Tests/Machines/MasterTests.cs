using Keelson.Client;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: masters join with one line, any of them may be lost, and they leave and come back.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class MasterTests
{
    [Test]
    public async Task Master_ThatRejectsAnonymousRequests_PrintsNoJoinLine()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0", "--anonymous-auth=false");

        await machines.ExpectAsync(1, ["token", "create", "--master"], 1, "no master can join", "--authentication-c");
        (_, string text) = await machines.RunAsync(1, "token", "create");
        Assert.That(text, Does.Match(@"--token \w{6}\.\w{16}").And.Contain("Only a kubelet"));
        Assert.That(text, Does.Not.Contain("keelson join"));
    }

    [Test]
    public async Task Masters_CompareTheFileOfAnAdmissionPlugin_AtTheJoin_AndWhileTheyRun()
    {
        using var machines = new LoopbackMachines();
        string Configure(int machine, string? level)
        {
            string folder = Directory.CreateDirectory($"{machines.DirectoryOf(machine)}-rules").FullName;
            File.WriteAllText($"{folder}/all.yaml", "plugins: [{name: PodSecurity, path: pods.yaml}]");
            if (level is not null)
            {
                File.WriteAllText($"{folder}/pods.yaml", $$"""
                    apiVersion: pod-security.admission.config.k8s.io/v1
                    kind: PodSecurityConfiguration
                    defaults: {enforce: {{level}} }
                    """);
            }

            return $"--admission-control-config-file={folder}/all.yaml";
        }

        await machines.UpAsync(1, "--simulated-nodes", "0", Configure(1, "baseline"));
        string[] line = [.. await machines.CreateLineAsync(1, "--master"), Configure(2, level: null)];
        await machines.ExpectAsync(2, [.. line, .. machines.FlagsOf(2)], 1, "all.yaml names is missing here");
        Configure(2, "baseline");
        await machines.JoinAsync(2, line);

        await machines[2].KillAsync();
        await machines.JoinAsync(2, "join", Configure(2, "privileged"));
        await machines.UntilAsync("the report", () => Task.FromResult(machines[1].Text.Contains(
            "a file that --admission-control-config-file names is one way on m1", StringComparison.Ordinal)));
    }

    [Test]
    public async Task ThreeMasters_OutliveTheFirst_ReplaceIt_AndLeave()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0", "--cluster-cidr", "10.77.0.0/16");
        await machines.UntilAsync("the first election", async () => await FindLeaderAsync(machines, 1) == "m1");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.JoinAsync(3, [.. line, "--simulated-nodes", "0"]);
        await WriteAsync(machines, 3, "before");

        await machines[1].KillAsync();
        ApiClient second = machines.ClientOf(2);
        await WriteAsync(machines, 2, "after");
        await second.CreateAsync(new Node { Metadata = new() { Name = "deck" } });
        await machines.UntilAsync(
            "the work of other controllers, with the first master's flags",
            async () => (await second.GetAsync<Node>("", "deck")).Spec.PodCIDR.StartsWith(
                "10.77.", StringComparison.Ordinal));
        Assert.That(await FindLeaderAsync(machines, 2), Is.AnyOf("m2", "m3"));
        await machines.UntilAsync("a long lease, which only the store's leader writes", async () =>
            (await second.GetAsync<Lease>("kube-system", "kube-scheduler")).Spec is { LeaseDurationSeconds: 15 } spec
            && !spec.HolderIdentity!.StartsWith("m1_", StringComparison.Ordinal));

        Directory.Delete(machines.DirectoryOf(1), recursive: true);
        await machines.JoinAsync(1, await machines.CreateLineAsync(2, "--master"));
        Assert.That(await ReadAsync(machines, 1), Is.EqualTo(["after", "before"]));

        (int code, string text) = await machines.RunAsync(2, "leave");
        Assert.That(code, Is.Zero, text);
        Assert.That(await machines[2].WaitForExitAsync(), Is.Zero);
        Assert.That(Directory.GetFiles(machines.DirectoryOf(2), "*.key", SearchOption.AllDirectories), Is.Empty);
        (code, text) = await machines.RunAsync(1, "leave", "m3");
        Assert.That(code, Is.Zero, text);
        await machines[3].WaitForLineAsync("this master has left its cluster");
        await WriteAsync(machines, 1, "alone");
        Assert.That((await machines.RunAsync(1, "leave")).Text, Does.Contain("m1 is the only master"));
    }

    [Test]
    public async Task ClusterThatBeganAlone_GetsAMaster_WhichGoesOnAlone()
    {
        using var machines = new LoopbackMachines();
        await machines.Start(1, "up", "--api-port", "0").WaitForLineAsync("Ctrl+C");
        await WriteAsync(machines, 1, "alone");
        Assert.That((await machines.RunAsync(1, "token", "create")).Text, Does.Contain("--bind-address 0.0.0.0"));
        await machines[1].KillAsync();
        await machines.UpAsync(1);
        Assert.That((await machines.RunAsync(1, "token", "create")).Text, Does.Contain("No other machine reaches"));
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        Assert.That((await machines.ClientOf(2).ListAsync<Node>()).Items, Has.Count.EqualTo(3), "simulated nodes stay");

        await machines[1].KillAsync();
        await machines[2].KillAsync();
        Assert.That((await machines.RunAsync(2, "up")).Text, Does.Contain("`keelson join --data-dir"));
        await machines.JoinAsync(2, "join", "--force-new-cluster");
        await WriteAsync(machines, 2, "again");
        Assert.That(await ReadAsync(machines, 2), Is.EqualTo(["again", "alone"]));
        string version = (await machines.ClientOf(2).ListAsync<Node>()).Metadata.ResourceVersion;
        Assert.That(version, Has.Length.GreaterThan(9), "the revisions of lost writes are skipped");
    }

    [Test]
    public async Task MastersOverAStoreElsewhere_ShareItAndTheirRules_AndElectOneLeader()
    {
        using var machines = new LoopbackMachines();
        string store = $"http://{machines.AddressOf(9)}:22379";
        machines.Start(9, "store", "--listen-client-urls", store, "--advertise-client-urls", store);
        string tokens = $"{machines.DirectoryOf(1)}.csv";
        await File.WriteAllTextAsync(tokens, "sesame,ada,1\n");
        await machines.UpAsync(
            1, "--store-endpoints", store, "--token-auth-file", tokens, "--api-audiences=harbour", "--log-level=info");
        await machines.UntilAsync("the first election", async () => await FindLeaderAsync(machines, 1) == "m1");
        await JoinWithOtherRulesAsync(machines, tokens);
        await WriteAsync(machines, 1, "shared");
        await machines[1].WaitForLineAsync("\"caller\":\"Controllers\"");
        await machines[1].WaitForLineAsync("\"caller\":\"Scheduler\"");
        await machines[1].KillAsync();
        await machines.UntilAsync("the second election", async () => await FindLeaderAsync(machines, 2) == "m2");
        Assert.That(await ReadAsync(machines, 2), Is.EqualTo(["shared"]));
        Assert.That(Path.Combine(machines.DirectoryOf(2), "store"), Does.Not.Exist);

        // The store has no member for a master, and the one that is off has no node either.
        async Task<bool> IsNamedAsync() =>
            (await machines.RunAsync(2, "status")).Text.Contains("master m1 does not run", StringComparison.Ordinal);
        await machines.UntilAsync("the status to name the master that is off", IsNamedAsync);
        Assert.That((await machines.RunAsync(2, "leave", "m1")).Text, Does.Contain("m1 has left the cluster"));
        Assert.That(await IsNamedAsync(), Is.False);
        Assert.That((await machines.RunAsync(2, "leave")).Text, Does.Contain("m2 is the only master that runs"));
        Assert.That((await machines.RunAsync(2, "leave", "m1")).Text, Does.Contain("there is no node, master or"));
    }

    [Test]
    public async Task WrongLines_SayWhatIsWrong_AndLeaveNoKeys()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1);
        string[] line = await machines.CreateLineAsync(1, "--master");
        string[] ofNodes = await machines.CreateLineAsync(1);
        string[] With(string flag, string value) =>
            [.. line.Select((word, index) => index > 0 && line[index - 1] == flag ? value : word)];
        async Task RefusesAsync(string[] wrong, string reason)
        {
            (int code, string text) = await machines.RunAsync(2, [.. wrong, .. machines.FlagsOf(2)]);
            Assert.That(text, Does.Contain(reason));
            Assert.That(code, Is.EqualTo(1));
            Assert.That(Path.Combine(machines.DirectoryOf(2), "pki"), Does.Not.Exist);
        }

        await RefusesAsync(With("--ca-hash", $"sha256:{new string('0', 64)}"), "a master of another cluster");
        await RefusesAsync(With("--key", new string('0', 64)), "--key does not belong to this token");
        await RefusesAsync(With("--token", ofNodes[3]), "this token is for nodes");
        await RefusesAsync(With("join", $"{machines.AddressOf(7)}:26443"), "Does a master listen there");
        Assert.That(
            (await machines.RunAsync(1, "token", "list")).Text,
            Does.Contain(line[3][..6]).And.Not.Contain(line[3][7..]));
        await machines.RunAsync(1, "token", "delete", line[3]);
        await RefusesAsync(line, "does not know this token");
    }

    /// <summary>The second master is refused with other tokens, and noticed when it lacks a flag.</summary>
    private static async Task JoinWithOtherRulesAsync(LoopbackMachines machines, string tokens)
    {
        string[] line = await machines.CreateLineAsync(1, "--master");
        File.Move(tokens, $"{tokens}.copy");
        await File.WriteAllTextAsync(tokens, "sesame,eve,1\n");
        Assert.That(
            (await machines.RunAsync(2, [.. line, .. machines.FlagsOf(2)])).Text,
            Does.Contain($"{tokens} here is not what theirs was"));

        await machines.JoinAsync(2, [.. line, $"--token-auth-file={tokens}.copy", "--without=api-audiences"]);
        string error = await machines[2].WaitForLineAsync("masters answer by different rules");
        Assert.That(error, Does.Match("--api-audiences is one way on m1@.*; missing on m2@"));
        Assert.That(error, Does.Not.Contain("--token-auth-file"));
        await machines.ExpectStatusAsync(1, 1, "FAULT  rules         --api-audiences is one way");
    }

    private static async Task<string?> FindLeaderAsync(LoopbackMachines machines, int master) =>
        (await machines.ClientOf(master).FindAsync<Lease>("kube-system", "kube-controller-manager"))
        ?.Spec.HolderIdentity?.Split('_')[0];

    private static Task WriteAsync(LoopbackMachines machines, int master, string name) => machines.UntilAsync(
        $"a write at m{master}",
        async () => await machines.ClientOf(master).ApplyAsync(
            new ConfigMap { Metadata = new() { Namespace = "default", Name = name, Labels = new() { ["test"] = "" } } },
            "test") is not null);

    private static async Task<string[]> ReadAsync(LoopbackMachines machines, int master) =>
    [
        .. (await machines.ClientOf(master).ListAsync<ConfigMap>("default", new() { LabelSelector = "test" })).Items
            .Select(static map => map.Metadata.Name),
    ];
}
