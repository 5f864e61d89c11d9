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
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long a machine has to be healthy before its turn ends.</summary>
    public static TimeSpan Steadiness { get; } = TimeSpan.FromSeconds(5);

    /// <summary>When it was stopped.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>False if another plugin is to connect the pods, which can only be installed afterwards.</summary>
    public bool AwaitsPodNetwork { get; init; } = true;

    public async Task<string?> FindVoteErrorAsync()
    {
        MachineFile? machine = MachineFile.Find(directory);
        if (machine?.Role == MachineRole.Node)
        {
            return null;
        }

        var survey = new StoreSurvey(directory, machine, MachineDirectory.ReadSettings(directory), SurveyTimeout, time);
        StoreFacts store = await survey.RunAsync();
        StoreMemberFacts? own = store.Members.FirstOrDefault(member => machine is null || member.Name == machine.Name);
        string? doubt = own is null ? "it does not respond" : own.Error?.Text ?? own.Doubt;
        return store.IsExternal || doubt is null ? null : $"the vote of its store member does not count: {doubt}";
    }

    /// <summary>For a master, whose kubeconfig names its own API server.</summary>
    public Task<string?> FindServerErrorAsync() => AskAsync(static async (client, end) =>
        await client.FindAsync<Namespace>("", "kube-system", end) is null ? "its API server has no objects" : null);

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
