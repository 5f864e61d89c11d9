using System.Collections.Concurrent;
using Keelson.Simulation.Checking;
using Operation = Keelson.Simulation.Model.Operation;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Records calls that read and write one value, and checks them with the simulation's search.</summary>
internal sealed class RegisterHistory
{
    /// <summary>The value of a key that does not exist.</summary>
    public const string Missing = "none";

    private static readonly OrderSearch<string> Search = new(Step, static value => value);

    private readonly ConcurrentQueue<Call> _calls = new();
    private long _time;

    public async Task RecordAsync(int client, Func<Task<(string? Saw, string? Left)>> call)
    {
        long invoked = Interlocked.Increment(ref _time);
        (string? saw, string? left) = await call();
        _calls.Enqueue(new Call(invoked, client, new Access(saw, left), invoked)
        {
            Returned = Interlocked.Increment(ref _time),
            Outcome = CallOutcome.Answered,
        });
    }

    public void AssertLinearizable() => Assert.That(
        Search.IsLinearizable(Missing, [.. _calls]),
        () => string.Join('\n', _calls.Select(static call => $"[{call.Invoked}, {call.Returned}] {call.Request}")));

    private static string? Step(string value, Call call)
    {
        var access = (Access)call.Request;
        return access.Saw is null || access.Saw == value ? access.Left ?? value : null;
    }

    /// <param name="Saw">The value that the call found; null if it did not look.</param>
    /// <param name="Left">The value that the call wrote; null if it wrote nothing.</param>
    private sealed record Access(string? Saw, string? Left) : Operation;
}
