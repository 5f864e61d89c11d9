using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>What all informers of a process share.</summary>
/// <param name="Connection">The server, as the user who may read.</param>
/// <param name="Time">For retry delays and watch timeouts.</param>
/// <param name="DetectsChanges">Whether to detect mutations of cached objects.</param>
/// <param name="Stop">Ends all informers.</param>
internal sealed record InformerServices(
    IApiConnection Connection, TimeProvider Time, ILogger Logger, bool DetectsChanges, CancellationToken Stop);
