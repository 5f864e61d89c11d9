namespace Keelson.Client.Elections;

/// <summary>Who leads the store, to a candidate that has a member of it in its process.</summary>
internal enum StoreLeader
{
    /// <summary>Nobody whom the election could follow: an arbiter, or anyone while a master is too old.</summary>
    NoCandidate,

    ThisCandidate,

    OtherCandidate,
}
