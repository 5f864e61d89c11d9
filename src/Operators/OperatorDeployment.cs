using Keelson.Objects.AppsV1;

namespace Keelson.Operators;

/// <summary>How an operator is to run in a cluster.</summary>
public sealed class OperatorDeployment
{
    /// <summary>The container image whose entry point is the operator's program.</summary>
    public required string Image { get; init; }

    /// <summary>The namespace of the Deployment and its account. The manifests do not create it.</summary>
    public string Namespace { get; init; } = "default";

    /// <summary>More than one needs <c>LeaderElection</c>.</summary>
    public int Replicas { get; init; } = 1;

    /// <summary>Where the program serves its health checks over HTTP: "/healthz". Null for no probes.</summary>
    public string? HealthPath { get; init; }

    /// <summary>The port of the probes, which the container gets as ASPNETCORE_HTTP_PORTS.</summary>
    public int HealthPort { get; init; } = 8080;

    /// <summary>Changes the Deployment before it is written, for example to add resources or variables.</summary>
    public Action<Deployment>? Configure { get; init; }
}
