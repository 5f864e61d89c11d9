namespace Keelson.Cli.Flags;

/// <summary>The flags of kube-apiserver that change nothing in Keelson, by their names without dashes.</summary>
internal static class UnusedApiFlags
{
    /// <summary>These flags tune caches, batches, timeouts, logs and metrics that work differently here.</summary>
    private static readonly string[] Tuning = Words("""
        allow-metric-labels allow-metric-labels-manifest audit-log-batch-buffer-size audit-log-batch-max-size
        audit-log-batch-max-wait audit-log-batch-throttle-burst audit-log-batch-throttle-qps
        audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-webhook-batch-buffer-size
        audit-webhook-batch-max-size audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-qps
        audit-webhook-initial-backoff audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size
        coordinated-leadership-lease-duration coordinated-leadership-renew-deadline coordinated-leadership-retry-period
        delete-collection-workers disabled-metrics etcd-count-metric-poll-period etcd-db-metric-poll-interval
        etcd-healthcheck-timeout etcd-readycheck-timeout goaway-chance http2-max-streams-per-connection kubelet-timeout
        lease-reuse-duration-seconds livez-grace-period log-flush-frequency log-json-info-buffer-size
        log-text-info-buffer-size logging-format max-connection-bytes-per-sec min-request-timeout
        show-hidden-metrics-for-version shutdown-watch-termination-grace-period storage-initialization-timeout
        storage-media-type v vmodule watch-cache-sizes default-watch-cache-size apiserver-count
        """);

    private static readonly string[] TuningSwitches = Words("""
        audit-log-batch-throttle-enable audit-log-truncate-enabled audit-webhook-batch-throttle-enable
        audit-webhook-truncate-enabled contention-profiling enable-aggregator-routing log-json-split-stream
        log-text-split-stream permit-address-sharing profiling shutdown-send-retry-after watch-cache
        """);

    private static readonly string[] Unsupported = Words("""
        admission-control authorization-policy-file cors-allowed-origins debug-socket-path egress-selector-config-file
        etcd-servers-overrides external-hostname peer-advertise-ip peer-advertise-port peer-ca-file
        service-account-signing-endpoint strict-transport-security-directives tls-sni-cert-key tracing-config-file
        min-compatibility-version tls-curve-preferences
        """);

    /// <summary>These flags take only the values that describe what Keelson does.</summary>
    private static readonly Dictionary<string, string[]> Fixed = new()
    {
        ["aggregator-reject-forwarding-redirect"] = ["true"],
        ["audit-log-format"] = ["json"],
        ["audit-log-mode"] = ["batch", "blocking"],
        ["audit-log-version"] = ["audit.k8s.io/v1"],
        ["audit-webhook-mode"] = ["batch"],
        ["audit-webhook-version"] = ["audit.k8s.io/v1"],
        ["disable-http2-serving"] = ["false"],
        ["emulation-forward-compatible"] = ["false"],
        ["enable-garbage-collector"] = ["true"],
        ["enable-logs-handler"] = ["false"],
        ["endpoint-reconciler-type"] = ["lease"],
        ["etcd-prefix"] = ["/registry"],
        ["kubernetes-service-node-port"] = ["0"],
        ["permit-port-sharing"] = ["false"],
        ["runtime-config-emulation-forward-compatible"] = ["false"],
        ["service-account-lookup"] = ["true"],
        ["shutdown-delay-duration"] = ["0", "0s"],
        ["storage-backend"] = ["etcd3"],
    };

    public static bool Has(string name) =>
        Tuning.Contains(name) || TuningSwitches.Contains(name) || Unsupported.Contains(name) || Fixed.ContainsKey(name);

    public static bool IsSwitch(string name) =>
        TuningSwitches.Contains(name) || Fixed.GetValueOrDefault(name) is ["true" or "false"];

    /// <summary>Null if the server can run as the flag asks.</summary>
    public static string? FindRefusal(string name, string value) => value.Length == 0 ? null
        : Unsupported.Contains(name) ? $"--{name} is a flag of kube-apiserver that Keelson does not support: remove it"
        : Fixed.TryGetValue(name, out string[]? values) && !values.Contains(value)
            ? $"--{name} can only be {string.Join(" or ", values)} in Keelson, not \"{value}\""
        : null;

    private static string[] Words(string text) => text.Split();
}
