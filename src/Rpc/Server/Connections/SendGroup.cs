namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// While a group is open on a thread, the gRPC responses that the thread writes stay in their connections' buffers.
/// Disposing it sends them, with one system call for each connection. The code inside must not block.
/// </summary>
public readonly ref struct SendGroup
{
    [ThreadStatic]
    private static List<IThreadPoolWorkItem>? _connections;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly bool _isOutermost;

    private SendGroup(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Opens a group. A nested group is part of the outer one.</summary>
    public static SendGroup Open()
    {
        var group = new SendGroup(isOutermost: !_isOpen);
        _isOpen = true;
        return group;
    }

    public void Dispose()
    {
        if (!_isOutermost)
        {
            return;
        }

        _isOpen = false;
        while (_connections is [.., var connection])
        {
            _connections.RemoveAt(_connections.Count - 1);
            connection.Execute();
        }
    }

    /// <summary>Leaves a connection's send to the group. False if none is open on this thread.</summary>
    internal static bool TryAdd(IThreadPoolWorkItem connection)
    {
        if (_isOpen)
        {
            (_connections ??= []).Add(connection);
        }

        return _isOpen;
    }
}
