using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>A call that was judged, or that needs no permission.</summary>
internal interface IPermittedCall
{
    /// <summary>What it may read: see <see cref="AccessPermit"/>.</summary>
    long Permit { get; }

    /// <summary>
    /// Under which settings it may write, as a Settings request: a write that comes after a change of the users is not
    /// applied. Empty for none.
    /// </summary>
    ReadOnlyMemory<byte> Conditions { get; }

    /// <summary>
    /// That the user may write all keys of the leases that the call is about: others may attach keys to them before it
    /// is applied. Empty if there are none, and for users who may write everything.
    /// </summary>
    ReadOnlyMemory<byte> LeaseConditions { get; }

    /// <summary>What the user may do with keys; null for everything.</summary>
    KeyPermissions? Limits { get; }

    /// <summary>Whether this member has applied all that was acknowledged before the call.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// The request for the log: it is applied only if the users are still those by whom it was permitted. It may have
    /// conditions already: the fields of joined messages are those of both.
    /// </summary>
    /// <param name="kind">What the request is.</param>
    /// <param name="request">Its message.</param>
    /// <param name="hasLeaseConditions">False while a member has a program that does not understand them.</param>
    byte[] Condition(RequestKind kind, ReadOnlySpan<byte> request, bool hasLeaseConditions) =>
    [
        .. Conditions.Span,
        // Whoever renews a lease deletes nothing.
        .. hasLeaseConditions && kind != RequestKind.LeaseKeepAlive ? LeaseConditions.Span : default,
        .. kind == RequestKind.Conditional ? request : ConditionalRequest.Of(kind, request),
    ];
}
