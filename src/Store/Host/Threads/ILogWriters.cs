using Keelson.Store.Log;

namespace Keelson.Store.Host.Threads;

/// <summary>Performs log writes, several at a time.</summary>
/// <remarks>
/// Each submitted write is completed exactly once, with null or its error, and never on the submitting thread's stack.
/// After the first error no more writes are made: later ones complete with the same error.
/// </remarks>
internal interface ILogWriters : IDisposable
{
    /// <summary>
    /// Queues a write and returns at once. The appender's limit of writes in flight bounds the queue.
    /// </summary>
    void Submit(LogWrite write);

    /// <summary>
    /// Performs a write before it returns. False, and nothing was done, if the calling thread should not wait for the
    /// disk.
    /// </summary>
    bool TryPerform(LogWrite write, out Exception? failure);
}
