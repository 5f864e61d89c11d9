using Keelson.Base.Seams;
using Keelson.StoreServer.Membership;

namespace Keelson.StoreServer.Startup;

/// <summary>A member's directory while its engine is closed.</summary>
internal interface IMemberDirectory
{
    /// <summary>The full path, for messages.</summary>
    string Path { get; }

    /// <summary>Works on the data directory alone, with its lock.</summary>
    void Use(Action<IDisk> work);

    /// <summary>Examines the store, wherever its log is.</summary>
    StoreContent ReadContent();

    /// <summary>What shows that only one of data directory and separate log is left; null if nothing does.</summary>
    string? FindLostHalf();

    /// <summary>Keeps a copy of a store that is about to be overwritten, and may be the last of some writes.</summary>
    /// <param name="store">The directory and its log, which the caller has open.</param>
    void KeepCopy(IDisk store, string cause);

    /// <summary>Leaves the directory without a store and an identity. Safe to interrupt and repeat.</summary>
    /// <param name="lostWrites">Why the store may be the last copy of some writes; null if it is not.</param>
    void Vacate(string? lostWrites);
}
