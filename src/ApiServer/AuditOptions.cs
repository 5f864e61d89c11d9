namespace Keelson.ApiServer.Audit;

/// <summary>Which requests an API server records, and where (docs/operations/audit-log.md).</summary>
/// <param name="PolicyFile">A Policy of audit.k8s.io/v1.</param>
public sealed record AuditOptions(string PolicyFile)
{
    /// <summary>
    /// Writes a line before its request goes on; null for no log. It is called by one thread at a time, and throws
    /// <see cref="IOException"/> if it fails.
    /// </summary>
    public Action<byte[]>? Log { get; init; }

    /// <summary>Gets events in batches, by a handler that has the credentials; null for none.</summary>
    public (Uri Url, HttpMessageHandler Handler)? Collector { get; init; }

    /// <summary>How long an event waits for others of its batch. The default is kube-apiserver's.</summary>
    public TimeSpan BatchWaitMax { get; init; } = TimeSpan.FromSeconds(30);
}
