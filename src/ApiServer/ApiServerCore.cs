using Keelson.ApiServer.Access;
using Keelson.ApiServer.Access.Bootstrap;
using Keelson.ApiServer.Access.Nodes;
using Keelson.ApiServer.Access.Reviews;
using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Aggregation;
using Keelson.ApiServer.Audit;
using Keelson.ApiServer.Definitions;
using Keelson.ApiServer.Edge;
using Keelson.ApiServer.Encryption;
using Keelson.ApiServer.Fairness;
using Keelson.ApiServer.Hub;
using Keelson.ApiServer.Matching;
using Keelson.ApiServer.Metrics;
using Keelson.ApiServer.Outbound;
using Keelson.ApiServer.PodSecurity;
using Keelson.ApiServer.Quotas;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tokens;
using Keelson.ApiServer.Usage;
using Keelson.ApiServer.Verbs;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer;

/// <summary>
/// Everything between a request and the store. It opens no socket, and takes all timestamps and timers from the given
/// clock, so that it also runs in simulations.
/// </summary>
internal sealed class ApiServerCore : IAsyncDisposable
{
    /// <summary>How long a start with an unhealthy KMS plugin waits before it listens all the same.</summary>
    private static readonly TimeSpan DegradedStartDelay = TimeSpan.FromSeconds(3);

    /// <summary>How much longer it waits if no object has needed the plugin, so that it is only slow.</summary>
    private static readonly TimeSpan SlowStartDelay = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _stop = new();
    private readonly ServerLoops _loops;
    private readonly NodeClient _nodes;
    private readonly ProxyVerb _proxy;
    private readonly WebhookCaller _caller;
    private readonly DynamicAdmission _dynamic;
    private readonly Authorizer _authorizer;
    private readonly Aggregator _aggregator;
    private readonly CustomResources _custom;
    private readonly NodeReadings _readings;
    private readonly TokenSigner _signer;
    private readonly ServiceAddresses _addresses;
    private readonly NamespaceLimits _quotas;
    private readonly EventHub _hub;
    private readonly AccessSources _sources;
    private readonly AccessControl _access;
    private readonly AuthenticationTrust _trust;
    private readonly ServerMetrics _metrics;
    private readonly AuditTrail? _audit;
    private readonly InFlightLimits _limits;
    private readonly FlowObjects _flows;
    private readonly ObjectCounts _counts;
    private readonly ResourceEncryption _encryption;
    private readonly HistoryCompactor _compactor;
    private readonly RequestGate _gate;
    private readonly ServedKinds _served;
    private readonly TimeProvider _time;
    private Task _running = Task.CompletedTask;
    private Task _initializing = Task.CompletedTask;

    private ApiServerCore(
        ApiServerOptions options, IKeyValueStore store, HttpServer server, TimeProvider time, ILogger logger)
    {
        _time = time;
        _loops = new ServerLoops(time, logger, _stop.Token);
        ServedKinds kinds = _served = KindTable.Create(time, options.EventLife);
        _encryption = new ResourceEncryption(options.Encryption, kinds, () => _metrics!.Meter, time, logger);
        var storage = new ObjectStorage(store, time) { Transformer = _encryption, Space = options.StoreSpace };
        Kinds = new KindCatalog(kinds);
        var policy = new PolicyView(storage, kinds, time, logger);
        var names = new RandomNames(options.Random);
        string[] ranges = [.. options.ServiceRanges.Select(static range => range.ToString())];
        _addresses =
            new ServiceAddresses(new(ranges, options.NodePorts, names, _encryption), store, kinds, time, logger);
        _caller = new WebhookCaller(storage, names, time) { Connect = options.ProxyConnect };
        _dynamic = CreateDynamicAdmission(options, storage, names, logger);
        _aggregator = CreateAggregator(options, storage, names, logger);
        _custom = CreateCustomResources(storage, names, logger);
        _quotas = new NamespaceLimits(storage, time, logger);
        _flows = new FlowObjects(storage, kinds, time, logger) { Writer = () => Writer! };
        Writer = new ObjectWriter(
            storage, new ObjectLifecycle(time, names), CreateAdmission(options, storage, policy, names))
        {
            Claims = _quotas.Before(_addresses.Writer),
        };
        _nodes = new NodeClient(options.Certificates.NodeClientTls()) { TrustsUnknown = options.TrustsUnknownNodes };
        _proxy = new ProxyVerb(new ObjectReader(storage), names, _nodes, options.ProxyConnect);
        _signer = new TokenSigner(options.Certificates.LoadTokenKey(), time, options.Access.ServiceAccounts);
        _sources = new AccessSources(options.Access, options.Certificates.Clients, time, logger);
        Authentication authentication = CreateAuthentication(options, storage, _signer, time);
        var graph = new NodeGraph(storage, kinds, logger);
        _readings = new NodeReadings(_nodes.ReadSummaryAsync, time, logger);
        _hub = new EventHub(storage, kinds.All, time, logger)
        {
            WindowBytesMax = options.EventWindowBytes,
            Follower = new ObjectFollowers(
                _quotas.Follower, _dynamic.Follower, _flows.Follower, policy, graph, _aggregator, _custom.Catalog),
        };
        _authorizer = new Authorizer(policy, new NodeAuthorizer(graph, storage, _hub), _sources.Authorizers);
        _access = new AccessControl(
            policy, _authorizer, authentication, new BootstrapRoles(Writer, kinds, time, logger), time);
        _trust = new AuthenticationTrust(Writer, kinds, options.Certificates) { OtherProxies = _sources.Proxies };
        Kinds.Withdrawn += _hub.Keep;
        _limits = CreateLimits(options);
        _metrics = new ServerMetrics(Kinds, _limits);
        _flows.Control = CreateFlowControl(options);
        _audit = options.Audit is { } audit ? new AuditTrail(audit, _metrics.Meter, time, logger) : null;
        var reviews = new ReviewDispatcher(policy, _authorizer, authentication, time);
        Application = new ApiApplication(CreateDispatcher(storage, reviews), _access, _limits, server, logger)
        {
            Metrics = _metrics,
            Gate = _gate = new RequestGate(options.StoreSpace),
            Audit = _audit,
            Flows = _flows.Control,
            Time = time,
            RequestTimeout = options.RequestTimeout,
        };
        _counts = new ObjectCounts(_metrics.Meter, storage, Kinds);
        _compactor = new HistoryCompactor(store, time, logger)
        {
            Interval = options.CompactionInterval,
            BytesMax = options.HistoryBytesMax,
            Written = () => _hub.WrittenBytes,
        };
    }

    /// <summary>The served kinds; they can change while the server runs.</summary>
    public KindCatalog Kinds { get; }

    public ObjectWriter Writer { get; }

    /// <summary>Answers requests, whichever way they come.</summary>
    public ApiApplication Application { get; }

    /// <param name="options">Those about sockets are ignored.</param>
    /// <param name="store">Holds all of the server's state.</param>
    /// <param name="server">Says when to stop, and how much memory answers may take.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Receives errors.</param>
    /// <exception cref="IOException">The store does not answer.</exception>
    /// <exception cref="FormatException">A file that the options name is invalid.</exception>
    public static async Task<ApiServerCore> StartAsync(
        ApiServerOptions options, IKeyValueStore store, HttpServer server, TimeProvider time, ILogger logger)
    {
        var core = new ApiServerCore(options, store, server, time, logger);
        try
        {
            await core.StartAsync();
            return core;
        }
        catch (IOException exception) when (core._encryption.LastFault is { } fault)
        {
            await core.DisposeAsync();
            throw new IOException(
                $"the start needs objects that cannot be decrypted or encrypted ({fault}): the file of "
                + "--encryption-provider-config must have all keys that are in use, and its plugins must run",
                exception);
        }
        catch
        {
            await core.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="ApiServerNode.AddNode"/>
    public void AddNode(string name, Func<byte[]> summarize) => _nodes.Summaries[name] = summarize;

    /// <summary>Makes this server an endpoint of the service "kubernetes", once it is known where it listens.</summary>
    public Task AnnounceAsync(System.Net.IPEndPoint own) =>
        _addresses.AnnounceAsync(own, Writer, () => _gate.IsOpen);

    public async ValueTask DisposeAsync()
    {
        await _addresses.DisposeAsync();
        await _stop.CancelAsync();
        await _initializing;
        await _running;
        await _hub.DisposeAsync();
        await _aggregator.DisposeAsync();
        await _access.DisposeAsync();
        _readings.Dispose();
        _signer.Dispose();
        _proxy.Dispose();
        _caller.Dispose();
        _nodes.Dispose();
        _audit?.Dispose();
        _metrics.Dispose();
        _stop.Dispose();
    }

    /// <summary>The admission plugins in their order. A missing namespace is reported before any other error.</summary>
    private AdmissionChain CreateAdmission(
        ApiServerOptions options, ObjectStorage storage, PolicyView policy, RandomNames names) => new(
    [
        .. _dynamic.After(
        [
            new LeaseFencing(storage), new NamespaceLifecycle(storage), _custom.Plugin, .. _quotas.Plugins,
            new PodServiceAccount(storage, names), new NodeRestriction(storage), new PodPriority(storage, _time),
            .. options.TaintsNewNodes ? new[] { new NewNodeTaint() } : [],
            new PodSecurityAdmission(storage), new PodTolerations(), new PodRuntimeClass(storage),
            new DefaultStorageClass(storage), new StorageInUse(), new ClaimResize(storage),
            new CreateOnUpdate(() => _authorizer), new RoleAdmission(policy, () => _authorizer),
            new DeviceAdminAccess(storage), new CertificateAdmission(() => _authorizer),
            new DefaultIngressClass(storage),
        ]),
        _aggregator, .. _addresses.Plugins, _flows,
    ]);

    /// <summary>With flow control they only count requests, and guard the memory of responses.</summary>
    private static InFlightLimits CreateLimits(ApiServerOptions options) => options.HasFlowControl
        ? new(int.MaxValue, int.MaxValue) { Unsent = options.UnsentAnswers }
        : new(options.ReadsInFlightMax, options.WritesInFlightMax) { Unsent = options.UnsentAnswers };

    private FlowControl? CreateFlowControl(ApiServerOptions options) => options.HasFlowControl
        ? new((long)options.ReadsInFlightMax + options.WritesInFlightMax, options.ThreadsPerFlow, _metrics.Meter, _time)
        : null;

    private DynamicAdmission CreateDynamicAdmission(
        ApiServerOptions options, ObjectStorage storage, RandomNames names, ILogger logger) => new(
        new MatchServices(storage, Kinds, _time, logger)
        {
            Authorizer = () => _authorizer,
            Series = new AdmissionSeries(() => _metrics.Meter),
        },
        _caller,
        names)
        {
            ChecksTypes = options.ChecksPolicyTypes,
        };

    private Aggregator CreateAggregator(
        ApiServerOptions options, ObjectStorage storage, RandomNames names, ILogger logger) => new(
        new AggregationServices(storage, () => Writer, _served, _time, logger)
        {
            Identity = options.Certificates.LoadFrontProxy(),
            Connect = options.ProxyConnect,
        },
        names);

    private CustomResources CreateCustomResources(ObjectStorage storage, RandomNames names, ILogger logger) => new(
        new DefinitionServices(storage, Kinds, () => Writer, _time, logger) { Webhooks = _caller, Random = names },
        _aggregator.Registered);

    private Dispatcher CreateDispatcher(ObjectStorage storage, ReviewDispatcher reviews)
    {
        var services = new VerbServices(storage, _hub, Writer, _time)
        {
            Tokens = new TokenIssuer(storage, _signer, _time),
            Review = _dynamic,
            Nodes = _nodes,
            Proxy = _proxy,
        };
        return new Dispatcher(Kinds, services, new ResourceVerbs(_served, services), reviews)
        {
            Aggregator = _aggregator,
            Definitions = _custom.Catalog,
            Usage = new UsageApi(services, _served, _readings),
        };
    }

    private Authentication CreateAuthentication(
        ApiServerOptions options, ObjectStorage storage, TokenSigner signer, TimeProvider time) => new(
        new ClientCertificates(options.Certificates.Clients, time),
        _sources,
        [
            .. options.TokenFile is { } file ? new[] { new TokenFile(File.ReadLines(file)) } : [],
            .. _sources.Issuers is { } issuers ? new[] { issuers } : [],
            new BootstrapAuthenticator(new(storage), signer.Options.Audiences, time),
            new TokenSecretAuthenticator(new(storage), signer, Writer, _served.Find(Secret.Definition), time),
            new ServiceAccountAuthenticator(storage, signer, time),
            .. _sources.Tokens is { } webhook ? new[] { webhook } : [],
        ])
        {
            Audiences = signer.Options.Audiences,
        };

    private async Task StartAsync()
    {
        bool isHealthy = await _encryption.StartAsync();
        _running = Task.WhenAll(_encryption.RunAsync(_loops), _custom.RunAsync(_stop.Token));
        _hub.Start();
        if (isHealthy)
        {
            await InitializeAsync(_stop.Token);
            return;
        }

        // The objects that a start needs may be encrypted. Until the plugin is back, the gate tells clients so.
        _initializing = _loops.RunAsync(InitializeAsync);
        await Task.WhenAny(_initializing, Task.Delay(DegradedStartDelay, _time));
        if (_encryption.LastFault is null)
        {
            await Task.WhenAny(_initializing, Task.Delay(SlowStartDelay, _time));
        }
    }

    private async Task InitializeAsync(CancellationToken stopping)
    {
        // Some default roles belong to these namespaces.
        bool isComplete = await SystemObjects.CreateAsync(Writer, _served, _time, stopping);
        await _addresses.StartAsync(stopping);
        await _access.StartAsync(stopping);
        await Task.WhenAll(_trust.WriteAsync(stopping), _flows.RestoreAsync(stopping));
        _gate.Open();
        _running = Task.WhenAll(
            _running,
            isComplete
                ? Task.CompletedTask
                : _loops.RunAsync(stop => SystemObjects.TrackTokensAsync(Writer, _served, _time, stop)),
            _sources.RunAsync(_loops),
            _flows.RunAsync(_loops),
            _loops.RunAsync(stop => _limits.RunAsync(_time, stop)),
            _loops.RunAsync(stop => _counts.RunAsync(_time, stop)),
            _loops.RunAsync(_compactor.RunAsync),
            _loops.RunAsync(stop => _trust.RunAsync(_time, stop)),
            _dynamic.RunAsync(Writer, _loops),
            _audit is null ? Task.CompletedTask : _loops.RunAsync(_audit.RunAsync));
    }
}
