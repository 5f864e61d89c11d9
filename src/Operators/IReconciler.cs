namespace Keelson.Operators;

/// <summary>Makes the world match an object. Each call gets an instance from a new service scope.</summary>
public interface IReconciler<in T>
    where T : KubernetesObject
{
    /// <summary>
    /// Called for each object at the start and after changes, but never twice at once, nor once it is being deleted.
    /// An exception is logged, and the call is repeated with backoff.
    /// </summary>
    /// <param name="resource">A copy from the cache, which may be changed.</param>
    /// <param name="cancellation">Cancelled when the host stops or the leadership is lost.</param>
    Task<ReconcileResult> ReconcileAsync(T resource, CancellationToken cancellation);
}
