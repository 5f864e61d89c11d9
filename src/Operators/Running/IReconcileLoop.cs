namespace Keelson.Operators.Running;

/// <summary>A controller of any kind.</summary>
internal interface IReconcileLoop : IDisposable
{
    /// <summary>The name of the reconciler's class.</summary>
    string Name { get; }

    KindDescription Kind { get; }

    bool IsLeading { get; }

    /// <summary>How many objects wait for a worker.</summary>
    int Waiting { get; }

    /// <summary>The objects that workers have, each with the timestamp of its beginning.</summary>
    IReadOnlyDictionary<ObjectKey, long> Active { get; }

    /// <summary>Works until the term ends, and may then be called again.</summary>
    Task RunAsync(CancellationToken term);
}
