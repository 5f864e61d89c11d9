namespace Keelson.Operators;

/// <summary>Cleans up what the garbage collector cannot. Each call gets an instance from a new service scope.</summary>
public interface IFinalizer<in T>
    where T : KubernetesObject
{
    /// <summary>
    /// Called for an object that is being deleted, which stays until this returns <see cref="ReconcileResult.Done"/>.
    /// It may be called again even then.
    /// </summary>
    /// <inheritdoc cref="IReconciler{T}.ReconcileAsync" path="/param"/>
    Task<ReconcileResult> FinalizeAsync(T resource, CancellationToken cancellation);
}
