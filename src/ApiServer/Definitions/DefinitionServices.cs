using Keelson.ApiServer.Outbound;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Definitions;

/// <summary>What definitions are followed with. The writer is made later, as its admission waits for them.</summary>
internal sealed record DefinitionServices(
    ObjectStorage Storage, KindCatalog Kinds, Func<ObjectWriter> Writer, TimeProvider Time, ILogger Logger)
{
    /// <summary>Reaches the webhooks that convert objects.</summary>
    public required WebhookCaller Webhooks { get; init; }

    public required RandomNames Random { get; init; }

    /// <summary>A write of the server's own.</summary>
    public WriteRequest Write(KindDescription kind, string name, CancellationToken cancellation) =>
        new(Kinds.Current.Find(kind), "", name) { User = UserInfo.Server, Cancellation = cancellation };
}
