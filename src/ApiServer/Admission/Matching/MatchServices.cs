using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>What webhooks and policies work with.</summary>
internal sealed record MatchServices(ObjectStorage Storage, KindCatalog Kinds, TimeProvider Time, ILogger Logger)
{
    private readonly PerKindSetCache<KindIndex> _index = new(static kinds => new KindIndex(kinds));

    public required Authorizer Authorizer { get; init; }

    public required AdmissionSeries Series { get; init; }

    public KindIndex Index => _index.From(Kinds.Current);
}
