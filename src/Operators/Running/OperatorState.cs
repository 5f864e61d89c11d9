namespace Keelson.Operators.Running;

/// <summary>What the hosted service tells the health check and the metrics, which read it on other threads.</summary>
internal sealed class OperatorState
{
    /// <summary>Null before the caches are filled, and after the end.</summary>
    public IReadOnlyList<IReconcileLoop>? Loops
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }
}
