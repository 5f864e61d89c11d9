namespace Keelson.Client.Caches;

/// <summary>
/// Notified of changes after the cache has applied them. Calls come one at a time, and in order for each object.
/// Intermediate states may be skipped. The objects are shared: a handler must not change them.
/// </summary>
public interface IObjectHandler<T>
    where T : KubernetesObject
{
    void Added(T value);

    /// <summary>The object may also have been deleted and created again under its name; the uid tells.</summary>
    void Updated(T before, T after);

    /// <param name="last">The last known state, which may be old if the deletion itself was missed.</param>
    void Deleted(T last);
}
