namespace Keelson.Bench.Load.Transport;

/// <summary>How the load generator uses its connections.</summary>
internal enum ClientKind
{
    /// <summary>Sends nothing but calls, and all that are due in one write.</summary>
    Lean = 0,

    /// <summary>
    /// Like etcd's Go client (grpc-go 1.64, internal/transport): more headers, small writes, and a window update and a
    /// ping whenever data arrives while no ping is in flight.
    /// </summary>
    Go,
}
