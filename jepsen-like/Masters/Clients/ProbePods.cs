using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>
/// A pod and a Service for each node. The pod logs and serves a greeting with its node's name, which shows whether a
/// request has reached the right one of several machines with the same address.
/// </summary>
internal sealed class ProbePods(Testbed testbed, Kubectl kubectl)
{
    public const string NamespaceName = "probes";
    public const string NamePrefix = "probe-";
    public const int Port = 8080;

    private ApiClient Api => testbed.Masters[0].Api;

    public static string GreetingOf(string node) => $"greetings from {node}";

    public async Task CreateAsync()
    {
        await WorkloadUser.ApplyAsync(Api, new Namespace { Metadata = { Name = NamespaceName } });
        foreach (string node in testbed.Runtimes.Select(static runtime => runtime.Name))
        {
            await WorkloadUser.ApplyAsync(Api, DaemonSetOf(node));
            await WorkloadUser.ApplyAsync(Api, new Service
            {
                Metadata = { Namespace = NamespaceName, Name = node },
                Spec = { Selector = new() { ["app"] = node }, Ports = [new() { Port = Port }] },
            });
        }
    }

    /// <summary>Null unless each node has a ready one.</summary>
    public Task<Pod[]?> FindReadyAsync() => FindReadyAsync(Api);

    /// <summary>Null if each node has a ready pod, and those reach each other. Only this master is asked.</summary>
    public async Task<string?> FindInTrafficAsync(MasterMachine master) => await FindReadyAsync(master.Api) is { } pods
        ? await FindInTrafficAsync(master.Machine, pods)
        : "not every node has a ready probe pod";

    private async Task<Pod[]?> FindReadyAsync(ApiClient api)
    {
        Pod[]? ready = await Polling.TryAsync<Pod[]>(async cancellation =>
        [
            .. (await api.ListAsync<Pod>(NamespaceName, null, cancellation)).Items.Where(ControlPlaneState.IsReady)
                .Where(static pod => pod.Metadata.Name!.StartsWith(NamePrefix, StringComparison.Ordinal)),
        ]);
        return ready?.Length == testbed.Runtimes.Count ? ready : null;
    }

    /// <summary>Null if each master reaches each pod, and each pod all pods and Services.</summary>
    public async Task<string?> FindProblemAsync()
    {
        if (await FindReadyAsync() is not { } pods)
        {
            return "not every node has a ready probe pod";
        }

        foreach (TestMachine master in testbed.Masters.Select(static master => master.Machine))
        {
            if (await FindInAccessAsync(master, pods) is { } problem)
            {
                return problem;
            }
        }

        return await FindInTrafficAsync(testbed.Machines[0], pods);
    }

    /// <summary>Null if each of the pods reaches all of them, by address and by the name of their Services.</summary>
    public async Task<string?> FindInTrafficAsync(TestMachine master, Pod[] pods)
    {
        string hosts = string.Join(' ', pods.Select(static pod => $"{pod.Status.PodIP} {pod.Spec.NodeName}"));
        string script = $"for host in {hosts}; do busybox timeout 2 busybox wget -qO- $host:{Port}/name || "
            + "{ echo no answer from $host; break; }; done";
        string expected =
            string.Join('\n', pods.SelectMany(static pod => Enumerable.Repeat(GreetingOf(pod.Spec.NodeName!), 2)));
        return FirstOf(await Task.WhenAll(
            pods.Select(pod => CompareAsync(master, expected, "exec", pod.Metadata.Name!, "--", "sh", "-c", script))));
    }

    /// <summary>Cgroups belong to the host, and only pods that terminate cleanly leave none behind.</summary>
    public Task RemoveAsync() => Polling.UntilAsync("all probe pods have ended", async cancellation =>
    {
        await Api.DeleteCollectionAsync(DaemonSet.Definition, NamespaceName, cancellation: cancellation);
        await Api.DeleteCollectionAsync(Pod.Definition, NamespaceName, cancellation: cancellation);
        return (await Api.ListAsync<Pod>(NamespaceName, null, cancellation)).Items.Count == 0;
    });

    private static string? FirstOf(string?[] problems) => problems.OfType<string>().FirstOrDefault();

    private static DaemonSet DaemonSetOf(string node)
    {
        List<string> command =
        [
            "sh", "-c",
            $"trap exit TERM; echo {GreetingOf(node)} >/tmp/name; cat /tmp/name; httpd -f -p {Port} -h /tmp & wait",
        ];
        return new DaemonSet
        {
            Metadata = { Namespace = NamespaceName, Name = NamePrefix + node },
            Spec =
            {
                Selector = new() { MatchLabels = new() { ["app"] = node } },
                Template =
                {
                    Metadata = { Labels = new() { ["app"] = node } },
                    Spec =
                    {
                        NodeSelector = new() { ["kubernetes.io/hostname"] = node },
                        Containers = [new() { Name = "main", Image = NodeRuntime.Image, Command = command }],
                    },
                },
            },
        };
    }

    /// <summary>Null if logs and exec reach each of the pods through this master.</summary>
    private async Task<string?> FindInAccessAsync(TestMachine master, Pod[] pods) => FirstOf(await Task.WhenAll(
        from pod in pods
        from words in (string[][])[["logs", pod.Metadata.Name!], ["exec", pod.Metadata.Name!, "--", "cat", "/tmp/name"]]
        select CompareAsync(master, GreetingOf(pod.Spec.NodeName!), words)));

    private async Task<string?> CompareAsync(TestMachine master, string expected, params string[] words)
    {
        string found = await kubectl.ReadAsync(master, [$"--namespace={NamespaceName}", .. words]);
        return found == expected
            ? null
            : $"kubectl {words[0]} {words[1]} through {master.Name} printed: {found.ReplaceLineEndings("; ")}";
    }
}
