using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Host.Scrubbing;

/// <summary>The first damage that was found in a store, until it is gone. Any thread.</summary>
/// <param name="found">Is told of each damage that is reported, also of known damage.</param>
internal sealed class KnownDamage(IDisk disk, Action<StoreDamageException> found)
{
    private readonly Lock _lock = new();
    private volatile StoreDamageException? _first = DamageNote.Read(disk);
    private bool _isClosed;

    public StoreDamageException? First => _first;

    /// <summary>Returns false, and does nothing, if the exception is not about damage.</summary>
    public bool Report(Exception exception)
    {
        if (StoreDamageException.Find(exception) is not { } damage)
        {
            return false;
        }

        lock (_lock)
        {
            if (_isClosed)
            {
                return true;
            }

            if (_first is null)
            {
                _first = damage;
                TryNote(damage);
            }
        }

        found(damage);
        return true;
    }

    /// <summary>Called when a whole scrub, at whose start this damage was known, has found nothing.</summary>
    public void Forget(StoreDamageException? damage)
    {
        lock (_lock)
        {
            if (damage is not null && damage == _first)
            {
                DamageNote.Delete(disk);
                _first = null;
            }
        }
    }

    /// <summary>Called before the disk is closed.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
        }
    }

    private void TryNote(StoreDamageException damage)
    {
        try
        {
            DamageNote.Write(disk, damage);
        }
        catch (DiskException)
        {
            // This error must not hide the damage from the caller. A disk that cannot write stops the store anyway.
        }
    }
}
