using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.Transport.Tunnels;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>What every stage of a server is built with.</summary>
internal sealed record ServerContext(ApiServerOptions Options, TimeProvider Time, ILogger Logger)
{
    public Meter Meter { get; } = new("Keelson.ApiServer");

    /// <summary>The oldest, until the store has been read.</summary>
    public ServedFeatures Features { get; } = new(FeatureSet.Oldest);

    public RandomNames Names { get; } = new(Options.Random);

    public ServerKeys Keys { get; } = new(Options.KeyFiles, Options.Certificates, Logger);

    public NodeDialer Nodes { get; } =
        new(Options.Certificates is { } own ? own.MasterClientTls : null, TimeProvider.System);

    /// <summary>For pods, and for what else a Service or a webhook's URL may name.</summary>
    public Dialer Pods => field ??= new() { Nodes = Nodes, Connect = Options.ProxyConnect };
}
