using System.Text;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.Network.WireGuard;
using Keelson.NodeAgent.Clocks;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>Makes a node's keys, replaces them when a rotation asks, and keeps the public ones in its Node.</summary>
internal sealed class KeyPublisher(WireGuardOptions options, WireGuardTools tools, SteadyClock clock)
{
    /// <summary>The time for a write to come back through the watch, or before a failed one is repeated.</summary>
    private static readonly TimeSpan EchoTime = TimeSpan.FromSeconds(5);

    private (PublishedKeys Keys, DateTimeOffset At)? _sent;
    private Task<string?> _sending = Task.FromResult<string?>(null);

    /// <summary>Null before the first <see cref="FollowAsync"/>.</summary>
    public NodeKeys? Keys { get; private set; }

    /// <summary>Why other nodes do not have the keys; null if they do, or may any moment.</summary>
    public string? Problem { get; private set; }

    /// <summary>Does not wait for the API server, whose outage must not hold up the search for peers.</summary>
    public async Task FollowAsync(Node own, CancellationToken cancellation)
    {
        Keys ??= await NodeKeys.FindAsync(options, tools, cancellation);
        string? wanted = PublishedKeys.WantedRotationOf(own);
        Keys ??= await NodeKeys.CreateAsync(options, wanted ?? "", tools, cancellation);
        string? obstacle = null;
        try
        {
            if (wanted is not null && wanted != Keys.Published.Rotation)
            {
                Keys = await NodeKeys.CreateAsync(options, wanted, tools, cancellation);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The node must still learn the others' new keys, or a full disk would cut its pods off.
            obstacle = $"this node keeps its old WireGuard keys: {exception.Message}";
        }

        if (PublishedKeys.Of(own) == Keys.Published)
        {
            (_sent, Problem) = (null, obstacle);
            return;
        }

        bool isRepeated = _sent?.Keys == Keys.Published;
        if (!_sending.IsCompleted || (isRepeated && clock.Now - _sent!.Value.At < EchoTime))
        {
            return;
        }

        Problem = !isRepeated ? null
            : await _sending ?? "other nodes are not shown this node's WireGuard keys: upgrade all masters";
        _sent = (Keys.Published, clock.Now);
        _sending = TryPublishAsync(own, $"{Keys.Published}", cancellation);
    }

    /// <param name="keys">Null takes them back.</param>
    /// <returns>Why it failed; null if it did not.</returns>
    public async Task<string?> TryPublishAsync(Node own, string? keys, CancellationToken cancellation)
    {
        var annotations = new JsonObject { [WellKnown.WireGuardKeysAnnotation] = keys };
        byte[] patch = Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{{annotations}} } }""");
        try
        {
            await options.Client.PatchAsync(own, patch, PatchType.Merge, cancellation);
            return null;
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception)
            || exception is OperationCanceledException)
        {
            return $"the annotation {WellKnown.WireGuardKeysAnnotation} was not written: {exception.Message}";
        }
    }
}
