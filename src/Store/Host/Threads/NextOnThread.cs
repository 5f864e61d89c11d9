namespace Keelson.Store.Host.Threads;

/// <summary>
/// A continuation to run after a loop's step. It runs on the same thread once the loop is idle, because waking another
/// thread costs more than most steps.
/// </summary>
internal static class NextOnThread
{
    [ThreadStatic]
    private static bool _isExpected;

    [ThreadStatic]
    private static IThreadPoolWorkItem? _work;

    [ThreadStatic]
    private static bool _isRunning;

    /// <summary>Whether this thread runs a continuation: the code of a caller that has awaited a step.</summary>
    public static bool IsRunning => _isRunning;

    /// <summary>Announces that this thread is about to run steps, and can run a continuation afterwards.</summary>
    public static void Expect() => _isExpected = true;

    /// <summary>Leaves work for the end of the steps; false if this thread cannot take it.</summary>
    public static bool TrySet(IThreadPoolWorkItem work)
    {
        if (!_isExpected || _work is not null)
        {
            return false;
        }

        _work = work;
        return true;
    }

    /// <summary>Called after the steps: runs the continuation, if one was set.</summary>
    public static void Run()
    {
        _isRunning = true;
        Take()?.Execute();
        _isRunning = false;
    }

    /// <summary>Like <see cref="Run"/>, but leaves the continuation to the caller.</summary>
    public static IThreadPoolWorkItem? Take()
    {
        _isExpected = false;
        IThreadPoolWorkItem? work = _work;
        _work = null;
        return work;
    }
}
