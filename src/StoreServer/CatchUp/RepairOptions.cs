using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.StoreServer.CatchUp;

/// <summary>What a member needs to repair itself, and whom it tells.</summary>
internal sealed record RepairOptions
{
    /// <summary>The other members, which must be known without a readable state.</summary>
    public required Func<IReadOnlyList<MemberId>> ListOthers { get; init; }

    /// <summary>Called before each repair.</summary>
    public Action<StoreDamageException> Beginning { get; init; } = static _ => { };

    /// <summary>
    /// Called repeatedly while the cluster works without this member. If it throws, the member fails.
    /// </summary>
    public Action<StoreDamageException> Dispensable { get; init; } = static _ => { };

    /// <summary>Whether <see cref="Dispensable"/> would throw, because the disk has had too many repairs.</summary>
    public Func<bool> IsWornOut { get; init; } = static () => false;

    /// <summary>Called when the damage has disappeared before it was repaired.</summary>
    public Action Gone { get; init; } = static () => { };

    /// <summary>Called when the damaged state was replaced.</summary>
    public Action<StoreDamageException> Repaired { get; init; } = static _ => { };

    /// <summary>Called once when no other member can help; see <see cref="MemberRepair.IsHopeless"/>.</summary>
    public Action<StoreDamageException> Hopeless { get; init; } = static _ => { };

    /// <summary>Called repeatedly from then on, until the cluster has the CORRUPT alarm.</summary>
    public Action RaiseAlarm { get; init; } = static () => { };

    /// <summary>Called once when a member without others has damage that it cannot repair.</summary>
    public Action<StoreDamageException> Remains { get; init; } = static _ => { };
}
