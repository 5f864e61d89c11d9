using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Cri;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>Whether a machine works again after a restart. Each method returns null if it does.</summary>
internal sealed class MachineHealth(string directory, TimeProvider time)
{
    private const string Unregistered = "it is not registered yet";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How long a machine has to run without a symptom before the masters examine it.</summary>
    public static TimeSpan Steadiness { get; } = TimeSpan.FromSeconds(5);

    /// <summary>When it was stopped.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>False if another plugin is to connect the pods, which can only be installed afterwards.</summary>
    public bool AwaitsPodNetwork { get; init; } = true;

    /// <summary>
    /// Finds what would keep the masters from taking this machine back. They can judge everything else themselves.
    /// </summary>
    /// <param name="node">The node that has to report; null for none.</param>
    public async Task<Symptom?> FindSymptomAsync(string? node)
    {
        try
        {
            // A restore has stopped such a machine on purpose.
            return RestoreHold.Find(directory) is not null ? null
                : ProcessSurvey.Find(directory) is { IsPaused: true } ? new(SymptomKind.Hang, "its process is paused")
                : await FindSymptomAsync(MachineFile.Find(directory), node);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new(SymptomKind.Failure, exception.Message);
        }
    }

    public Task<string?> FindNodeErrorAsync(string name) => AskAsync(async (client, end) =>
    {
        Node? node = await client.FindAsync<Node>("", name, end);
        NodeCondition? ready = node?.Status.Conditions?.Find(static condition => condition.Type == "Ready");

        // The former process' report says nothing about this one. The API's times are whole seconds.
        if (ready?.LastHeartbeatTime?.AddSeconds(1) <= Since)
        {
            return "it has not reported since its start";
        }

        bool lacksOnlyNetwork = ready is { Status: "False" } && CriResponses.IsOnlyNetworkError(ready.Message);
        return ready is { Status: "True" } || (lacksOnlyNetwork && !AwaitsPodNetwork)
            ? null
            : ready?.Message ?? Unregistered;
    });

    private async Task<Symptom?> FindSymptomAsync(MachineFile? machine, string? node)
    {
        bool isNode = machine?.Role == MachineRole.Node;
        if (!isNode)
        {
            var survey =
                new StoreSurvey(directory, machine, MachineDirectory.ReadSettings(directory), SurveyTimeout, time);
            Symptom? symptom = Symptom.Of(await survey.RunAsync(), machine?.Name);
            if (symptom is not null || machine is { IsArbiter: true })
            {
                return symptom;
            }
        }

        // A master's kubeconfig names its own API server. A node may always read its own object.
        Node? own = null;
        string? error = await AskAsync(async (client, end) =>
        {
            own = await client.FindAsync<Node>("", node ?? machine?.Name ?? "none", end);
            return null;
        });
        if (error is not null)
        {
            return isNode
                ? new(SymptomKind.CutOff, $"it reaches no master: {error}")
                : new(SymptomKind.Failure, $"its API server fails: {error}");
        }

        NodeCondition? ready = own?.Status.Conditions?.Find(static condition => condition.Type == "Ready");
        return node is not null && ready?.Status == "Unknown"
            ? new(SymptomKind.Hang, "its node no longer reports, although the API can be reached from it")
            : null;
    }

    private async Task<string?> AskAsync(Func<ApiClient, CancellationToken, Task<string?>> ask)
    {
        MachineFile? machine = MachineFile.Find(directory);
        string kubeconfig =
            Path.Combine(directory, machine is { IsMaster: false } ? "node.kubeconfig" : "admin.kubeconfig");
        try
        {
            using var timeout = new CancellationTokenSource(RequestTimeout, time);
            return File.Exists(kubeconfig) ? await ask(Connect(machine, kubeconfig), timeout.Token) : Unregistered;
        }
        catch (OperationCanceledException)
        {
            return "the API server does not respond yet";
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            return exception.Message;
        }
    }

    private ApiClient Connect(MachineFile? machine, string kubeconfig)
    {
        if (machine is not { IsMaster: false })
        {
            return ApiClient.FromKubeconfig(kubeconfig);
        }

        var servers = new ApiServers(KnownMasters.ReadNamed(directory, machine))
        {
            EarliestGeneration = FollowedGeneration.Read(directory),
        };
        servers.Learn(KnownMasters.ReadLearned(directory));
        return ApiClient.Connect(new ClientOptions { Kubeconfig = kubeconfig, Servers = servers });
    }
}
