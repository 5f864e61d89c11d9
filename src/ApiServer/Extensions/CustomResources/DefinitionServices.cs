using System.Diagnostics.Metrics;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport.Webhooks;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>The dependencies of the code that serves definitions.</summary>
internal sealed record DefinitionServices(ObjectStorage Storage, KindCatalog Kinds, TimeProvider Time, ILogger Logger)
{
    /// <summary>Reaches the webhooks that convert objects.</summary>
    public required WebhookCaller Webhooks { get; init; }

    public required RandomNames Random { get; init; }

    public required Meter Meter { get; init; }

    /// <inheritdoc cref="LoopMetrics"/>
    public WakeLoop CreateLoop(string name) => new(Time, Logger, new LoopMetrics(Meter, name));

    /// <summary>A write that the server makes on its own behalf.</summary>
    public WriteRequest Write(KindDescription kind, string name, CancellationToken cancellation) =>
        new(Kinds.Current.Find(kind), "", name) { User = UserInfo.Server, Cancellation = cancellation };
}
