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
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(kubeconfig, context);
        _url = access.Server;
        _handler = ServerConnector.PrepareHandlers(access, TimeProvider.System, TimeSpan.FromSeconds(10))(access);

        // The regular connection retries requests. This one sends each once.
        Api = new ApiClient(new HttpConnection(new HttpMessageInvoker(_handler), _url, "keelson-verify"));
    }

    public string Name => _url.Authority;

    public ApiClient Api { get; }

    public IReadOnlyList<string> Members => [Name];

    public int DefaultKeys => 200;

    public double LowestRate => 25;

    public WriteBudget? Budget { get; set; }

    public async Task OpenAsync(RunRecord run, CancellationToken stopping)
    {
        using var http = new HttpClient(_handler, disposeHandler: false) { Timeout = IAttachedTarget.CleanupTime };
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

    public async Task CloseAsync(RunRecord run)
    {
        try
        {
            if (_ownsNamespace)
            {
                Console.WriteLine($"deleting the namespace {_namespace}");
                await Polling.UntilAsync("it is gone", RemoveAsync, 2 * IAttachedTarget.CleanupTime);
                run.Note("That namespace was deleted.");
            }
        }
        catch (TimeoutException failure)
        {
            throw new IOException(
                $"the namespace {_namespace} is left ({failure.Message}). Unless it is terminating, remove it with: "
                + $"kubectl delete namespace {_namespace}",
                failure);
        }
        finally
        {
            _handler.Dispose();
        }
    }

    public async Task<bool> ServesAsync(int member) =>
        await Polling.TryAsync(timeout => Api.FindAsync<Namespace>("", _namespace, timeout)) is not null;

    public Task<int?> FindLeaderAsync() => Task.FromResult<int?>(null);

    public IEnumerable<FaultRecipe> ListFaults(ChaosOptions options, RunClock clock) =>
        options.Commands.Select(fault => fault.RecipeFor([_url]));

    public IChaosWorkload CreateWorkload(ChaosOptions options, RunClock clock) =>
        new ObjectWorkload(options, [this], clock, _namespace);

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
