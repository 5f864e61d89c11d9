using Keelson.Base.Identity;
using Keelson.Store.Checkpoint;

namespace Keelson.StoreServer.CatchUp;

/// <summary>Options and callbacks of a <see cref="StateReceiver"/>.</summary>
internal sealed record StateReceiverOptions
{
    public required MemberId Self { get; init; }

    /// <summary>Whether the transfer may continue from this member's own state.</summary>
    public Func<bool> TrustsOwnState { get; init; } = static () => true;

    /// <summary>Sends a request to another member; returns at once, and may lose it.</summary>
    public required Action<StateMessage> Send { get; init; }

    /// <summary>Called once, when the state is complete and ready to be installed. Must be quick.</summary>
    public required Action<RootRecord> Completed { get; init; }

    /// <summary>Called when the received data is invalid; it is then fetched again.</summary>
    public required Action<string> Refused { get; init; }

    /// <summary>
    /// Called with the first piece and every ten seconds: the received bytes of revision history, and the revision
    /// reached.
    /// </summary>
    public Action<long, Revision> Progressed { get; init; } = static (_, _) => { };

    /// <summary>The disk failed: the member must stop.</summary>
    public required Action<Exception> Failed { get; init; }

    /// <summary>The time after which a missing piece is requested again.</summary>
    public required long RetryMilliseconds { get; init; }
}
