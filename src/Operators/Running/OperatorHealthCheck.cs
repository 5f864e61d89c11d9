using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Keelson.Operators.Running;

/// <summary>
/// Fails only where a restart can help. An outage of the API server must not restart every operator, and a standby has
/// to be ready, or no rolling update would end.
/// </summary>
internal sealed class OperatorHealthCheck(IServiceProvider services, OperatorModel model) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check(context.Registration.FailureStatus));

    private HealthCheckResult Check(HealthStatus failed)
    {
        if (services.GetRequiredService<OperatorState>().Loops is not { } loops)
        {
            return new HealthCheckResult(failed, $"{model.Name} has not filled its caches yet, or has stopped");
        }

        if (DescribeStuck(loops).FirstOrDefault() is { } stuck)
        {
            return new HealthCheckResult(failed, stuck);
        }

        if (services.GetRequiredService<OperatorCaches>().Failures.FirstOrDefault() is ({ } kind, { } failure))
        {
            return HealthCheckResult.Degraded($"{model.Name} cannot follow {kind}: {failure.Message}", failure);
        }

        return HealthCheckResult.Healthy(loops.Any(static loop => loop.IsLeading) ? "reconciling" : "standing by");
    }

    private IEnumerable<string> DescribeStuck(IEnumerable<IReconcileLoop> loops)
    {
        TimeSpan? limit = services.GetRequiredService<IOptions<OperatorOptions>>().Value.StuckAfter;
        TimeProvider time = services.GetRequiredService<TimeProvider>();
        return
            from loop in loops
            from work in loop.Active
            where limit != Timeout.InfiniteTimeSpan && time.GetElapsedTime(work.Value) > limit
            select $"{loop.Name} has worked on {loop.Kind.Name} {work.Key} for longer than StuckAfter, {limit}";
    }
}
