namespace Keelson.Operators.Running;

/// <summary>A controller of any kind.</summary>
internal interface IReconcileLoop : IDisposable
{
    /// <summary>Works until the term ends, and may then be called again.</summary>
    Task RunAsync(CancellationToken term);
}
