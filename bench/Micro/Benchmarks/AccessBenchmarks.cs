using BenchmarkDotNet.Attributes;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Bootstrap;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Requests;
using Keelson.Objects;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>One decision among the system's roles and 1,000 bindings of users in their namespaces.</summary>
public class AccessBenchmarks
{
    private const int Bindings = 1_000;

    private readonly RbacPolicy _policy =
        BootstrapText.Load(FeatureSet.Newest).Concat(BootstrapText.Parse(Enumerable
            .Range(0, Bindings)
            .SelectMany(static user => new[]
            {
                $"role space-{user}/works", "read core: configmaps pods pods/log", $"to user:user-{user}",
            })))
        .Aggregate(RbacPolicy.Empty, static (policy, value) => policy.With(value));

    private readonly UserInfo _user = new("user-500", ["developers", UserInfo.Authenticated]);

    [Benchmark]
    public bool Allow() => Decide("space-500");

    /// <summary>All bindings of the user must be examined.</summary>
    [Benchmark]
    public bool Refuse() => Decide("space-501");

    private bool Decide(string ns) => _policy.Decide(new AccessRequest(_user, "get")
    {
        IsResource = true,
        Resource = "pods",
        Subresource = "log",
        Namespace = ns,
        Name = "web",
    }).IsAllowed;
}
