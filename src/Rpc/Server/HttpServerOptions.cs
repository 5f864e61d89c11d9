using System.Text;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Server;

/// <summary>Limits and timeouts of a server. The defaults are those of etcd, where it has one.</summary>
public record HttpServerOptions
{
    public required IReadOnlyList<ListenAddress> Listen { get; init; }

    /// <summary>
    /// The maximum number of concurrent streams per connection. etcd has no limit by default. A stream costs kilobytes,
    /// so a limit that no honest client reaches protects the others.
    /// </summary>
    public int StreamsPerConnectionMax { get; init; } = 1 << 20;

    /// <summary>
    /// The maximum number of connections over all addresses. Further ones wait in the kernel's queue.
    /// </summary>
    public int ConnectionsMax { get; init; } = int.MaxValue;

    /// <summary>
    /// Whether a full server closes the older half of its connections, each after its current request. This is for
    /// health probes, which must be answered however many clients keep connections open.
    /// </summary>
    public bool MakesRoom { get; init; }

    /// <summary>The maximum size of a request's first line, and of its headers; Go's default.</summary>
    public int HeaderBytesMax { get; init; } = 1 << 20;

    /// <summary>The encoding of response headers with human-readable text; null for ASCII.</summary>
    public Encoding? ResponseHeaderEncoding { get; init; }

    /// <summary>How long a new connection may take to send its first request.</summary>
    public TimeSpan HeadersTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>etcd's --grpc-keepalive-interval.</summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>etcd's --grpc-keepalive-timeout.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How long a connection without a call stays open. etcd never closes such connections. The value is not infinite,
    /// because Kestrel (10.0) adds it to its clock, and would overflow and close the connection within a second.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromDays(365);

    public int ConnectionWindowBytes { get; init; } = 4 * 1024 * 1024;

    public int StreamWindowBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// The budget for responses that clients have not read yet; shared with the code that writes them
    /// (<see cref="AnswerMemory"/>).
    /// </summary>
    public AdmissionGate UnsentAnswers { get; init; } = AnswerMemory.OfThisProcess();

    public IConnectionObserver? ConnectionObserver { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    internal RequestMemory Requests { get; init; } = RequestMemory.OfThisProcess;

    /// <summary>How many times its own size a gRPC message takes while it is handled.</summary>
    internal int MessageCopies { get; init; } = 1;

    /// <summary>The size of the largest gRPC message that is read; 0 if the server takes none.</summary>
    internal virtual int MessageBytesMax => 0;

    /// <summary>
    /// Whether most calls run on the thread that reads them, as gRPC's do. Such a server reads TLS on our own socket
    /// threads and gathers its sends.
    /// </summary>
    internal virtual bool HasBriefCalls => false;

    /// <summary>
    /// Whether a request of any length may run on the socket thread that has read it, once the connection waits again.
    /// That saves the wake-ups of three threads. If no socket thread is spare, the request goes to the thread pool.
    /// </summary>
    internal bool UsesSpareSocketThreads { get; init; }
}
