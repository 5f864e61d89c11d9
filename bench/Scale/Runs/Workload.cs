using System.Diagnostics;
using Keelson.Bench.Scale.Clients;
using Keelson.Bench.Scale.Nodes;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Bench.Scale.Runs;

/// <summary>What the cluster's administrator does: deploys applications, deletes pods, and lists them.</summary>
internal sealed class Workload(ScaleOptions options, ApiSession session, RunScope scope, PodLedger pods)
{
    private const int Replicas = 30;
    private const int PodsPerNamespace = 3000;

    /// <summary>Enough to keep a control plane busy.</summary>
    private const int PendingMax = 300;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ListPeriod = TimeSpan.FromSeconds(10);

    private IEnumerable<string> Namespaces => Enumerable.Range(0, ((options.Pods - 1) / PodsPerNamespace) + 1)
        .Select(static index => NamespaceOf(index * PodsPerNamespace));

    /// <summary>Returns when the controllers have prepared all namespaces.</summary>
    public async Task PrepareAsync(NodeProfile profile)
    {
        foreach (string name in Namespaces)
        {
            await CreateAsync<Namespace>("/api/v1/namespaces", name, """ "spec":{}""");
        }

        foreach (string name in Namespaces.Append("kube-node-lease"))
        {
            await WaitForAsync($"/api/v1/namespaces/{name}/serviceaccounts/default");
            await WaitForAsync($"/api/v1/namespaces/{name}/configmaps/kube-root-ca.crt");
        }

        if (profile.ImpersonatesNetworkUser)
        {
            // For Kubernetes. Keelson has roles of these names, and keeps them.
            string user = profile.NetworkUser;
            await GrantAsync(user, "User", user, """{"apiGroups":["*"],"resources":["*"],"verbs":["list","watch"]}""");
            await GrantAsync($"{user}-impersonator", "Group", "system:nodes", $$"""
                {"apiGroups":[""],"resources":["users"],"resourceNames":["{{user}}"],"verbs":["impersonate"]}
                """);
        }
    }

    /// <summary>Returns when all pods run and their Deployments say so.</summary>
    public async Task DeployAsync()
    {
        for (int first = 0; first < options.Pods; first += Replicas)
        {
            await scope.WaitUntilAsync(() => pods.Pending.Value + Replicas <= PendingMax);
            await DeployAsync(NamespaceOf(first), first / Replicas, Math.Min(Replicas, options.Pods - first));
        }

        await WaitForPodsAsync();
        foreach (string name in Namespaces)
        {
            while (await CountAsync<Deployment>(
                $"/apis/apps/v1/namespaces/{name}/deployments",
                static deployment => deployment.Status.ReadyReplicas != deployment.Spec.Replicas) > 0)
            {
                await Task.Delay(PollPeriod, scope.Stop);
            }
        }
    }

    /// <summary>Keeps its pace however slow the server is. A replacement counts as two changes.</summary>
    public async Task ChurnAsync()
    {
        TimeSpan duration = TimeSpan.FromSeconds(options.SteadySeconds);
        await Task.WhenAll(
            Task.Delay(duration, scope.Stop),
            options.Churn == 0 ? Task.CompletedTask : Task.WhenAll(
                RepeatAsync(TimeSpan.FromSeconds(2.0 / options.Churn), duration, ReplacePodAsync),
                RepeatAsync(ListPeriod, duration, ListNamespaceAsync)));
        await WaitForPodsAsync();
    }

    public async Task ReplacePodAsync() =>
        await session.CallAsync(HttpMethod.Delete, pods.TakeVictim(), null, scope.Stop);

    public Task WaitForPodsAsync() =>
        scope.WaitUntilAsync(() => pods.Pending.Value == 0 && pods.OnNodes.Value == options.Pods);

    /// <summary>Checks the nodes' counts against what the server has.</summary>
    public async Task VerifyAsync()
    {
        await CountAsync<Node>("/api/v1/nodes", session.Traffic.Observe);
        int running = await CountAsync<Pod>("/api/v1/pods", static pod => pod.Status.Phase == "Running");
        if (running != options.Pods)
        {
            throw new InvalidDataException($"expected {options.Pods} running pods, but the server lists {running}");
        }
    }

    private static string NamespaceOf(int pod) => $"bench-{pod / PodsPerNamespace}";

    private static string DeploymentSpec(string app, int replicas, bool hasConfig)
    {
        string volumes = !hasConfig ? "" : $$"""
            {"name":"config","configMap":{"name":"{{app}}"} },{"name":"secret","secret":{"secretName":"{{app}}"} }
            """;
        string mounts = !hasConfig ? "" : """
            {"name":"config","mountPath":"/etc/web"},{"name":"secret","mountPath":"/etc/keys"}
            """;
        return $$"""
            "spec":{"replicas":{{replicas}},"selector":{"matchLabels":{"app":"{{app}}"} },
            "template":{"metadata":{"labels":{"app":"{{app}}"} },"spec":{"volumes":[{{volumes}}],
            "containers":[{"name":"web","image":"{{NodeDocuments.Image}}","ports":[{"containerPort":8080}],
            "resources":{"requests":{"cpu":"100m","memory":"128Mi"} },"volumeMounts":[{{mounts}}]}]} } }
            """;
    }

    private async Task DeployAsync(string space, int number, int replicas)
    {
        (string app, string core) = ($"web-{number}", $"/api/v1/namespaces/{space}");
        bool hasConfig = options.ConfigEvery > 0 && number % options.ConfigEvery == 0;
        if (hasConfig)
        {
            string data = $$""" "data":{"value":"{{new string('A', 1024)}}"}""";
            await CreateAsync<ConfigMap>($"{core}/configmaps", app, data);
            await CreateAsync<Secret>($"{core}/secrets", app, data);
        }

        if (options.ServiceEvery > 0 && number % options.ServiceEvery == 0)
        {
            await CreateAsync<Service>(
                $"{core}/services", app, $$""" "spec":{"selector":{"app":"{{app}}"},"ports":[{"port":8080}]}""");
        }

        for (int replica = 0; replica < replicas; replica++)
        {
            pods.Expect(app);
        }

        await CreateAsync<Deployment>(
            $"/apis/apps/v1/namespaces/{space}/deployments", app, DeploymentSpec(app, replicas, hasConfig));
    }

    private async Task GrantAsync(string role, string kind, string subject, string rule)
    {
        const string group = "rbac.authorization.k8s.io";
        await CreateAsync<ClusterRole>($"/apis/{group}/v1/clusterroles", role, $"\"rules\":[{rule}]");
        await CreateAsync<ClusterRoleBinding>($"/apis/{group}/v1/clusterrolebindings", role, $$"""
            "roleRef":{"apiGroup":"{{group}}","kind":"ClusterRole","name":"{{role}}"},
            "subjects":[{"apiGroup":"{{group}}","kind":"{{kind}}","name":"{{subject}}"}]
            """);
    }

    private Task<byte[]?> CreateAsync<T>(string path, string name, string fields)
        where T : ApiDocument, IDescribedKind =>
        session.CreateAsync<T>(path, $$"""{"metadata":{"name":"{{name}}"},{{fields}} }""", scope.Stop);

    private async Task WaitForAsync(string path)
    {
        while (await session.CallAsync(HttpMethod.Get, path, null, scope.Stop) is null)
        {
            await Task.Delay(PollPeriod, scope.Stop);
        }
    }

    private Task<int> ListNamespaceAsync() =>
        CountAsync<Pod>($"/api/v1/namespaces/{NamespaceOf(Random.Shared.Next(options.Pods))}/pods", null);

    /// <param name="matches">Null to decode nothing.</param>
    private async Task<int> CountAsync<T>(string path, Func<T, bool>? matches)
        where T : ApiDocument, IDescribedKind
    {
        while (true)
        {
            int count = 0;
            void Count(ReadOnlySpan<byte> item) =>
                count += matches is null || matches(session.Format.Decode<T>(item)) ? 1 : 0;
            if (await session.ListAsync($"{path}?limit=500", null, Count, scope.Stop) is { Version: not null })
            {
                return count;
            }

            await Task.Delay(PollPeriod, scope.Stop);
        }
    }

    private async Task RepeatAsync(TimeSpan period, TimeSpan duration, Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        List<Task> started = [];
        for (TimeSpan due = TimeSpan.Zero; due < duration; due += period)
        {
            TimeSpan left = due - Stopwatch.GetElapsedTime(began);
            await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero, scope.Stop);
            started.Add(work());
        }

        await Task.WhenAll(started);
    }
}
