using Keelson.Base.Identity;

namespace Keelson.Caching;

/// <summary>
/// A value in this instance's memory, or the place for one that is on its way. Only <see cref="LocalCopies"/> changes
/// it, under its lock.
/// </summary>
internal sealed class LocalCopy(string key)
{
    private volatile object? _value;

    public string Key => key;

    /// <summary>The removals that concern it.</summary>
    public List<CacheSubject> Subjects { get; } = [];

    /// <summary>The value is younger than all removals up to this revision.</summary>
    public Revision AsOf { get; set; }

    /// <summary>The latest removal that has concerned it since its place was reserved.</summary>
    public Revision RemovedAt { get; set; }

    /// <summary>Whether the cache was paused when the place was reserved, which outdates it.</summary>
    public bool IsOfPause { get; init; }

    /// <summary>A timestamp: when the place was reserved, and later when the value came.</summary>
    public long Since { get; set; }

    public TimeSpan Lifetime { get; set; }

    /// <summary>Null before the value has come, and after its removal.</summary>
    public object? Value
    {
        get => _value;
        set => _value = value;
    }
}
