using Keelson.Client.Caches;
using Keelson.Controllers.Loop;

namespace Keelson.Controllers.Kinds;

/// <summary>Reads the objects of all kinds. A generic method, because informers are generic.</summary>
internal interface IKindVisitor
{
    /// <param name="informer">An informer of whole objects, or of their metadata.</param>
    /// <param name="cache">The informer's cache, for visitors that need no object type.</param>
    void Visit<T>(SharedInformer<T> informer, IWatchedCache cache)
        where T : KubernetesObject;

    /// <summary>The server no longer has the kind, and the cache gets no more updates.</summary>
    void Remove(IWatchedCache cache);
}
