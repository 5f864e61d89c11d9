namespace Keelson.Client.Caches;

/// <summary>Gets an informer with the type of its objects.</summary>
internal interface IInformerVisitor
{
    void Visit<T>(SharedInformer<T> informer, KindDescription kind)
        where T : KubernetesObject;
}
