namespace Keelson.Store.Host.Threads;

/// <summary>A step that runs repeatedly; see <see cref="IEngineThreads.CreateLoop"/>.</summary>
/// <remarks>After a <see cref="Wake"/> that returns before or during a step, another step follows.</remarks>
internal interface ILoop : IDisposable
{
    void Start();

    /// <summary>Starts a loop that has nothing to do before it is woken.</summary>
    void StartAsleep() => Start();

    /// <summary>Starts a loop that has nothing to do before it is woken or this time has passed.</summary>
    void StartAsleep(TimeSpan sleep) => Start();

    /// <summary>Signals that there may be work. Any thread.</summary>
    void Wake();

    /// <summary>
    /// Like <see cref="Wake"/>, for a thread that has time: if the loop is idle, its next step may run on the calling
    /// thread, which saves a thread switch.
    /// </summary>
    void StepInline() => Wake();

    /// <summary>
    /// Like <see cref="Wake"/>, for a thread that is still busy: a socket thread may run the step once it has handled
    /// its read.
    /// </summary>
    void StepSoon() => Wake();
}
