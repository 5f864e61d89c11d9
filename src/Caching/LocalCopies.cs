using System.Runtime.InteropServices;
using Keelson.Base.Identity;
using Microsoft.Extensions.Caching.Memory;

namespace Keelson.Caching;

/// <summary>
/// The values in this instance's memory. A place is reserved before its value is read or made, so that it notices each
/// removal from then on, and no value is kept that is older than one of them.
/// </summary>
/// <remarks>
/// The index has exactly the places that are reserved or kept. Nothing is remembered of a removal once it is applied.
/// </remarks>
internal sealed class LocalCopies(IMemoryCache memory, TimeProvider time)
{
    private static readonly Revision AfterAll = new(long.MaxValue);

    private readonly Lock _gate = new();
    private readonly Dictionary<CacheSubject, HashSet<LocalCopy>> _index = [];

    /// <summary>A revision that the store is known to have reached.</summary>
    private Revision _reached;

    private bool _isPaused;

    /// <param name="now">A timestamp.</param>
    public CachedValue<T>? Find<T>(string key, long now) =>
        memory.TryGetValue(key, out object? found) && found is LocalCopy { Value: CachedValue<T> value } copy
        && time.GetElapsedTime(copy.Since, now) < copy.Lifetime
            ? value
            : null;

    /// <summary>Reserves a place, which must later be passed to <see cref="Release"/>.</summary>
    public LocalCopy Reserve(CacheRequest request)
    {
        lock (_gate)
        {
            var copy = new LocalCopy(request.Key)
            {
                AsOf = _reached,
                IsOfPause = _isPaused,
                Since = time.GetTimestamp(),
            };
            Index(copy, CacheSubject.OfKey(request.Key));
            Index(copy, CacheSubject.Everything);
            AddTags(copy, request.Tags);
            return copy;
        }
    }

    public void AddTags(LocalCopy copy, string[] tags)
    {
        lock (_gate)
        {
            foreach (string tag in tags)
            {
                Index(copy, CacheSubject.OfTag(tag));
            }
        }
    }

    /// <summary>Notes that the value is younger than all removals up to a revision.</summary>
    public void Date(LocalCopy copy, Revision asOf)
    {
        lock (_gate)
        {
            copy.AsOf = asOf;
        }
    }

    public bool IsOutdated(LocalCopy copy)
    {
        lock (_gate)
        {
            return copy.IsOfPause || copy.RemovedAt > copy.AsOf;
        }
    }

    /// <summary>Puts a value in its place, unless it is outdated.</summary>
    /// <param name="size">Its bytes, which count against the memory cache's size limit.</param>
    public void Keep(LocalCopy copy, object value, int size, TimeSpan lifetime)
    {
        lock (_gate)
        {
            if (IsOutdated(copy) || lifetime <= TimeSpan.Zero)
            {
                return;
            }

            (copy.Since, copy.Lifetime) = (time.GetTimestamp(), lifetime);
            copy.Value = value;
            using ICacheEntry entry = memory.CreateEntry(copy.Key);
            entry.SetAbsoluteExpiration(lifetime).SetSize(size).SetValue(copy).RegisterPostEvictionCallback(
                static (_, evicted, _, self) => ((LocalCopies)self!).Drop((LocalCopy)evicted!), this);
        }
    }

    /// <summary>Ends a reservation. A place that has its value stays until that leaves the memory.</summary>
    public void Release(LocalCopy copy)
    {
        if (copy.Value is null)
        {
            Drop(copy);
        }
    }

    /// <summary>Applies a removal that the store has made at a revision. It may be applied again.</summary>
    public void Remove(CacheSubject subject, Revision revision)
    {
        lock (_gate)
        {
            _reached = Math.Max(_reached, revision);
            Outdate(subject, revision);
        }
    }

    /// <summary>Applies a removal that has no revision, to all that is here or on its way.</summary>
    public void Remove(CacheSubject subject)
    {
        lock (_gate)
        {
            Outdate(subject, AfterAll);
        }
    }

    /// <summary>A pause hides removals, so each place that is reserved before its end is outdated.</summary>
    public void SetPaused(bool isPaused)
    {
        lock (_gate)
        {
            _isPaused = isPaused;
            if (isPaused)
            {
                Outdate(CacheSubject.Everything, AfterAll);
            }
        }
    }

    /// <summary>Begins anew at a revision, which is lower than before if the store was restored.</summary>
    public void Reset(Revision revision, bool isPaused)
    {
        lock (_gate)
        {
            (_reached, _isPaused) = (revision, isPaused);
            Outdate(CacheSubject.Everything, AfterAll);
        }
    }

    private void Index(LocalCopy copy, CacheSubject subject)
    {
        if ((CollectionsMarshal.GetValueRefOrAddDefault(_index, subject, out _) ??= []).Add(copy))
        {
            copy.Subjects.Add(subject);
        }
    }

    private void Outdate(CacheSubject subject, Revision revision)
    {
        if (!_index.TryGetValue(subject, out HashSet<LocalCopy>? concerned))
        {
            return;
        }

        foreach (LocalCopy copy in concerned.ToArray())
        {
            copy.RemovedAt = Math.Max(copy.RemovedAt, revision);
            if (copy.Value is not null && IsOutdated(copy))
            {
                Drop(copy);
                if (memory.Get(copy.Key) == copy)
                {
                    memory.Remove(copy.Key);
                }
            }
        }
    }

    private void Drop(LocalCopy copy)
    {
        lock (_gate)
        {
            // It notices no removal from here on, so nobody may rely on it.
            copy.RemovedAt = AfterAll;
            copy.Value = null;
            foreach (CacheSubject subject in copy.Subjects)
            {
                if (_index.TryGetValue(subject, out HashSet<LocalCopy>? all) && all.Remove(copy) && all.Count == 0)
                {
                    _index.Remove(subject);
                }
            }
        }
    }
}
