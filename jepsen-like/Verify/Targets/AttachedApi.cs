using System.Text.Json.Nodes;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Workloads;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Kubernetes;
using Keelson.Chaos.Reporting;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Targets;

/// <summary>A running Kubernetes API. The run creates a namespace, and only ConfigMaps in it.</summary>
internal sealed class AttachedApi : IAttachedTarget, IApiServer
{
    private readonly string _namespace = IAttachedTarget.NewName();
    private readonly Uri _url;
    private readonly HttpMessageHandler _handler;
    private ObjectLoad? _load;
    private bool _ownsNamespace;

    public AttachedApi(string kubeconfig, string? context)
    {
        (_url, _handler) = Connect(kubeconfig, context);

        // The regular connection retries requests. This one sends each once.
        Api = new ApiClient(new HttpConnection(new HttpMessageInvoker(_handler), _url, "keelson-verify"));
    }

    public string Name => _url.Authority;

    public ApiClient Api { get; }

    public IReadOnlyList<string> Members => [Name];

    public int DefaultKeys => 200;

    public double LowestRate => 25;

    public WriteBudget? Budget { get; set; }

    public static (Uri Url, HttpMessageHandler Handler) Connect(string kubeconfig, string? context)
    {
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(kubeconfig, context);
        var createHandler = ServerConnector.PrepareHandlers(access, TimeProvider.System, TimeSpan.FromSeconds(10));
        return (access.Server, createHandler(access));
    }

    public async Task OpenAsync(RunRecord run, CancellationToken stopping)
    {
        using var http = new HttpClient(_handler, disposeHandler: false) { Timeout = TimeSpan.FromSeconds(30) };
        string version = await http.GetStringAsync(new Uri($"{_url.AbsoluteUri.TrimEnd('/')}/version"), stopping);
        run.Servers.Add(new ServerRecord(Name, $"Kubernetes {JsonNode.Parse(version)?["gitVersion"]}"));
        run.Note($"The run's objects are in the namespace {_namespace}");
        try
        {
            // A request without a response may have created it.
            _ownsNamespace = true;
            using var timeout = new CancellationTokenSource(http.Timeout);
            await Api.CreateAsync(new Namespace { Metadata = { Name = _namespace } }, timeout.Token);
        }
        catch (ApiException refusal) when (refusal.Code < 500)
        {
            _ownsNamespace = false;
            throw;
        }
    }

    public Leftovers? FindLeftovers() => !_ownsNamespace ? null : new(
        $"the namespace {_namespace}",
        RemoveAsync,
        "That namespace was deleted.",
        $"Unless it is terminating, remove it with: kubectl delete namespace {_namespace}");

    public void Disconnect() => _handler.Dispose();

    public async Task<bool> ServesAsync(int member) =>
        await Polling.TryAsync(timeout => Api.FindAsync<Namespace>("", _namespace, timeout)) is not null;

    public Task<int?> FindLeaderAsync() => Task.FromResult<int?>(null);

    public IEnumerable<FaultRecipe> ListFaults(ChaosOptions options, RunClock clock) =>
        options.Commands.Select(fault => fault.RecipeFor([_url]));

    public IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock, Stretch stretch) =>
        new ObjectWorkload(options, [this], clock, _namespace, stretch.Number);

    public Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options) =>
        (_load ??= new ObjectLoad(Api, _namespace, Budget!)).MeasureAsync(plan, options);

    private async Task<bool> RemoveAsync(CancellationToken timeout)
    {
        Namespace? left = await Api.FindAsync<Namespace>("", _namespace, timeout);
        if (left is { Metadata.DeletionTimestamp: null })
        {
            await Api.DeleteAsync(left, null, timeout);
        }

        return left is null;
    }
}
