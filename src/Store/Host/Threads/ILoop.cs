namespace Keelson.Store.Host.Threads;

/// <summary>A step that runs repeatedly; see <see cref="IEngineThreads.CreateLoop"/>.</summary>
/// <remarks>After a <see cref="Wake"/> that returns before or during a step, another step follows.</remarks>
internal interface ILoop : IDisposable
{
    void Start();

    /// <summary>Starts a loop that has nothing to do before it is woken.</summary>
    void StartAsleep() => Start();

    /// <summary>There may be work. Any thread.</summary>
    void Wake();

    /// <summary>
    /// The same for a thread that has nothing better to do: if the loop rests, its next step may run on that thread,
    /// which saves a change of threads.
    /// </summary>
    void StepHere() => Wake();

    /// <summary>
    /// The same for a thread that is still busy: if it reads a socket, it may run the step when it has finished.
    /// </summary>
    void StepSoon() => Wake();
}
