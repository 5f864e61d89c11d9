using Keelson.Store.Host.Engine;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Marks the identity file of a member while authentication is enabled. A program without authentication refuses a
/// marked directory; without the mark it would let everybody in.
/// </summary>
internal sealed class AuthEnabledMark(MemberOrigin origin)
{
    private readonly Lock _lock = new();
    private bool _isSet = origin.HasUsers;

    /// <summary>
    /// The settings have changed. On the apply loop, before the caller who changed them is answered.
    /// </summary>
    /// <exception cref="Base.Seams.DiskException">The disk failed.</exception>
    public void Follow(StoreEngine engine)
    {
        lock (_lock)
        {
            bool hasUsers = engine.State.IsProtected;
            if (hasUsers != _isSet)
            {
                IdentityFile.Write(engine.Disk, origin with { HasUsers = hasUsers });
                _isSet = hasUsers;
            }
        }
    }

    /// <summary>Writes the identity file again if it is missing or damaged, and returns whether it was.</summary>
    public bool Mend(Base.Seams.IDisk disk)
    {
        lock (_lock)
        {
            if (IdentityFile.IsWhole(disk))
            {
                return false;
            }

            IdentityFile.Write(disk, origin with { HasUsers = _isSet });
            return true;
        }
    }
}
