using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Clients;

/// <summary>All clients of a run.</summary>
internal interface IChaosWorkload
{
    int CallCount { get; }

    /// <param name="calling">Stops the readers and writers.</param>
    /// <param name="watching">Stops those that wait for the effects, and so run longer.</param>
    Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching);

    /// <summary>Writes once more, reads everything at each member, and waits for the watches.</summary>
    /// <exception cref="TimeoutException">A member did not answer in time.</exception>
    Task WaitForFinalWriteAsync(CancellationToken stopping);

    /// <summary>Call it only after all clients have stopped.</summary>
    Findings Check();
}
