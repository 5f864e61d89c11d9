namespace Keelson.NodeAgent.Isolation;

/// <summary>The service manager that owns the cgroups, on a machine whose runtime has the driver systemd.</summary>
public interface ISlices
{
    /// <summary>Starts the slice if it is new. The properties last until it stops.</summary>
    /// <exception cref="IOException">The manager refuses, or does not respond.</exception>
    Task SetAsync(string slice, Dictionary<string, ulong> properties, CancellationToken cancellation);

    /// <inheritdoc cref="SetAsync" path="/exception"/>
    Task StopAsync(string slice, CancellationToken cancellation);
}
