namespace Keelson.Operators.Running;

/// <summary>What the builder was told about a controller.</summary>
internal sealed class ControllerModel<T>
    where T : KubernetesObject
{
    /// <summary>Each connects a cache to the queue.</summary>
    public List<Action<OperatorCaches, Action<ObjectKey>>> Sources { get; } = [];

    public OrderedDictionary<string, Func<IServiceProvider, IFinalizer<T>>> Finalizers { get; } = [];

    public Func<IServiceProvider, IReconciler<T>>? Reconciler { get; set; }

    /// <summary>The name of the reconciler's class.</summary>
    public string Name { get; set; } = "";

    public int Workers { get; set; }
}
