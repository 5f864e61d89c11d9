using Keelson.StoreServer.Logging;

namespace Keelson.EtcdServer.Flags;

/// <summary>Flags for logs and metrics.</summary>
internal static class MonitoringFlags
{
    public const string Title = "Monitoring and logging";

    public static readonly Flag[] All =
    [
        Flag.Served("metrics", FlagKind.Text, "basic",
            "Metrics detail: basic, or extensive to add latencies.",
            static (options, value) => options with { Metrics = value.Text }),
        Flag.Served("listen-metrics-urls", FlagKind.Urls, "",
            "Extra URLs that serve /metrics, /health, /livez and /readyz.",
            static (options, value) => options with { ListenMetricsUrls = value.Urls }),
        Flag.Served("log-level", FlagKind.Text, "info",
            "Log level: debug, info, warn, error, panic or fatal.",
            static (options, value) => options with { LogLevel = value.Text }),
        Flag.Served("log-outputs", FlagKind.List, "default",
            "Comma-separated log targets: default (stderr), stderr, stdout or a file.",
            static (options, value) => options with { LogOutputs = value.Words }),
        Flag.Served("warning-unary-request-duration", FlagKind.Duration, "300ms",
            "Log requests slower than this.",
            static (options, value) => options with { WarningUnaryRequestDuration = value.Duration }),
        Flag.Served("warning-apply-duration", FlagKind.Duration, "100ms",
            "Log applies and range reads slower than this.",
            static (options, value) => options with { WarningApplyDuration = value.Duration }),
        Flag.WithoutEffect("logger", FlagKind.Text, "zap",
            "Kind of logger.",
            "there is one: structured lines in etcd's form"),
        Flag.Served("enable-log-rotation", FlagKind.Boolean, "false",
            "Rotate the log file.",
            static (options, value) => options with { HasLogRotation = value.Boolean }),
        Flag.Served("log-rotation-config-json", FlagKind.Text, LogRotation.Default,
            "Log rotation settings; maxsize is in megabytes.",
            static (options, value) => options with { LogRotationJson = value.Text }),
        Flag.Served("log-format", FlagKind.Text, "json",
            "Log format: json or console.",
            static (options, value) => options with { LogFormat = value.Text }),
        Flag.WithoutEffect("disable-log-sampling", FlagKind.Boolean, "false",
            "Log lines that repeat.",
            "every line is logged"),
        Flag.Served("enable-pprof", FlagKind.Boolean, "false",
            "Serve profiles for `go tool pprof` at /debug/pprof.",
            static (options, value) => options with { HasProfiles = value.Boolean }),
        Flag.Served("enable-distributed-tracing", FlagKind.Boolean, "false",
            "Export traces to an OpenTelemetry collector.",
            static (options, value) => options with { HasTracing = value.Boolean }),
        Flag.Served("distributed-tracing-address", FlagKind.Text, "localhost:4317",
            "Address of the collector (gRPC without TLS).",
            static (options, value) => options with { TracingAddress = value.Text }),
        Flag.Served("distributed-tracing-service-name", FlagKind.Text, "etcd",
            "Service name in traces; the same for all members.",
            static (options, value) => options with { TracingServiceName = value.Text }),
        Flag.Served("distributed-tracing-instance-id", FlagKind.Text, "",
            "Instance ID of this member in traces.",
            static (options, value) => options with { TracingInstanceId = value.Text }),
        Flag.Served("distributed-tracing-sampling-rate", FlagKind.Unsigned, "0",
            "Requests sampled per million, besides those that clients sample.",
            static (options, value) => options with { TracingRate = value.Number }),
    ];
}
