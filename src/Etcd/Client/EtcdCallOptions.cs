using Grpc.Core;

namespace Keelson.Etcd.Client;

/// <summary>The options of a call.</summary>
public sealed record EtcdCallOptions
{
    public static readonly EtcdCallOptions None = new();

    private readonly Metadata? _headers;

    /// <summary>The timeout, which is sent to the server (grpc-timeout) and also enforced by the client.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Additional metadata. Keys are in lower case.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Metadata
    {
        get;
        init
        {
            field = value;
            _headers = [];
            foreach ((string key, string text) in value)
            {
                _headers.Add(key, text);
            }
        }
    } = [];

    public RetryRule Retry { get; init; } = RetryRule.IfNeverSent;

    /// <summary>Limits the response to <see cref="EtcdEndpoint.PageBytesMax"/>.</summary>
    internal bool IsPage { get; init; }

    /// <summary>Creates the gRPC library's options for a call. The timeout begins now.</summary>
    public CallOptions ToCallOptions(CancellationToken cancellationToken) =>
        new(_headers, Timeout is { } timeout ? DateTime.UtcNow + timeout : null, cancellationToken);
}
