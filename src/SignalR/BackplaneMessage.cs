using Microsoft.AspNetCore.SignalR;

namespace Keelson.SignalR;

/// <summary>What one instance tells all others (docs/formats/scale-out.md).</summary>
internal abstract record BackplaneMessage
{
    /// <summary>A call of a client's method.</summary>
    /// <param name="Excluded">Connections that do not get it.</param>
    /// <param name="Payloads">The call in each of the hub's protocols.</param>
    public sealed record Send(
        Audience Audience,
        IReadOnlyList<string> Names,
        IReadOnlyList<string> Excluded,
        IReadOnlyList<SerializedMessage> Payloads) : BackplaneMessage;

    /// <summary>Asks whoever has a connection to add it to a group, or to take it out.</summary>
    public sealed record Regroup(string Id, string Connection, string Group, bool IsMember) : BackplaneMessage;

    /// <summary>Asks whoever has a connection to call a method, and to return its result.</summary>
    public sealed record Invoke(string Id, string Connection, IReadOnlyList<SerializedMessage> Payloads)
        : BackplaneMessage;

    /// <summary>The sender no longer waits for the result of an <see cref="Invoke"/>.</summary>
    public sealed record Abandon(string Id) : BackplaneMessage;

    /// <summary>Whether the sender has the connection of a <see cref="Regroup"/> or an <see cref="Invoke"/>.</summary>
    public sealed record Answer(string Id, bool HasConnection) : BackplaneMessage;

    /// <param name="Completion">The client's message in its protocol; null if there is none.</param>
    /// <param name="Error">Why there is none.</param>
    public sealed record Completed(string Id, SerializedMessage? Completion, string Error) : BackplaneMessage;

    /// <summary>The place of one of the sender's <see cref="LocalTurns"/>. Other instances ignore it.</summary>
    public sealed record Turn(string Id) : BackplaneMessage;
}
