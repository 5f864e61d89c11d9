using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Client.Caches;

/// <summary>
/// The target of a reflector: it updates the objects first, then the backlogs of the handlers. Changes come from one
/// task; reads and new handlers may come at any time.
/// </summary>
internal sealed class InformerCache<T>(ILogger logger, bool detectsChanges)
    where T : KubernetesObject
{
    private readonly Lock _lock = new();
    private readonly List<HandlerFeed<T>> _feeds = [];
    private readonly Dictionary<ObjectKey, UndecodableObject> _undecodable = [];

    public Indexer<T> Objects { get; } = new() { Detector = detectsChanges ? new ChangeDetector<T>() : null };

    /// <summary>The version that the objects have; -1 before the first list.</summary>
    public VersionWatermark Version { get; } = new();

    public UndecodableObject[] ListUndecodable()
    {
        lock (_lock)
        {
            return [.. _undecodable.Values];
        }
    }

    /// <summary>Adds a handler, which is notified of the existing objects first.</summary>
    public void AddHandler(HandlerFeed<T> feed)
    {
        lock (_lock)
        {
            foreach (T value in Objects.List())
            {
                feed.Add(ObjectKey.Of(value), new Delta<T>(null, value));
            }

            if (Version.Reached >= 0)
            {
                feed.EndInitial();
            }

            _feeds.Add(feed);
        }
    }

    public void RemoveHandler(HandlerFeed<T> feed)
    {
        lock (_lock)
        {
            _feeds.Remove(feed);
        }
    }

    /// <summary>Replaces the contents with a whole list; objects that the list lacks count as deleted.</summary>
    public void Replace(ObjectList<KubernetesObject> list)
    {
        lock (_lock)
        {
            HashSet<ObjectKey> listed = new(list.Items.Count);
            foreach (KubernetesObject value in list.Items)
            {
                listed.Add(ObjectKey.Of(value));
                Set((T)value);
            }

            _undecodable.Clear();
            foreach (UndecodableObject value in list.Undecodable)
            {
                listed.Add(value.Key);
                SetUndecodable(value);
            }

            foreach (T value in Objects.List())
            {
                if (!listed.Contains(ObjectKey.Of(value)))
                {
                    Remove(value, last: null);
                }
            }

            if (Version.Reached < 0)
            {
                _feeds.ForEach(static feed => feed.EndInitial());
            }

            Version.Set(ParseVersion(list.Metadata.ResourceVersion));
        }
    }

    public void Apply(WatchEvent<KubernetesObject> next)
    {
        lock (_lock)
        {
            if (next.Type == WatchEventType.Deleted)
            {
                _undecodable.Remove(ObjectKey.Of(next.Object));
                Remove((T)next.Object, next.Undecodable is null ? (T)next.Object : null);
            }
            else if (next.Undecodable is { } undecodable)
            {
                SetUndecodable(undecodable);
            }
            else if (next.Type != WatchEventType.Bookmark)
            {
                _undecodable.Remove(ObjectKey.Of(next.Object));
                Set((T)next.Object);
            }

            Version.Reach(ParseVersion(next.Object.Metadata.ResourceVersion));
        }
    }

    /// <summary>0 for a server whose versions are not numbers.</summary>
    public static long ParseVersion(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long version) ? version : 0;

    /// <summary>A list repeats objects that have not changed; handlers are not notified of those.</summary>
    private void Set(T value)
    {
        ObjectMeta metadata = value.Metadata;
        if (Objects.Find(metadata.Namespace, metadata.Name)?.Metadata.ResourceVersion != metadata.ResourceVersion)
        {
            Notify(value, new Delta<T>(Objects.Set(value), value));
        }
    }

    /// <summary>The last good state stays: handlers that saw a deletion would remove what the object owns.</summary>
    private void SetUndecodable(UndecodableObject value)
    {
        logger.ObjectUndecodable(typeof(T).Name, value.Key.ToString(), value.Error);
        _undecodable[value.Key] = value;
        if (Objects.Find(value.Key.Namespace, value.Key.Name) is { } old && old.Metadata.Uid != value.Metadata.Uid)
        {
            Remove(old, last: null);
        }
    }

    /// <param name="value">Names the object.</param>
    /// <param name="last">Its last state, if the server sent it.</param>
    private void Remove(T value, T? last)
    {
        if (Objects.Remove(ObjectKey.Of(value)) is { } before)
        {
            // The server sends only the name of an object that it cannot decode.
            Notify(value, new Delta<T>(last?.Metadata.Uid == before.Metadata.Uid ? last : before, null));
        }
    }

    private void Notify(T value, Delta<T> delta)
    {
        var key = ObjectKey.Of(value);
        foreach (HandlerFeed<T> feed in _feeds)
        {
            feed.Add(key, delta);
        }
    }
}
