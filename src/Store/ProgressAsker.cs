namespace Keelson.Store;

/// <summary>
/// Lets a watch's consumer ask how far it has come, which it then learns by a batch without changes. It travels in the
/// options, so it also reaches a store behind a program's wrapper. A store may ignore it, or any request.
/// Such a watch ends with its connection to a server, which may have another history when it is back.
/// </summary>
internal sealed class ProgressAsker
{
    private volatile Action? _request;

    /// <summary>Called by a store for each stream that it opens.</summary>
    public void Attach(Action request) => _request = request;

    public void Request() => _request?.Invoke();
}
