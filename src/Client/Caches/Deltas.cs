namespace Keelson.Client.Caches;

/// <summary>
/// The undelivered changes of one object: a change, then a deletion, then the addition of a new object under the same
/// name. Each of the three may be missing. Further changes are merged in, so that a slow handler's backlog does not
/// grow with them. No deletion is dropped: its last state may be all that a handler waits for.
/// </summary>
internal readonly record struct Deltas<T>
    where T : KubernetesObject
{
    private T? Before { get; init; }

    private T? After { get; init; }

    private T? Deleted { get; init; }

    private T? Added { get; init; }

    /// <summary>These deltas with one more merged in.</summary>
    public Deltas<T> Then(Delta<T> next) => next.After switch
    {
        null => ThenDeleted(next.Before!),
        { } after when Deleted is not null => this with { Added = after },
        { } after => this with { Before = After is null ? next.Before : Before, After = after },
    };

    /// <summary>The deltas to deliver, in order.</summary>
    public IEnumerable<Delta<T>> List()
    {
        if (After is not null)
        {
            yield return new Delta<T>(Before, After);
        }

        if (Deleted is not null)
        {
            yield return new Delta<T>(Deleted, null);
        }

        if (Added is not null)
        {
            yield return new Delta<T>(null, Added);
        }
    }

    /// <summary>An earlier deletion and addition become an update, as after a relist that missed both.</summary>
    private Deltas<T> ThenDeleted(T last) => Added is null
        ? this with { Deleted = last }
        : new Deltas<T> { Before = After is null ? Deleted : Before, After = Added, Deleted = last };
}
