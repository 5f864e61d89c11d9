using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Extensions.Aggregation;
using Keelson.ApiServer.Extensions.ResourceMetrics;
using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Handlers.Changes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Transport;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>The last stage: the handlers of all paths, with their connections to nodes and aggregated APIs.</summary>
internal sealed class HandlerStage : IAsyncDisposable
{
    private readonly ProxyHandler _proxy;
    private readonly NodeScraper _readings;

    public HandlerStage(
        ServerContext context,
        StorageStage storage,
        AuthorizationStage authorization,
        AdmissionStage admission,
        FilterStage filters)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        var aggregation = new AggregationServices(storage.Objects, admission.Writer, storage.BuiltIn, time, logger)
        {
            Identity = context.Keys.LoadFrontProxy(),
            KeyVersion = () => context.Keys.Version,
            Dialer = context.Pods,
        };
        Aggregator = new Aggregator(aggregation, context.Names);
        Aggregator.Registered.Changed += new AvailabilityMetrics(Aggregator.Registered, context.Meter).Update;
        admission.Writer.AddObservers(Aggregator);
        Nodes = new NodeClient(
            context.Keys.NodeClientTls,
            keyVersion: () => context.Keys.Version,
            dialer: new Dialer { Nodes = context.Nodes })
        {
            TrustsUnknown = options.TrustsUnknownNodes,
            AddressTypes = options.NodeAddressTypes,
        };
        _proxy = new ProxyHandler(new ObjectReader(storage.Objects), context.Names, Nodes, context.Pods);
        _readings = new NodeScraper(Nodes.ReadSummaryAsync, time, logger);
        var services = new HandlerServices(storage.Objects, storage.Cacher, admission.Writer, time)
        {
            Tokens = new TokenIssuer(storage.Objects, filters.Signer, time),
            Review = admission.Dynamic,
            Namespaces = admission.Namespaces,
            Nodes = Nodes,
            Proxy = _proxy,
        };
        var resources = new ResourceHandlers(storage.BuiltIn, services);
        Dispatcher = new Dispatcher(storage.Kinds, services, resources, filters.Reviews)
        {
            Health = new HealthHandler(storage.Objects, options.GenerationBegan),
            Aggregator = Aggregator,
            Definitions = admission.Definitions.Catalog,
            ChangeLog = new ChangeLogApi(storage.Objects, storage.Kinds, storage.ChangeLog)
            {
                IsBackup = options.IsReadOnly,
            },
            Debug = new ZPages(options.Flags, time),
            Dumps = filters.Flows.Control is { } flows ? new(flows) : null,
            Store = new StoreReports(options.DescribeStore, time),
            Machine = new MachinePages(options.RespondAsMachine),
            Records = new MachineRecordPages(authorization.Machines, services),
            Tunnels = new TunnelHandler(context.Nodes, filters.Certificates.Find),
            Usage = new ResourceMetricsApi(services, storage.BuiltIn, _readings),
        };
    }

    public Aggregator Aggregator { get; }

    public NodeClient Nodes { get; }

    public Dispatcher Dispatcher { get; }

    public async ValueTask DisposeAsync()
    {
        await Aggregator.DisposeAsync();
        _readings.Dispose();
        _proxy.Dispose();
        Nodes.Dispose();
    }
}
