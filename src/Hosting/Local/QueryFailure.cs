namespace Keelson.Hosting.Local;

/// <summary>Why a query has no result. The text is for people, and code decides by the kind.</summary>
internal sealed record QueryFailure(string Text, FailureKind Kind = FailureKind.Other)
{
    public override string ToString() => Text;
}

internal enum FailureKind
{
    Other,
    TimedOut,

    /// <summary>None of this machine's CAs has signed the other side's certificate.</summary>
    UnknownAuthority,

    /// <summary>The other side does not accept this machine's credentials.</summary>
    Unauthorized,

    /// <summary>The masters say that this machine has lost its name.</summary>
    Removed,

    /// <summary>A member of another cluster responds at the address.</summary>
    OtherCluster,

    /// <summary>The other side responds, but is no machine of a release that may run beside this one.</summary>
    Unsupported,
}
