using Keelson.StoreServer.Logging;

namespace Keelson.StoreServer.Options;

/// <summary>Flags for logs and metrics.</summary>
internal static class MonitoringFlags
{
    public const string Title = "Monitoring and logging";

    public static readonly Flag[] All =
    [
        Flag.Served("metrics", FlagKind.Text, "basic",
            "basic, or extensive: with how long calls take.",
            static (options, value) => options with { Metrics = value.Text }),
        Flag.Served("listen-metrics-urls", FlagKind.Urls, "",
            "Where /metrics, /health, /livez and /readyz are served in addition.",
            static (options, value) => options with { ListenMetricsUrls = value.Urls }),
        Flag.Served("log-level", FlagKind.Text, "info",
            "debug, info, warn, error, panic or fatal.",
            static (options, value) => options with { LogLevel = value.Text }),
        Flag.Served("log-outputs", FlagKind.List, "default",
            "default (stderr), stderr, stdout or the path of a file; several get the same lines.",
            static (options, value) => options with { LogOutputs = value.Words }),
        Flag.Served("warning-unary-request-duration", FlagKind.Duration, "300ms",
            "Calls that take longer are logged.",
            static (options, value) => options with { WarningUnaryRequestDuration = value.Duration }),
        Flag.Served("warning-apply-duration", FlagKind.Duration, "100ms",
            "Requests whose apply takes longer are logged, and ranges that take longer.",
            static (options, value) => options with { WarningApplyDuration = value.Duration }),
        Flag.WithoutEffect("logger", FlagKind.Text, "zap",
            "Kind of logger.",
            "there is one: structured lines in etcd's form"),
        Flag.Served("enable-log-rotation", FlagKind.Boolean, "false",
            "Begin a new log file when one is full.",
            static (options, value) => options with { HasLogRotation = value.Boolean }),
        Flag.Served("log-rotation-config-json", FlagKind.Text, LogRotation.Default,
            "When that is, in megabytes, and what stays of the former ones.",
            static (options, value) => options with { LogRotationJson = value.Text }),
        Flag.Served("log-format", FlagKind.Text, "json",
            "Form of log lines: json, or console with tabs between their parts.",
            static (options, value) => options with { LogFormat = value.Text }),
        Flag.WithoutEffect("disable-log-sampling", FlagKind.Boolean, "false",
            "Log lines that repeat.",
            "every line is logged"),
        Flag.Served("enable-pprof", FlagKind.Boolean, "false",
            "Serve profiles for `go tool pprof` at /debug/pprof.",
            static (options, value) => options with { HasProfiles = value.Boolean }),
        Flag.Served("enable-distributed-tracing", FlagKind.Boolean, "false",
            "Send traces of client calls to a collector of OpenTelemetry.",
            static (options, value) => options with { HasTracing = value.Boolean }),
        Flag.Served("distributed-tracing-address", FlagKind.Text, "localhost:4317",
            "Where the collector takes them, by gRPC without TLS.",
            static (options, value) => options with { TracingAddress = value.Text }),
        Flag.Served("distributed-tracing-service-name", FlagKind.Text, "etcd",
            "The name of this service in traces; the same for all members.",
            static (options, value) => options with { TracingServiceName = value.Text }),
        Flag.Served("distributed-tracing-instance-id", FlagKind.Text, "",
            "The name of this member in traces.",
            static (options, value) => options with { TracingInstanceId = value.Text }),
        Flag.Served("distributed-tracing-sampling-rate", FlagKind.Unsigned, "0",
            "How many of a million calls are traced, besides those whose clients ask for it.",
            static (options, value) => options with { TracingRate = value.Number }),
    ];
}
