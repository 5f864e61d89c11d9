namespace Keelson.Client.Caches;

/// <summary>Notified of added and deleted objects, and of updates that change certain fields.</summary>
internal sealed class FieldHandler<T>(Func<T, IEnumerable<object?>> fieldsOf, Action<T> changed) : IObjectHandler<T>
    where T : KubernetesObject
{
    public void Added(T value) => changed(value);

    public void Updated(T before, T after)
    {
        if (!fieldsOf(before).SequenceEqual(fieldsOf(after)))
        {
            changed(after);
        }
    }

    public void Deleted(T last) => changed(last);
}
