namespace Keelson.Client.Caches;

/// <summary>One change of an object.</summary>
/// <param name="Before">Null if the object was added.</param>
/// <param name="After">Null if the object was deleted.</param>
internal readonly record struct Delta<T>(T? Before, T? After)
    where T : KubernetesObject
{
    public void Notify(IObjectHandler<T> handler)
    {
        if (After is null)
        {
            handler.Deleted(Before!);
        }
        else if (Before is null)
        {
            handler.Added(After);
        }
        else
        {
            handler.Updated(Before, After);
        }
    }
}
