using Keelson.Base.Seams;
using Keelson.Store.Host.Engine;

namespace Keelson.StoreServer.Membership;

/// <summary>Keeps the marks in a running member's identity file, by which older programs refuse its store.</summary>
internal sealed class IdentityMarks(MemberOrigin origin)
{
    private readonly Lock _lock = new();
    private volatile MemberOrigin _written = origin;

    /// <summary>
    /// The settings have changed. On the apply loop, before the caller who changed them is answered: without the mark,
    /// a program without authentication would let everybody in.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void FollowUsers(StoreEngine engine)
    {
        lock (_lock)
        {
            bool hasUsers = engine.State.IsProtected;
            if (hasUsers != _written.HasUsers)
            {
                Write(engine.Disk, _written with { HasUsers = hasUsers });
            }
        }
    }

    /// <summary>
    /// Called for each state. The roots keep 0.6.0 from opening a compressed store, but its check before a rollback
    /// reads only this file. The plan of that rollback is a write, so the mark is there in time.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void FollowFormat(StoreEngine engine)
    {
        if (_written.IsCompressing || !engine.IsCompressing)
        {
            return;
        }

        lock (_lock)
        {
            try
            {
                Write(engine.Disk, _written with { IsCompressing = true });
            }
            catch (DiskException exception) when (exception.Error == DiskError.Full)
            {
                // The member can serve without the mark, and tries again with the next state.
            }
        }
    }

    /// <summary>Writes the identity file again if it is missing or damaged, and returns whether it was.</summary>
    public bool Mend(IDisk disk)
    {
        lock (_lock)
        {
            if (IdentityFile.IsWhole(disk))
            {
                return false;
            }

            Write(disk, _written);
            return true;
        }
    }

    private void Write(IDisk disk, MemberOrigin marked)
    {
        IdentityFile.Write(disk, marked);
        _written = marked;
    }
}
