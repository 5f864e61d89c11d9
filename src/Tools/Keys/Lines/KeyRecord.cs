using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>What an import takes from one line.</summary>
/// <param name="Lease">0 for none.</param>
/// <param name="TtlSeconds">What the lease had left; 0 if it had ended.</param>
internal readonly record struct KeyRecord(Bytes Key, Bytes Value, LeaseId Lease = default, long TtlSeconds = 0)
{
    public bool HasExpired => Lease != 0 && TtlSeconds == 0;
}
