namespace Keelson.Testing.Clocks;

/// <summary>The most recent work whose last attempt has thrown.</summary>
internal sealed class ReconcileFailures
{
    private const int CountMax = 1000;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, Exception> _failures = [];

    /// <inheritdoc cref="ITestClock.Report"/>
    public void Report(string work, Exception? failure)
    {
        lock (_lock)
        {
            _failures.Remove(work);
            if (failure is not null)
            {
                _failures.Add(work, failure);
            }

            if (_failures.Count > CountMax)
            {
                _failures.RemoveAt(0);
            }
        }
    }

    /// <summary>The newest comes first.</summary>
    public (string Work, Exception Failure)[] List()
    {
        lock (_lock)
        {
            return [.. _failures.Select(static each => (each.Key, each.Value)).Reverse()];
        }
    }
}
