using Keelson.Client.Caches;
using Microsoft.Extensions.Logging;

namespace Keelson.Controllers.Loop;

/// <summary>What all controllers of a process share.</summary>
/// <param name="ClientOf">A client for a service account in the namespace kube-system.</param>
/// <param name="Logger">Receives their logs.</param>
/// <param name="Kinds">All that the server has.</param>
internal sealed record ControllerServices(
    SharedInformers Informers,
    Func<string, ApiClient> ClientOf,
    TimeProvider Time,
    ILogger Logger,
    KnownKinds Kinds)
{
    /// <summary>Gets the metrics of the work queues; null for none.</summary>
    public System.Diagnostics.Metrics.Meter? Meter { get; init; }
}
