using System.Diagnostics.Metrics;
using Keelson.Client.Caches;
using Keelson.Client.Events;
using Keelson.Operators.Manifests;
using Keelson.Operators.Running;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.Operators;

/// <summary>Adds an operator to a host, and ships it.</summary>
public static class OperatorExtensions
{
    /// <summary>
    /// Adds a hosted operator. Reconcilers can ask for <see cref="ApiClient"/>, <see cref="TimeProvider"/>,
    /// <see cref="EventRecorder"/>, and the <see cref="ILister{T}"/> of each kind that the builder names.
    /// </summary>
    /// <param name="name">A DNS subdomain: the name of its Lease, and the source of its events.</param>
    /// <exception cref="ArgumentException">The name is invalid, or the host has another operator.</exception>
    public static OperatorBuilder AddOperator(
        this IServiceCollection services, string name, Action<OperatorOptions>? configure = null)
    {
        var model = services.FirstOrDefault(static service => service.ServiceType == typeof(OperatorModel))
            ?.ImplementationInstance as OperatorModel ?? Register(services, name);
        if (model.Name != name)
        {
            throw new ArgumentException(
                $"this host has the operator \"{model.Name}\"; add the controllers of \"{name}\" to it", nameof(name));
        }

        services.Configure(configure ?? (static _ => { }));
        return new OperatorBuilder(services, model);
    }

    /// <summary>
    /// Adds a check that fails before the operator's caches are filled, after it has stopped, and while a reconcile is
    /// <see cref="OperatorOptions.StuckAfter">stuck</see>. It is degraded while a cache cannot follow the server.
    /// </summary>
    public static IHealthChecksBuilder AddOperatorCheck(
        this IHealthChecksBuilder builder,
        string name = "operator",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null) =>
        builder.Add(new HealthCheckRegistration(
            name, static provider => new OperatorHealthCheck(provider, ModelOf(provider)), failureStatus, tags));

    /// <summary>
    /// Writes the operator's definitions, service account, roles, bindings and Deployment as YAML. The host need not be
    /// started, and no cluster is asked. Its <see cref="OperatorOptions"/> must be those that the pod will have.
    /// </summary>
    /// <exception cref="ArgumentException">The operator cannot run like that; nothing was written.</exception>
    /// <exception cref="InvalidOperationException">The host has no operator.</exception>
    public static void WriteOperatorManifests(this IHost host, TextWriter output, OperatorDeployment deployment)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentNullException.ThrowIfNull(deployment);
        OperatorOptions options = host.Services.GetRequiredService<IOptions<OperatorOptions>>().Value;
        output.Write(new OperatorManifests(ModelOf(host.Services), options, deployment).ToYaml());
    }

    private static OperatorModel ModelOf(IServiceProvider services) => services.GetService<OperatorModel>()
        ?? throw new InvalidOperationException("this host has no operator; call AddOperator on its services");

    private static OperatorModel Register(IServiceCollection services, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (Names.FaultsOfSubdomain(name) is [var fault, ..])
        {
            throw new ArgumentException($"\"{name}\": {fault}", nameof(name));
        }

        var model = new OperatorModel(name);
        services.AddSingleton(model);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(static provider => ApiClient
            .FromKubeconfig(provider.GetRequiredService<IOptions<OperatorOptions>>().Value.Kubeconfig));
        services.TryAddSingleton(provider => new EventRecorder(
            provider.GetRequiredService<ApiClient>(),
            new() { Component = name },
            provider.GetRequiredService<TimeProvider>(),
            new DetailLogger(provider.GetRequiredService<ILogger<EventRecorder>>())));
        services.AddSingleton(provider => new OperatorCaches(provider, model));
        services.AddSingleton(static _ => new OperatorState());
        services.AddSingleton(static provider =>
            new OperatorMetrics(provider.GetService<IMeterFactory>(), provider.GetRequiredService<OperatorState>()));
        services.AddHostedService(provider => new OperatorService(provider, model));
        return model;
    }
}
