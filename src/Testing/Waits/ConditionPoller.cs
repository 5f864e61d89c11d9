using System.Diagnostics;
using System.Text.Json.Nodes;
using Keelson.Base;
using Keelson.Objects.CoreV1;
using Keelson.Testing.Clocks;

namespace Keelson.Testing.Waits;

/// <summary>Reads something until it is as wanted, and otherwise explains what it was.</summary>
/// <param name="timeout">In real time.</param>
internal sealed class ConditionPoller(ApiClient client, ReconcileFailures failing, TimeSpan timeout)
{
    private const int EventsMax = 10;
    private const int FailuresMax = 5;

    private static readonly ExponentialBackoff Delays = new(RetryDelays.UntilThreadActs, RetryDelays.WithinRequest);

    public async Task<T> WaitForConditionAsync<T>(
        ObjectKey key, string type, string status, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind => (await WaitForObjectAsync<T>(
            key,
            found => found is not null && HasCondition(found, type, status),
            $"have the condition {type}={status}",
            cancellation))!;

    /// <param name="goal">Completes "waiting for Pod default/web to".</param>
    public Task<T?> WaitForObjectAsync<T>(
        ObjectKey key, Func<T?, bool> isDone, string goal, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind => WaitAsync(
            stop => client.FindAsync<T>(key.Namespace, key.Name, stop),
            isDone,
            $"{T.Definition.Name} {key} to {goal}",
            cancellation);

    /// <param name="goal">Completes "waiting for".</param>
    public async Task<T> WaitAsync<T>(
        Func<CancellationToken, Task<T>> read, Func<T, bool> isDone, string goal, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        for (TimeSpan delay = Delays.First; ; delay = Delays.After(delay))
        {
            // The last read begins after the deadline, so that a pause in a debugger fails no wait.
            bool isLast = timeout != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(start) >= timeout;
            (T state, Exception? error) = await TryReadAsync(read, cancellation);
            if (error is null && isDone(state))
            {
                return state;
            }

            if (isLast)
            {
                string last = error is not null ? $"The last read failed: {error.Message}"
                    : state is null ? "It does not exist."
                    : $"Last state:\n{StateText.Of(state)}";
                string events = await DescribeEventsAsync(state as KubernetesObject, cancellation);
                (string Work, Exception Failure)[] failures = failing.List();
                throw new TimeoutException(
                    $"Waited {timeout.TotalSeconds} s for {goal}. {last}{events}{Describe(failures)}",
                    error ?? failures.FirstOrDefault().Failure);
            }

            await Task.Delay(delay, cancellation);
        }
    }

    private static string Describe((string Work, Exception Failure)[] failures) =>
        string.Concat(failures.Take(FailuresMax).Select(static each => $"\n{each.Work} threw {each.Failure}"))
        + (failures.Length > FailuresMax ? $"\n{failures.Length - FailuresMax} more are failing." : "");

    private static async Task<(T, Exception?)> TryReadAsync<T>(
        Func<CancellationToken, Task<T>> read, CancellationToken cancellation)
    {
        try
        {
            return (await read(cancellation), null);
        }
        catch (Exception exception) when (!cancellation.IsCancellationRequested)
        {
            return (default!, exception);
        }
    }

    /// <summary>As in <c>kubectl wait</c>, a condition about an earlier generation does not count.</summary>
    private static bool HasCondition(KubernetesObject value, string type, string wanted)
    {
        JsonNode? status = JsonNode.Parse(StateText.JsonOf(value), null, new() { MaxDepth = int.MaxValue })!["status"];
        return (status?["conditions"] as JsonArray ?? []).OfType<JsonObject>().Any(condition =>
            type.Equals($"{condition["type"]}", StringComparison.OrdinalIgnoreCase)
            && wanted.Equals($"{condition["status"]}", StringComparison.OrdinalIgnoreCase)
            && !((long?)(condition["observedGeneration"] ?? status!["observedGeneration"])
                < value.Metadata.Generation));
    }

    /// <summary>The object's own events and all warnings: a Deployment's trouble is in those of its pods.</summary>
    private async Task<string> DescribeEventsAsync(KubernetesObject? about, CancellationToken cancellation)
    {
        string lines = string.Concat((await client.ListAsync<Event>(cancellation: cancellation)).Items
            .Where(each => each.Type == "Warning" || each.InvolvedObject.Uid == about?.Metadata.Uid)
            .OrderBy(static each => each.LastTimestamp ?? each.Metadata.CreationTimestamp)
            .TakeLast(EventsMax)
            .Select(static each => $"\n  {each.Type} {each.Reason} {each.InvolvedObject.Kind} "
                + $"{new ObjectKey(each.InvolvedObject.Namespace, each.InvolvedObject.Name)}: {each.Message}"));
        return lines.Length == 0 ? "" : $"\nEvents:{lines}";
    }
}
