using Keelson.Client;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// The lines of a watch on their way to the client. Unlike a channel it stays on the simulation's thread.
/// </summary>
internal sealed class WatchLines
{
    private readonly Queue<byte[]> _lines = new();
    private Waiter<bool>? _reader;
    private bool _isOver;

    public void Add(byte[] line)
    {
        _lines.Enqueue(line);
        _reader?.TrySetResult(true);
    }

    public async Task EndAfterAsync(Task watch)
    {
        try
        {
            await watch;
        }
        finally
        {
            _isOver = true;
            _reader?.TrySetResult(true);
        }
    }

    /// <summary>Returns null at the end.</summary>
    public async Task<byte[]?> ReadAsync(CancellationToken cancellation)
    {
        while (_lines.Count == 0 && !_isOver)
        {
            _reader = new Waiter<bool>();
            await _reader.WaitAsync(cancellation);
        }

        return _lines.TryDequeue(out byte[]? line) ? line : null;
    }
}
